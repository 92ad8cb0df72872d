#!/usr/bin/env bash
# Builds deploy/Dockerfile with buildah on stand-in base images, and runs the demo in the image. Needs root.
set -euo pipefail
cd "$(dirname "$0")/../.."
. test/package/stand-ins.sh

user=65532

buildah build --pull-never "${npm_mounts[@]}" --file deploy/Dockerfile --tag localhost/rendergate \
  --build-arg NODE_IMAGE=localhost/node-base --build-arg HAPROXY_IMAGE=localhost/haproxy-base .
container=$(buildah from --pull-never localhost/rendergate)
# `buildah run` ignores the entry point.
read -ra entrypoint <<<"$(buildah inspect --format '{{range .OCIv1.Config.Entrypoint}}{{.}} {{end}}' "$container")"
expect $user id -u
expect $user id -g
expect rendergate id -un
expect "v$node.*" node --version
expect '[0-9]*' rendergate --version
expect "HAProxy version $haproxy.*" haproxy -v
# As a user that the build does not know.
cached='NODE_DEBUG_NATIVE=COMPILE_CACHE setpriv --reuid 1234 rendergate --version 2>&1 | grep -oE "was (accepted|rejected|not init)" | sort -u'
[ "$(buildah run --user 0 "$container" -- sh -c "$cached" </dev/null)" = 'was accepted' ] || fail 'the compile cache is not used'
expect '*allowed (passed*' "${entrypoint[@]}" demo

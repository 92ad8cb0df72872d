#!/usr/bin/env bash
# Usage: build-image.sh ARCHIVE [COMMIT]
# Builds deploy/Dockerfile of this checkout, or of a commit, on the stand-in base images. The archive has the image
# example.com/rendergate, tagged with the commit or with "test".
set -euo pipefail
archive=$(realpath -m "$1") commit=${2:-}
cd "$(dirname "$0")/../.."
. test/package/stand-ins.sh

context=. base=localhost/haproxy-base
if [ -n "$commit" ]; then
  # Release 0.7.0 ran on Node.js 24, and does not copy the libatomic that this machine's Node.js needs.
  context=$work/source base=localhost/node-base
  mkdir "$context"
  git archive "$commit" | tar -x -C "$context"
fi
buildah build --quiet --format docker --pull-never "${npm_mounts[@]}" --file "$context/deploy/Dockerfile" --tag localhost/rendergate \
  --build-arg NODE_IMAGE=localhost/node-base --build-arg HAPROXY_IMAGE=$base "$context"
rm -f "$archive"
buildah push --quiet localhost/rendergate "docker-archive:$archive:example.com/rendergate:${commit:-test}"

#!/usr/bin/env bash
# Builds deploy/Dockerfile with buildah and runs the demo in the image. Needs root, but no container registry: the base images are
# stand-ins made from debootstrap, conda-forge's Node and Debian's HAProxy. Delete the cache directory to update them.
set -euo pipefail
cd "$(dirname "$0")/../.."
umask 022

cache=/var/cache/rendergate/image
debian=trixie
node=24
haproxy=3.4
user=65532

fail() {
  echo "image: $*" >&2
  exit 1
}

buildah() {
  command buildah --root "$cache/$driver" --runroot "$work/run-$driver" --storage-driver "$driver" "$@"
}

install_tools() {
  if type -P buildah >/dev/null && type -P debootstrap >/dev/null; then return; fi
  type -P apt-get >/dev/null || fail 'install buildah and debootstrap'
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends buildah debootstrap
}

# Overlay storage does not work on every file system. vfs does, but copies each layer.
choose_driver() {
  driver=overlay
  if ! buildah mount "$(buildah from scratch 2>/dev/null)" &>/dev/null; then driver=vfs; fi
}

make_bases() {
  type -P micromamba >/dev/null || fail "install micromamba, which downloads Node $node from conda-forge"
  micromamba create --quiet -y -p "$work/node" -c conda-forge "nodejs=$node"
  debootstrap --variant=minbase --include=ca-certificates $debian "$work/debian" ${DEBIAN_MIRROR:+"$DEBIAN_MIRROR"} >"$work/log" ||
    fail "debootstrap failed: $(tail "$work/log")"
  rm "$work"/debian/var/cache/apt/archives/*.deb

  local base root program
  base=$(buildah from scratch)
  root=$(buildah mount "$base")
  cp -a "$work/debian/." "$root/"
  # The Dockerfile copies only the node binary. Unlike the official one, conda-forge's needs libraries from ../lib.
  cp -a "$work"/node/lib/*.so* "$root/usr/local/lib/"
  # This binary names its loader and libraries by their absolute paths.
  program=$(scripts/with-haproxy-$haproxy.sh sh -c 'command -v haproxy')
  mkdir -p "$root${program%/*}"
  cp -a "${program%/*}/." "$root${program%/*}"
  ln -s "$program" "$root/usr/local/sbin/haproxy"
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$base"
  buildah commit --quiet "$base" localhost/haproxy-base

  cp -a "$work"/node/bin/{node,npm,npx} "$root/usr/local/bin/"
  cp -a "$work/node/lib/node_modules" "$root/usr/local/lib/"
  buildah commit --quiet "$base" localhost/node-base
}

# `npm ci` gets this machine's npm settings and cache as mounts, which do not become part of the image.
build() {
  local mounts=() setting path
  local -A targets=([userconfig]=/root/.npmrc [globalconfig]=/usr/local/etc/npmrc [cache]=/root/.npm)
  for setting in userconfig globalconfig cafile cache; do
    path=$(npm config get $setting)
    if [ -e "$path" ]; then mounts+=(--volume "$path:${targets[$setting]:-$path}"); fi
  done
  buildah build --pull-never "${mounts[@]}" --file deploy/Dockerfile --tag localhost/rendergate \
    --build-arg NODE_IMAGE=localhost/node-base --build-arg HAPROXY_IMAGE=localhost/haproxy-base .
}

# expect PATTERN COMMAND...: the command succeeds in the image, as the image's user, and its output matches the pattern.
expect() {
  local output
  output=$(buildah run "$container" -- "${@:2}" 2>&1 </dev/null) || fail "${*:2} failed: $output"
  # shellcheck disable=SC2053
  [[ $output == $1 ]] || fail "${*:2} does not print $1: $output"
  echo "image: ${*:2}: $1"
}

clean_up() {
  buildah rm --all >/dev/null || true
  buildah rmi localhost/rendergate &>/dev/null || true
  rm -rf --one-file-system "$work"
}

[ "$(id -u)" = 0 ] || fail 'run this as root'
export PATH=$PATH:/usr/sbin BUILDAH_ISOLATION=chroot BUILDAH_FORMAT=docker
install_tools
mkdir -p $cache
work=$(mktemp -d $cache/work-XXXXXX)
choose_driver
trap clean_up EXIT

buildah inspect --type image localhost/node-base &>/dev/null || make_bases
build
container=$(buildah from --pull-never localhost/rendergate)
# `buildah run` ignores the entry point.
read -ra entrypoint <<<"$(buildah inspect --format '{{range .OCIv1.Config.Entrypoint}}{{.}} {{end}}' "$container")"
expect $user id -u
expect $user id -g
expect "v$node.*" node --version
expect "HAProxy version $haproxy.*" haproxy -v
expect '*allowed (passed*' "${entrypoint[@]}" demo

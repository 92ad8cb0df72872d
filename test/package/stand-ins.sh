# Prepares buildah for the tests of the image, and creates $work. Source it as root from the root of the project.
# It needs no container registry: the base images localhost/node-base and localhost/haproxy-base are stand-ins made from
# debootstrap, this machine's official Node.js and Debian's HAProxy. Delete the cache directory to update them.
umask 022

debian=trixie
node=26
haproxy=3.4
cache=/var/cache/rendergate/image-$debian-node-$node-haproxy-$haproxy

fail() {
  echo "image: $*" >&2
  exit 1
}

install_tools() {
  if type -P buildah >/dev/null && type -P debootstrap >/dev/null; then return; fi
  type -P apt-get >/dev/null || fail 'install buildah and debootstrap'
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends buildah debootstrap
}

use_driver() {
  export CONTAINERS_STORAGE_CONF=$work/storage.conf
  printf '[storage]\ndriver = "%s"\ngraphroot = "%s"\nrunroot = "%s"\n' "$1" "$cache/$1" "$work/run-$1" >"$CONTAINERS_STORAGE_CONF"
}

# Overlay storage does not work on every file system. vfs does, but copies each layer.
choose_driver() {
  use_driver overlay
  if ! buildah mount "$(buildah from scratch 2>/dev/null)" &>/dev/null; then use_driver vfs; fi
}

make_bases() {
  local official
  official=$(node -p "process.config.variables.node_shared || !process.version.startsWith('v$node.') ? '' : path.dirname(path.dirname(process.execPath))")
  [ -n "$official" ] || fail "put the official build of Node.js $node first on PATH, which the real image has too"
  debootstrap --variant=minbase --include=ca-certificates,libatomic1 $debian "$work/debian" ${DEBIAN_MIRROR:+"$DEBIAN_MIRROR"} >"$work/log" ||
    fail "debootstrap failed: $(tail "$work/log")"
  rm "$work"/debian/var/cache/apt/archives/*.deb

  local base root program
  base=$(buildah from scratch)
  root=$(buildah mount "$base")
  cp -a "$work/debian/." "$root/"
  # Only the Node.js image has this library.
  rm "$root"/usr/lib/*-linux-gnu/libatomic.so*
  # This binary names its loader and libraries by their absolute paths.
  program=$(scripts/with-haproxy-$haproxy.sh sh -c 'command -v haproxy')
  mkdir -p "$root${program%/*}"
  cp -a "${program%/*}/." "$root${program%/*}"
  ln -s "$program" "$root/usr/local/sbin/haproxy"
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$base"
  buildah commit --quiet "$base" localhost/haproxy-base

  (cd "$work/debian" && cp -a --parents usr/lib/*-linux-gnu/libatomic.so* "$root/")
  cp -a "$official"/bin/{node,npm,npx} "$root/usr/local/bin/"
  mkdir "$root/usr/local/lib/node_modules"
  cp -a "$official/lib/node_modules/npm" "$root/usr/local/lib/node_modules/"
  buildah commit --quiet "$base" localhost/node-base
}

# `npm ci` gets this machine's npm settings and cache as mounts, which do not become part of the image.
find_npm_mounts() {
  local setting path
  local -A targets=([userconfig]=/root/.npmrc [globalconfig]=/usr/local/etc/npmrc [cache]=/root/.npm)
  npm_mounts=()
  for setting in userconfig globalconfig cafile cache; do
    path=$(npm config get $setting)
    if [ -e "$path" ]; then npm_mounts+=(--volume "$path:${targets[$setting]:-$path}"); fi
  done
}

# expect PATTERN COMMAND...: the command succeeds in $container, as the image's user, and its output matches the pattern.
expect() {
  local output
  output=$(buildah run "$container" -- "${@:2}" 2>&1 </dev/null) || fail "${*:2} failed: $output"
  # shellcheck disable=SC2053
  [[ $output == $1 ]] || fail "${*:2} does not print $1: $output"
  echo "image: ${*:2}: $1"
}

# Keeps only the stand-ins.
clean_up() {
  buildah rm --all >/dev/null || true
  buildah images --format '{{.Name}}:{{.Tag}}' | grep -vE '^(<none>|localhost/(node|haproxy)-base:)' | xargs -r buildah rmi &>/dev/null || true
  buildah rmi --prune &>/dev/null || true
  rm -rf --one-file-system "$work"
}

[ "$(id -u)" = 0 ] || fail 'run this as root'
export PATH=$PATH:/usr/sbin BUILDAH_ISOLATION=chroot
install_tools
mkdir -p $cache
work=$(mktemp -d $cache/work-XXXXXX)
choose_driver
trap clean_up EXIT

buildah inspect --type image localhost/node-base &>/dev/null || make_bases
find_npm_mounts

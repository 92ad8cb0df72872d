#!/usr/bin/env bash
# Runs a command with Debian's build of HAProxy 3.4 first on PATH. The first run unpacks it into the cache, with the libraries
# of Debian unstable. It installs nothing and needs no root.
set -euo pipefail

# Debian keeps only the newest patch release, so the pin is the branch.
branch=3.4
mirror=${DEBIAN_MIRROR:-http://deb.debian.org/debian}
# The archive on a day when it had 3.4.7, for when Debian has moved on to another branch.
snapshot=${DEBIAN_SNAPSHOT:-http://snapshot.debian.org/archive/debian/20261020T000000Z}

fail() {
  echo "with-haproxy: $*" >&2
  exit 2
}

[ $# -gt 0 ] || fail "usage: $0 COMMAND [ARGUMENT...]"

# Checks that root starts run as another user, who cannot enter root's home.
if [ "$(id -u)" = 0 ]; then cache=/var/cache; else cache=${XDG_CACHE_HOME:-$HOME/.cache}; fi
target=$cache/rendergate/haproxy-$branch

# download URL [SOURCE_OPTION]
download() {
  local keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  [ -f $keyring ] || fail "this needs apt and debian-archive-keyring; elsewhere, put your own HAProxy $branch first on PATH"
  rm -rf "$work"/{lists,archives}
  mkdir -p "$work"/{lists,archives}/partial "$work/empty"
  touch "$work/status"
  printf '%s\n' "deb [signed-by=$keyring${2:+ $2}] $1 "{unstable,experimental}" main" >"$work/sources.list"
  # With an empty status file, apt downloads every dependency.
  cat >"$work/apt.conf" <<END
Dir::Etc { SourceList "$work/sources.list"; SourceParts "$work/empty"; PreferencesParts "$work/empty"; };
Dir::State { Lists "$work/lists"; status "$work/status"; };
Dir::Cache "$work";
Acquire { Languages "none"; Retries "3"; };
END
  apt-get -qq -c "$work/apt.conf" update || return
  apt-get -qq -c "$work/apt.conf" install --download-only --no-install-recommends "haproxy=$branch.*" patchelf
}

unpack() {
  local staged=$work/staged archive loader
  mkdir "$staged"
  for archive in "$work"/archives/{haproxy,patchelf,lib,zlib}*.deb; do dpkg-deb --extract "$archive" "$staged/root"; done
  loader=$(cd "$staged" && echo root/usr/lib/*-linux-gnu*/ld-linux*)
  mv "$staged/root/usr/sbin/haproxy" "$staged/"
  # A wrapper script would add the start of a shell to every check that a benchmark times.
  "$staged/$loader" --library-path "$staged/${loader%/*}" "$staged/root/usr/bin/patchelf" \
    --set-interpreter "$target/$loader" --force-rpath --set-rpath "$target/${loader%/*}" "$staged/haproxy"
  # Another run may have finished first.
  mv -T "$staged" "$target" || [ -x "$target/haproxy" ]
}

if [ ! -x "$target/haproxy" ]; then
  echo "with-haproxy: unpacking HAProxy $branch into $target ..." >&2
  (
    umask 022
    mkdir -p "${target%/*}"
    work=$(mktemp -d "$target-XXXXXX")
    trap 'rm -rf "$work"' EXIT
    chmod 755 "$work"
    if ! download "$mirror" >&2; then
      echo "with-haproxy: could not get HAProxy $branch from $mirror; trying $snapshot ..." >&2
      # A snapshot's index has expired. Its signature is still checked.
      download "$snapshot" check-valid-until=no >&2 ||
        fail "could not download HAProxy $branch; set DEBIAN_MIRROR or DEBIAN_SNAPSHOT to an archive that has it"
    fi
    unpack
  )
fi

[[ $("$target/haproxy" -v) == *"version $branch."* ]] || fail "$target/haproxy does not run; delete $target and try again"
PATH=$target:$PATH exec "$@"

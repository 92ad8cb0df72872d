#!/usr/bin/env bash
# Usage: pack-program.sh ARCHIVE IMAGE PROGRAM [ARGUMENT...]
# Writes an image archive with a program from PATH that needs no libraries.
set -euo pipefail
archive=$1 image=$2 program=$3
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

path=$(type -P "$program") || {
  echo "pack-program: $program is not on PATH" >&2
  exit 1
}
# A position-independent program still needs the loader.
loader=$(ldd /bin/sh | awk '$1 ~ /^\// { print $1 }')
tar -chf "$work/layer.tar" -C "$(dirname "$path")" "$program" -C / "${loader#/}"
entrypoint=$(printf '"%s",' "/$program" "${@:4}")
cat >"$work/config.json" <<END
{
  "os": "linux",
  "architecture": "$(dpkg --print-architecture)",
  "config": { "Entrypoint": [${entrypoint%,}], "User": "65535" },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$(sha256sum "$work/layer.tar" | cut -c-64)"] }
}
END
cat >"$work/manifest.json" <<END
[{ "Config": "config.json", "RepoTags": ["$image"], "Layers": ["layer.tar"] }]
END
tar -cf "$archive" -C "$work" config.json layer.tar manifest.json

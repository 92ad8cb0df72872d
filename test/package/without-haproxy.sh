#!/usr/bin/env bash
# Runs a command with the system's HAProxy hidden. Hiding needs root; the mounts are private to the command.
set -euo pipefail
installed=$(PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin type -ap haproxy || true)
[ -n "$installed" ] || exec "$@"
exec unshare --mount sh -ec 'for path in $0; do mount --bind /dev/null "$path"; done; exec "$@"' "$installed" "$@"

#!/usr/bin/env bash
# Usage: prepare.sh DIRECTORY
# Installs the programs of the node, and puts two image archives into the directory: test.tar of this checkout, and that of
# release 0.3.0. Only what is the same for every checkout is cached. Needs root.
set -euo pipefail
images=$(realpath "$1")
cd "$(dirname "$0")/../.."
cache=/var/cache/rendergate/node release=f4339e16

mkdir -p $cache
# Each build ends by removing all containers of buildah.
exec 9>$cache/lock
flock 9
test/node/install-programs.sh /var/cache/rendergate/programs/runtime
if [ ! -e $cache/$release.tar ]; then
  test/node/build-image.sh $cache/partial.tar $release
  mv $cache/partial.tar $cache/$release.tar
fi
ln -sf $cache/$release.tar "$images/"
test/node/build-image.sh "$images/test.tar"

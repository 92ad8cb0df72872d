#!/usr/bin/env bash
# Usage: prepare.sh DIRECTORY
# Installs the programs of the nodes, and puts image archives into the directory: test.tar of this checkout, traefik.tar,
# prometheus.tar, and one of LATEST_RELEASE. Only what is the same for every checkout is cached. Needs root.
set -euo pipefail
images=$(realpath "$1")
cd "$(dirname "$0")/../.."
cache=/var/cache/rendergate/node programs=/var/cache/rendergate/programs

mkdir -p $cache
# Each build ends by removing all containers of buildah.
exec 9>$cache/lock
flock 9
test/node/install-programs.sh $programs/runtime
release=f772e365
if [ ! -e $cache/$release.tar ]; then
  test/node/build-image.sh $cache/partial.tar $release
  mv $cache/partial.tar $cache/$release.tar
fi
ln -sf $cache/$release.tar "$images/"
PATH=$PATH:$programs/bin test/node/pack-program.sh "$images/traefik.tar" example.com/traefik:test traefik
prometheus=$(grep -om1 'quay.io/[^"]*' examples/prometheus/values.yaml)
PATH=$PATH:$programs/bin OTHER_PROGRAMS='promtool cp' test/node/pack-program.sh "$images/prometheus.tar" "$prometheus" prometheus
test/node/build-image.sh "$images/test.tar"

#!/usr/bin/env bash
# Usage: prepare.sh DIRECTORY
# Installs the programs of the nodes, and puts image archives into the directory: test.tar of this checkout, traefik.tar,
# prometheus.tar, and one for each commit in release.ts. Only what is the same for every checkout is cached. Needs root.
set -euo pipefail
images=$(realpath "$1")
cd "$(dirname "$0")/../.."
cache=/var/cache/rendergate/node programs=/var/cache/rendergate/programs

mkdir -p $cache
# Each build ends by removing all containers of buildah.
exec 9>$cache/lock
flock 9
test/node/install-programs.sh $programs/runtime
for commit in f4339e16 4fff9293 9df4003e 53800272; do
  if [ ! -e $cache/$commit.tar ]; then
    test/node/build-image.sh $cache/partial.tar $commit
    mv $cache/partial.tar $cache/$commit.tar
  fi
  ln -sf $cache/$commit.tar "$images/"
done
PATH=$PATH:$programs/bin test/node/pack-program.sh "$images/traefik.tar" example.com/traefik:test traefik
prometheus=$(grep -om1 'quay.io/[^"]*' examples/prometheus/values.yaml)
PATH=$PATH:$programs/bin OTHER_PROGRAMS='promtool cp' test/node/pack-program.sh "$images/prometheus.tar" "$prometheus" prometheus
test/node/build-image.sh "$images/test.tar"

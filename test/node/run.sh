#!/usr/bin/env bash
# Usage: run.sh [SCENARIO...]
# Builds the images, and runs the scenarios on a node in namespaces of this machine. Needs root. See README.md.
set -euo pipefail
cd "$(dirname "$0")/../.."
runtime=/var/cache/rendergate/programs/runtime images=/var/cache/rendergate/node release=f4339e16

mkdir -p $images
test/node/install-programs.sh $runtime
[ -e $images/$release.tar ] || test/node/build-image.sh $images/$release.tar $release
test/node/build-image.sh $images/test.tar
node scripts/setup.mjs --build-only
export PATH=$runtime/usr/bin:$runtime/usr/sbin:$runtime/coredns/bin:$PATH:/usr/sbin CNI_PATH=$runtime/usr/lib/cni
node dist/test/node/main.js $images "$@"

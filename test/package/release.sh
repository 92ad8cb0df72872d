#!/usr/bin/env bash
# Runs scripts/release.sh on the current commit against a registry on loopback, and uses what it publishes. Needs root on amd64,
# and `npm run e2e:setup`. It signs with a temporary key and without Sigstore's services. The base image for arm64 has no programs.
set -euo pipefail
cd "$(dirname "$0")/../.."
. test/package/stand-ins.sh

tools=/var/cache/rendergate/programs/release
version=$(node -p 'require("./package.json").version')
output=$work/output
source=https://example.com/rendergate

# same WHAT ACTUAL EXPECTED
same() {
  [ "$2" = "$3" ] || fail "$1 is \"$2\"; expected \"$3\""
  echo "release: $1: $3"
}

# query EXPRESSION: evaluates JavaScript on the JSON of the standard input, which is `it`.
query() {
  node -p "const it = JSON.parse(fs.readFileSync(0)); $1"
}

start_registry() {
  local port
  port=$(node -e 'const server = net.createServer().listen(0, "127.0.0.1", () => { console.log(String(server.address().port)); server.close(); })')
  registry=127.0.0.1:$port
  mkdir "$work/blobs"
  crane registry serve --address "$registry" --disk "$work/blobs" &>"$work/registry.log" &
  # shellcheck disable=SC2064
  trap "kill $!; clean_up" EXIT
  curl --silent --show-error --fail --noproxy '*' --retry 10 --retry-connrefused --output /dev/null "http://$registry/v2/"
}

# Like the official base images, each stand-in becomes an index with both architectures.
push_bases() {
  local foreign name
  foreign=$(buildah from scratch)
  echo 'node for arm64' >"$work/arm64-node"
  buildah copy --quiet "$foreign" "$work/arm64-node" /usr/local/bin/node
  echo 'libatomic for arm64' >"$work/arm64-libatomic"
  buildah copy --quiet "$foreign" "$work/arm64-libatomic" /usr/lib/aarch64-linux-gnu/libatomic.so.1
  buildah config --arch arm64 "$foreign"
  buildah commit --quiet --tls-verify=false "$foreign" "docker://$registry/base:arm64"
  for name in node haproxy; do
    buildah push --quiet --tls-verify=false --format oci --compression-format zstd "localhost/$name-base" "docker://$registry/base:$name-amd64"
    crane index append --manifest "$registry/base:$name-amd64" --manifest "$registry/base:arm64" --tag "$registry/base:$name"
  done
}

# cosign takes its flags from these variables. The empty lists of services keep it off the network.
create_key() {
  export COSIGN_PASSWORD='' COSIGN_SIGNING_CONFIG=$work/signing-config.json COSIGN_TRUSTED_ROOT=$work/trusted-root.json
  cosign generate-key-pair --output-key-prefix "$work/cosign"
  cosign signing-config create --out "$COSIGN_SIGNING_CONFIG"
  cosign trusted-root create --out "$COSIGN_TRUSTED_ROOT"
}

check_files() {
  (cd "$output" && sha256sum --check --strict SHA256SUMS)
  same 'the number of checksums' "$(wc -l <"$output/SHA256SUMS")" 6
  npm install --silent --offline --prefix "$work/project" "$output/rendergate-$version.tgz"
  same 'the version of the npm package' "$("$work/project/node_modules/.bin/rendergate" --version)" "$version"
  local listed='it.packages.map(({ name }) => name)'
  same 'the sample of libraries in the SBOM' \
    "$(query "['eta', 'preact', 'jest'].filter((name) => $listed.includes(name)).join()" <"$output/rendergate-$version.spdx.json")" eta,preact
  same "libc6 and a bundled library in the image's SBOM" \
    "$(query "['libc6', 'eta'].every((name) => $listed.includes(name))" <"$output/rendergate-image-$version-amd64.spdx.json")" true
}

check_image() {
  local image=$repository:$version architecture labels
  same 'the first digest' "$(head -1 "$output/digests.txt")" "$repository@$(crane digest "$image")"
  same 'the list of platforms' "$(crane manifest "$image" | query 'it.manifests.map(({ platform }) => platform.architecture).join()')" amd64,arm64
  labels="['title', 'version', 'revision', 'source'].map((name) => it.config.Labels['org.opencontainers.image.' + name]).join()"
  for architecture in amd64 arm64; do
    same "the configuration for $architecture" "$(crane config --platform "linux/$architecture" "$image" | query "it.architecture + ',' + $labels")" \
      "$architecture,rendergate,$version,$(git rev-parse HEAD),$source"
  done

  mkdir "$work/arm64"
  crane export --platform linux/arm64 "$image" - | tar -x -C "$work/arm64"
  cmp "$work/arm64/usr/local/bin/node" "$work/arm64-node"
  cmp "$work/arm64/usr/lib/libatomic.so.1" "$work/arm64-libatomic"
  [ ! -e "$work/arm64/usr/bin" ] || fail 'the image for arm64 has the programs of amd64'
  same 'the version in the image for arm64' "$(node "$work/arm64/app/dist/bin/rendergate.js" --version)" "$version"

  container=$(buildah from --quiet --pull-always --tls-verify=false "$image")
  expect '*allowed (passed*' node /app/dist/bin/rendergate.js demo
}

check_signatures() {
  local verify=(--key "$work/cosign.pub" --insecure-ignore-tlog) reference
  for reference in "$repository:$version" "$repository/charts/rendergate:$version"; do
    cosign verify "${verify[@]}" --allow-http-registry "$reference" >/dev/null
  done
  verify+=(--bundle "$output/SHA256SUMS.sigstore.json")
  cosign verify-blob "${verify[@]}" "$output/SHA256SUMS"
  if cosign verify-blob "${verify[@]}" "$output/digests.txt" &>/dev/null; then fail 'the signature is valid for another file'; fi
}

[ -x $tools/bin/cosign ] || micromamba create --yes --quiet --prefix $tools --channel conda-forge cosign=3 crane syft
export PATH=$PATH:$tools/bin npm_config_prefer_offline=true
node scripts/setup.mjs --build-only
start_registry
repository=$registry/rendergate
push_bases
create_key

COSIGN_KEY=$work/cosign.key scripts/release.sh --repository "$repository" --output "$output" --source $source --sign --plain-http -- \
  "${npm_mounts[@]}" --build-arg "NODE_IMAGE=$registry/base:node" --build-arg "HAPROXY_IMAGE=$registry/base:haproxy"

check_files
check_image
check_signatures
node dist/test/package/install-chart.js "$repository" "$version"

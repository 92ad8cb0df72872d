name: Long runs

on:
  schedule:
    - cron: '17 2 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        name: [tests, package, traffic-2.6, random-order, versions, soak, mutants, campaigns, access, outage, clients, conformance, image, release, site, bench, bench-long]
    runs-on: ubuntu-24.04
    container:
      image: node:26-bookworm
      # The test cluster creates network, mount and PID namespaces.
      options: --privileged --init
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # Earlier releases are built from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/long ${{ matrix.name }}

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm run audit:bundled

  # The step "node" of .ci/long needs cgroup v1. The runners have cgroup v2, Docker and kind.
  node:
    strategy:
      fail-fast: false
      matrix:
        # The oldest and the newest version in docs/reference/support.md. A node image needs the release of kind that it was built for.
        include:
          - { kubernetes: v1.30.13, kind: v0.29.0 }
          - { kubernetes: v1.37.0, kind: v0.33.0 }
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: GOBIN="$RUNNER_TEMP/bin" go install sigs.k8s.io/kind@${{ matrix.kind }} && echo "$RUNNER_TEMP/bin" >>"$GITHUB_PATH"
      - name: Build the images
        run: |
          docker build -f deploy/Dockerfile -t example.com/rendergate:test .
          git archive f772e365 | docker build -f deploy/Dockerfile -t example.com/rendergate:f772e365 -
          for tag in test f772e365; do docker save -o "$RUNNER_TEMP/$tag.tar" "example.com/rendergate:$tag"; done
      - run: node scripts/setup.mjs --build-only
      - run: node dist/test/node/kind-tutorial.js
      - run: node dist/test/node/main.js --kind "$RUNNER_TEMP"
        env:
          KIND_NODE_IMAGE: kindest/node:${{ matrix.kubernetes }}

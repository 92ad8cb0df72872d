name: CI

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  steps:
    strategy:
      fail-fast: false
      matrix:
        names:
          - format types lint workflows scripts
          - demo test
          - integration
          - e2e rate
          - isolation access instructions
    runs-on: ubuntu-24.04
    container:
      image: node:26-bookworm
      # The test cluster creates network, mount and PID namespaces.
      options: --privileged --init
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # Earlier releases are built from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/run ${{ matrix.names }}

  # On the real base images. The step "image" of .ci/long uses stand-ins.
  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: docker build -f deploy/Dockerfile -t rendergate:test .
      - run: docker run --rm --network none rendergate:test demo

  # The README's two commands. Homebrew's HAProxy has no Lua, so some tests are skipped.
  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
      - run: brew install haproxy
      - run: npm run demo
      - run: npm test

  # One check for branch protection to require. A skipped job would count as passed.
  run:
    needs: [steps, image, macos]
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - run: test ${{ needs.steps.result }} = success
      - run: test ${{ needs.image.result }} = success
      - run: test ${{ needs.macos.result }} = success

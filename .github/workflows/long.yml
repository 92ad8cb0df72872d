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
        name: [versions, soak, mutants, campaigns, conformance, image, release, bench]
    runs-on: ubuntu-24.04
    container:
      image: node:20-bookworm
      # The test cluster creates network, mount and PID namespaces.
      options: --privileged --init
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v4
        with:
          # Earlier releases are built from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: .ci/long ${{ matrix.name }}

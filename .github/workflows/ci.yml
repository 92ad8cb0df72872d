name: CI

on:
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  steps:
    strategy:
      fail-fast: false
      matrix:
        names:
          - format types lint workflows
          - demo test
          - integration
          - e2e rate
          - conformance package traffic-2.6 instructions
          - isolation access differential fuzz outage
    runs-on: ubuntu-24.04
    container:
      image: node:20-bookworm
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

  # One check for branch protection to require. A skipped job would count as passed.
  run:
    needs: steps
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - run: test ${{ needs.steps.result }} = success

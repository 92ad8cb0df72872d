name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  release:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write # the GitHub release
      packages: write # the image and the chart
      id-token: write # keyless signing
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26

      - name: Check the tag
        run: |
          version=$(node -p 'require("./package.json").version')
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has the version $version."
            exit 1
          fi

      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      # With the emulator, the script also starts the image for arm64 before it pushes.
      - name: Install the tools
        run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq buildah qemu-user-static
          micromamba create --yes --quiet --prefix "$RUNNER_TEMP/tools" --channel conda-forge cosign=3 syft kubernetes-helm=3
          echo "$RUNNER_TEMP/tools/bin" >> "$GITHUB_PATH"

      # buildah, Helm, syft and cosign all read Docker's credentials.
      - name: Log in to the registry
        env:
          TOKEN: ${{ github.token }}
        run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"

      - name: Build, push and sign
        run: |
          scripts/release.sh --repository "ghcr.io/${GITHUB_REPOSITORY,,}" --output "$RUNNER_TEMP/release" \
            --source "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --sign

      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          notes="Before you upgrade, read $GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/guides/upgrade.md."
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "$notes" "$RUNNER_TEMP"/release/*

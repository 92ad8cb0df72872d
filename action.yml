name: rendergate diff
description: Reports what a pull request does to Ingress and Gateway API traffic.
inputs:
  path:
    description: The directory to compare. All environments below it are compared.
    default: .
  base:
    description: The revision to compare with. By default, the target branch of the pull request.
    default: ''
  fail-on:
    description: The impacts that fail the job, separated by commas. Empty for none.
    default: failing,detached,exposed,tls-removed,access-removed,access-weakened,unseen
  args:
    description: Further arguments of rendergate diff, one on each line.
    default: ''
  comment:
    description: Whether to comment on the pull request. The job summary always has the report.
    default: 'true'
outputs:
  exit-code:
    description: The exit code of rendergate diff.
    value: ${{ steps.compare.outputs.exit-code }}
  report:
    description: The path of the report in Markdown.
    value: ${{ steps.compare.outputs.report }}
runs:
  using: composite
  steps:
    # This runs `npm --version` and `yarn --version` in the checkout. Yarn would run the file that .yarnrc names, and
    # Corepack the program that package.json or .corepack.env names. npm would read .npmrc, and package.json could turn
    # on the caching of a directory that .npmrc chooses.
    - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
      env:
        YARN_IGNORE_PATH: '1'
        COREPACK_ENABLE_PROJECT_SPEC: '0'
        COREPACK_ENV_FILE: '0'
        NPM_CONFIG_LOCATION: global
      with:
        node-version: 26
        package-manager-cache: false

    # This also unpacks HAProxy if it is missing. GitHub's Ubuntu runners have helm, kustomize and gh.
    - name: Build rendergate
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        node scripts/setup.mjs

    - name: Restore the charts
      id: charts
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ runner.temp }}/rendergate-charts
        key: rendergate-charts-newest
        restore-keys: rendergate-charts-

    - name: Compare
      id: compare
      shell: bash
      env:
        INPUT_PATH: ${{ inputs.path }}
        INPUT_BASE: ${{ inputs.base || format('origin/{0}', github.base_ref) }}
        INPUT_FAIL_ON: ${{ inputs.fail-on }}
        INPUT_ARGS: ${{ inputs.args }}
        LABELS: ${{ toJSON(github.event.pull_request.labels.*.name) }}
        PULL_REQUEST_HEAD: ${{ github.event.pull_request.head.sha }}
      run: |
        charts=$RUNNER_TEMP/rendergate-charts
        args=("--git=$INPUT_BASE..HEAD" --output=markdown "--chart-cache=$charts")
        while read -r digest; do
          args+=("--accept=$digest")
        done < <(grep -oE '"accept-traffic:[0-9a-f]{32}"' <<< "$LABELS" | cut -c 17-48)
        if [ -n "$INPUT_FAIL_ON" ]; then args+=("--fail-on=$INPUT_FAIL_ON"); fi
        while read -r arg; do
          if [ -n "$arg" ]; then args+=("$arg"); fi
        done <<< "$INPUT_ARGS"

        report=$(mktemp "$RUNNER_TEMP/rendergate-XXXXXX")
        code=0
        # On pull_request_target, the default checkout is the target branch, which would show no change.
        if [ -n "$PULL_REQUEST_HEAD" ] && ! git merge-base --is-ancestor "$PULL_REQUEST_HEAD" HEAD; then
          echo '::error::The checkout lacks the commits of the pull request. Check it out with fetch-depth: 0.'
          code=2
        else
          node "$GITHUB_ACTION_PATH/dist/bin/rendergate.js" diff "${args[@]}" -- "$INPUT_PATH" > "$report" || code=$?
        fi
        if [ ! -s "$report" ]; then
          printf '### rendergate diff\n\nThe comparison failed, so the impact is unknown. See the log of the job.\n' > "$report"
        fi
        cat "$report" >> "$GITHUB_STEP_SUMMARY"
        printf 'exit-code=%s\nreport=%s\n' "$code" "$report" >> "$GITHUB_OUTPUT"
        if [ -d "$charts" ]; then
          echo "charts-key=rendergate-charts-$(find "$charts" -type f | sort | sha256sum | cut -c 1-32)" >> "$GITHUB_OUTPUT"
        fi

    # actions/cache alone would save nothing when the gate fails.
    - name: Save the charts
      if: steps.compare.outputs.charts-key && steps.compare.outputs.charts-key != steps.charts.outputs.cache-matched-key
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ${{ runner.temp }}/rendergate-charts
        key: ${{ steps.compare.outputs.charts-key }}

    - name: Comment
      if: inputs.comment == 'true' && github.event.pull_request.number
      shell: bash
      env:
        GH_TOKEN: ${{ github.token }}
        NUMBER: ${{ github.event.pull_request.number }}
        REPORT: ${{ steps.compare.outputs.report }}
        INPUT_PATH: ${{ inputs.path }}
      run: |
        # gh and node need nothing from the checkout.
        cd "$RUNNER_TEMP"
        # Each path has its own comment. Anyone can write the marker, so the author is checked too.
        marker="<!-- rendergate diff $(sha256sum <<< "$INPUT_PATH" | cut -c 1-16) -->"
        { echo "$marker"; cat "$REPORT"; } > "$REPORT.comment"
        issues="repos/$GITHUB_REPOSITORY/issues"
        find_own='JSON.parse(fs.readFileSync(0)).flat().find(({ user, body }) =>
          user?.login === "github-actions[bot]" && body.startsWith(process.argv[1]))?.id ?? ""'
        comment() {
          id=$(gh api --paginate --slurp "$issues/$NUMBER/comments" | node -p "$find_own" "$marker") || return
          if [ -n "$id" ]; then
            gh api --silent --method PATCH "$issues/comments/$id" --field "body=@$REPORT.comment"
          else
            gh api --silent --method POST "$issues/$NUMBER/comments" --field "body=@$REPORT.comment"
          fi
        }
        comment || echo '::warning::The report is only in the job summary. A comment needs pull-requests: write, which a pull request from a fork does not get.'

    - name: Gate
      shell: bash
      env:
        CODE: ${{ steps.compare.outputs.exit-code }}
      run: exit "$CODE"

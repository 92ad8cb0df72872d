# Runs the steps of .ci/run and .ci/long, and counts them. Source it from the root of the project.
state=$(mktemp -d)
trap 'rm -rf "$state"' EXIT
touch "$state/results"
# test/support/cpu-time.mjs adds a line for each test file.
export RENDERGATE_CPU_LOG=$state/cpu

# step NAME COMMAND...: returns the command's exit code. LIMIT is its time limit in seconds.
step() {
  local name=$1 started=$SECONDS code=0 result
  shift
  printf '\n=== %s: %s\n' "$name" "$*"
  timeout --kill-after 30 "${LIMIT:-1200}" "$@" || code=$?
  if [ "$code" = 0 ]; then result='passed in'; else result='FAILED after'; fi
  printf '%s: %s %ss\n' "$name" "$result" $((SECONDS - started)) | tee -a "$state/results"
  return "$code"
}

# choose NAME...: chooses among the names in the array `all`, or all of them. The function run_NAME has the steps of NAME.
choose() {
  local name
  for name in "$@"; do
    [[ " ${all[*]} " == *" $name "* ]] && continue
    echo "usage: $0 [NAME...]   where NAME is one of: ${all[*]}. By default, all of them run." >&2
    exit 2
  done
  [ $# -gt 0 ] || set -- "${all[@]}"
  chosen=("$@")
}

is_chosen() {
  [[ " ${chosen[*]} " == *" $1 "* ]]
}

# alone NAME...: runs those that were chosen, one after the other.
alone() {
  local name
  for name in "$@"; do
    if is_chosen "$name"; then "run_$name"; fi
  done
}

# together COUNT NAME...: runs those that were chosen, COUNT at a time. Each prints its output when it ends.
together() {
  local name
  for name in "${@:2}"; do
    is_chosen "$name" || continue
    while [ "$(jobs -pr | wc -l)" -ge "$1" ]; do wait -n; done
    {
      "run_$name" >"$state/$name.log" 2>&1
      cat "$state/$name.log"
    } &
  done
  wait
}

failures() {
  grep -c ': FAILED' "$state/results"
}

finish() {
  # Whoever gets only the end of the output needs the cause of a failure there.
  local name
  for name in $(sed -n 's/: FAILED.*//p' "$state/results"); do
    [ ! -f "$state/$name.log" ] || { printf '\n=== %s, again\n' "$name" && tail -n 100 "$state/$name.log"; }
  done
  if [ -s "$RENDERGATE_CPU_LOG" ]; then
    printf '\nThe 20 most expensive test files, in seconds of CPU time with their child processes:\n'
    sort --reverse --numeric-sort "$RENDERGATE_CPU_LOG" | head -n 20
  fi
  printf '\n%s\ntotal: %ss\n' "$(cat "$state/results")" "$SECONDS"
  printf '%s passed, %s failed\n' "$(grep -c ': passed' "$state/results")" "$(failures)"
  [ "$(failures)" = 0 ]
  exit
}

stop_if_failed() {
  [ "$(failures)" = 0 ] || finish
}

# Where .ci/install puts the programs that Debian lacks.
programs=/var/cache/rendergate/programs
export PATH="$PATH:/usr/sbin:$programs/bin"
# The HAProxy of the image.
haproxy_34=scripts/with-haproxy-3.4.sh

# suite NAME COMMAND...: a step with that HAProxy.
suite() {
  step "$1" "$haproxy_34" "${@:2}"
}

# script NAME ARGUMENT...: such a step for a script of package.json.
script() {
  suite "$1" npm run --silent "$1" -- "${@:2}"
}

# The most expensive test files, as a pattern. .ci/long runs them, and .ci/run all others.
long_tests=$(paste --serial --delimiters='|' .ci/long-tests.txt)

# A test or benchmark that lacks a program fails instead of being skipped.
export RENDERGATE_NO_SKIPS=1

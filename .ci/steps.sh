# Runs the steps of .ci/run and .ci/long, and counts them. Source it from the root of the project.
state=$(mktemp -d)
trap 'rm -rf "$state"' EXIT
touch "$state/results"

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

# beside COMMAND...: runs steps in the background. `join` waits for them and prints their output.
beside() {
  "$@" >"$state/beside.log" 2>&1 &
}

join() {
  wait
  cat "$state/beside.log"
}

failures() {
  grep -c ': FAILED' "$state/results"
}

finish() {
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
# The versions of the image.
haproxy_34=scripts/with-haproxy-3.4.sh
node_24=(env "PATH=$programs/node-24/bin:$PATH")

# script NAME ARGUMENT...: a step that runs a script of package.json on HAProxy 3.4.
script() {
  step "$1" "$haproxy_34" npm run --silent "$1" -- "${@:2}"
}

# A test or benchmark that lacks a program fails instead of being skipped.
export RENDERGATE_NO_SKIPS=1

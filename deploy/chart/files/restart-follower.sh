#!/bin/sh
# Usage: restart-follower.sh STATE_FILE COMMAND...
# Runs `rendergate follow` and restarts it when it ends. A Pod is not Ready while one of its containers is down, and
# the followers of all Pods read the same input, so a crash would otherwise take every HAProxy out of the Service.
# STATE_FILE must outlive the container. It holds "running", or "stopped" after SIGTERM.
state=$1
shift
child=
stopping=
trap 'stopping=1; echo stopped >"$state"; kill -TERM $child 2>/dev/null' TERM INT

# Sets status. A signal interrupts the first wait.
run() {
  "$@" &
  child=$!
  [ -z "$stopping" ] || kill -TERM $child
  wait $child
  status=$?
  while kill -0 $child 2>/dev/null; do
    wait $child
    status=$?
  done
}

pause() {
  echo "restart-follower: $2; HAProxy gets no updates until the next start in $1 s" >&2
  run sleep "$1"
  [ -z "$stopping" ] || exit 0
}

previous=$(cat "$state" 2>/dev/null)
echo running >"$state"
is_first=
[ -n "$previous" ] || is_first=1
if [ "$previous" = running ]; then
  # An OOM kill ends the whole container. The random delay makes the next one hit the Pods at different times.
  delay=$(($(od -An -N1 -tu1 /dev/urandom) % 30))
  pause $delay 'the container was killed, possibly at haproxy.followerResources.limits.memory'
fi

delay=1
while :; do
  started=$(date +%s)
  run "$@"
  [ -z "$stopping" ] || exit $status
  seconds=$(($(date +%s) - started))
  # A new Pod whose follower cannot start must not replace one that works.
  if [ -n "$is_first" ] && [ $seconds -lt 10 ]; then
    rm "$state"
    exit $status
  fi
  is_first=
  [ $seconds -lt 60 ] || delay=1
  pause $delay "the follower ended with status $status"
  delay=$((delay < 15 ? delay * 2 : 30))
done

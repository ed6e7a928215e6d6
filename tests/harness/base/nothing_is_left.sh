#!/bin/bash
# nothing_is_left.sh HARNESS: checks that no process outlives the harness. For each kind of program that the harness
# starts, the test does this:
#   1. It replaces the program with a wrapper, which leaves an orphaned child in a separate session.
#   2. It interrupts or kills the harness while the harness waits for the wrapper.
set -eu
harness=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# Each orphaned child holds a shared file lock, so the test can take the exclusive lock only when all have ended.
cat >wrapper.sh <<END
#!/bin/sh
(setsid flock --shared "$work/lock" sh -c 'touch "$work/started"; exec sleep 100' </dev/null >/dev/null 2>&1 &)
exec sleep 100
END
chmod +x wrapper.sh
target() {
  printf '%s\n' 'workloads = ["register"]' 'nodes = 1' 'stop_seconds = 0' 'may_change = ["."]' \
    '[node]' "command = [$1]" '[client]' "command = [$2]"
}
target '"./wrapper.sh"' '"sleep", "100"' >node.toml
target '"sleep", "100"' '"./wrapper.sh"' >client.toml

export DYNAMOCS_MAY_CHANGE=$work
set -m  # a job in the background then has its own process group, and does not ignore SIGINT
ends_all() {
  local signal
  for signal in INT KILL; do
    rm -f started
    "$harness" "$@" >output 2>&1 &
    local job=$!
    until [ -e started ]; do
      kill -0 "$job" || { cat output; echo "harness $* did not start the wrapper"; exit 1; }
      sleep 0.02
    done
    kill -s "$signal" -- "-$job"
    wait "$job" 2>/dev/null || true
    flock --wait 30 lock true || { echo "harness $* left a child after SIG$signal"; exit 1; }
  done
}

ends_all run --target node.toml
ends_all run --target client.toml
ends_all run --target maelstrom --bin ./wrapper.sh --workload echo
ends_all fuzz reconcile --reconciler ./wrapper.sh

#!/usr/bin/env bash
# arm64_test.sh TREE HARNESS: cross-compiles the programs for arm64, and runs them under qemu-user. The simulator and the
# checkers must give the same results as in HARNESS, and what needs x86-64 must say so.
set -euo pipefail
tree=$(readlink -f "$1") native=$(readlink -f "$2")
[[ $(type -P qemu-aarch64) ]] || { echo "not tried: there is no qemu-user (bin/test --long installs it)" && exit 77; }
"$tree/cmake/cross_arm64.sh"

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
export QEMU_LD_PREFIX=$tree/build/arm64/sysroot
for program in harness harness-faults; do
  printf '#!/bin/bash\nexec qemu-aarch64 %q "$@"\n' "$tree/build/arm64/bin/$program" >"$program" && chmod +x "$program"
done

# judged COMMAND…: the command must come to a verdict, whichever.
judged() { "$@" 2>errors || (($? <= 2)) || { cat errors >&2 && return 1; }; }
same_check() {
  judged "$native" check --json --threads 1 "$@" >native.json
  judged ./harness check --json --threads 1 "$@" >arm64.json
  grep -q '"verdict"' native.json
  diff --ignore-matching-lines '"\(seconds\|harness\)":' native.json arm64.json || { echo "FAILED: check $*" && exit 1; }
}
same_run() {
  local flags=(run --sim --seed 3 --time-limit 4s --nemesis-interval 1s "$@")
  judged "$native" "${flags[@]}" --store native >/dev/null
  judged ./harness "${flags[@]}" --store arm64 >/dev/null
  cmp {native,arm64}/latest/history.jsonl
  same_check native/latest
  echo "$*: the same"
}

"$tree/tests/harness/simulation/world/same_trace.sh" "$native" harness
same_run --workload register --lin --nemesis partition,kill
same_run --workload counter --nemesis pause --bug double-increment
same_run --workload cart --nemesis partition --merge last-write-wins
# The lab's nodes ask the harness for their timers, so they need no virtual time. qemu-user has no Landlock to confine them.
DYNAMOCS_MAY_CHANGE=/ same_run --workload retried-counter --nemesis partition --nodes 3 --rate 20 --target maelstrom \
  --bin "$tree/lab/03-count-once/solutions/python/node.py"

histories=("$tree"/tests/checkers/{histories/bad/*.jsonl,corpus/{transactions/*.jsonl,etcd/*1.log,knossos/cas-register/bad/*}})
for history in "${histories[@]}"; do same_check "$history"; done
echo "${#histories[@]} histories: the same"

(./harness-faults probe clock 2>&1 || true) | grep "x86-64 only"

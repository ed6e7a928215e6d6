#!/bin/bash
# Tests `harness fuzz merge` on the results of real searches. Usage: merge_command_test.sh HARNESS
set -euo pipefail
# shellcheck source=tests/harness/search/fuzz/checks.sh
source "$(dirname "$0")/checks.sh"
PATH=$(dirname "$(realpath "$1")"):$PATH
scratch=$(mktemp -d) search=
trap '[[ -z $search ]] || kill -KILL "$search"; rm -rf "$scratch"' EXIT
cd "$scratch"
clean=(--workload cart --nemesis kill --time-limit 1s)
buggy=("${clean[@]}" --bug persist-late)

# Missing ranges are printed as commands, and running these commands completes the search.
harness fuzz "${clean[@]}" --seed 1 --runs 2 --store 'a b' >/dev/null
harness fuzz "${clean[@]}" --seed 5 --runs 2 --store c >/dev/null
expect 2 "--seed 3 --runs 2" harness fuzz merge 'a b' c
expect 2 '{"seed":"7","runs":1}' harness fuzz merge 'a b' c --runs 7 --json
expect 2 "3 seeds" harness fuzz merge 'a b' c --runs 7
grep -o 'harness fuzz .*' <<<"$output" | bash >/dev/null
expect 0 "7 seeds in 4 searches" harness fuzz merge . c store/latest --runs 7

# Overlapping ranges give the same classes and counts as one search of all their seeds.
classes() { grep '✗' <<<"$output"; }
expect 1 "✗" harness fuzz "${buggy[@]}" --runs 12 --shrink-time 0s --store whole
whole=$(classes)
harness fuzz "${buggy[@]}" --seed 5 --runs 8 --shrink-time 0s --store parts >/dev/null || true
harness fuzz "${buggy[@]}" --seed 1 --runs 6 --shrink-time 0s --store parts >/dev/null || true
expect 1 "12 seeds in 2 searches" harness fuzz merge parts
[[ $(classes) == "$whole" ]] || fail "one search found:" "$whole" "merge found:" "$output"
expect_shrunk "$output"

# A search that is killed keeps the results that it has saved. Merge reports the rest of the search's range as missing.
harness fuzz "${clean[@]}" --runs 1000000 --jobs 1 --store killed >/dev/null &
search=$!
await has_progress killed
kill -KILL "$search"
wait "$search" 2>/dev/null || search=
expect 2 "searched  1" harness fuzz merge killed

# A job runner may signal a worker before it signals the worker's parent. Such a signal interrupts the search, and must
# not count as a crash of a seed.
harness fuzz "${clean[@]}" --runs 1000000 --jobs 1 --store signalled >signalled.log &
search=$!
await has_progress signalled
child_of() { grep -ls "^PPid:[[:space:]]$1\$" /proc/[0-9]*/status | cut -d/ -f3; }
kill -TERM "$(child_of "$(child_of "$search")")" # the worker is the search's grandchild, behind a keeper process
await grep -q "interrupted; no failure" signalled.log
wait "$search" || search=
expect 2 missing harness fuzz merge signalled

# A result file does not decide which program runs, nor which other flags merge uses.
with_arguments() {
  rm -rf edited
  cp -r whole edited
  sed -i "s|\"--bug\",|$1, &|" edited/fuzz/*/search.json
}
with_arguments '"--bin", "./node.py"'
expect 1 "give merge --bin too" harness fuzz merge edited
with_arguments '"--mend=part.so"'
expect 1 "give merge --mend too" harness fuzz merge edited
with_arguments '"--store", "elsewhere"'
expect 254 "the flags in edited/" harness fuzz merge edited

mkdir empty
expect 254 "there is no search.json" harness fuzz merge empty
expect 254 "cannot read the folder nowhere" harness fuzz merge parts nowhere
expect 254 "different flags" harness fuzz merge parts c
expect 254 "--runs stands before" harness fuzz --runs 5 merge c

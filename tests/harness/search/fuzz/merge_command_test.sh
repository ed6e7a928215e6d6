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

# `fuzz merge` prints a command for each missing range of seeds. Running these commands must complete the search.
harness fuzz "${clean[@]}" --seed 1 --runs 2 --store 'a b' >/dev/null
harness fuzz "${clean[@]}" --seed 5 --runs 2 --store c >/dev/null
expect 2 "--seed 3 --runs 2" harness fuzz merge 'a b' c
expect 2 '{"seed":"7","runs":1}' harness fuzz merge 'a b' c --runs 7 --json
expect 2 "3 seeds" harness fuzz merge 'a b' c --runs 7
grep -o 'harness fuzz .*' <<<"$output" | bash >/dev/null
expect 0 "7 seeds in 4 searches" harness fuzz merge . c store/latest --runs 7

# Merging overlapping seed ranges must give the same failure classes and counts as a single search over all the seeds.
classes() { grep '^  ✗' <<<"$output" | sed 's/ (needs [^)]*)//'; } # only a shrunk finding says what it needs
expect 1 "✗" harness fuzz "${buggy[@]}" --runs 12 --shrink-time 0s --store whole
whole=$(classes)
harness fuzz "${buggy[@]}" --seed 5 --runs 8 --shrink-time 0s --store parts >/dev/null || true
harness fuzz "${buggy[@]}" --seed 1 --runs 6 --shrink-time 0s --store parts >/dev/null || true
expect 1 "12 seeds in 2 searches" harness fuzz merge parts
[[ $(classes) == "$whole" ]] || fail "one search found:" "$whole" "merge found:" "$output"
expect_shrunk "$output"

# A killed search keeps the results that it has saved. Merge must report the remaining seeds as missing.
harness fuzz "${clean[@]}" --runs 1000000 --jobs 1 --store killed >/dev/null &
search=$!
await has_progress killed
kill -KILL "$search"
wait "$search" 2>/dev/null || search=
expect 2 "searched  1" harness fuzz merge killed

# A job scheduler may signal a worker process before it signals the main process. The search must treat that as an
# interruption, not as a crash caused by the worker's seed.
harness fuzz "${clean[@]}" --runs 1000000 --jobs 1 --store signalled >signalled.log &
search=$!
await has_progress signalled
child_of() { grep -ls "^PPid:[[:space:]]$1\$" /proc/[0-9]*/status | cut -d/ -f3; }
kill -TERM "$(child_of "$(child_of "$search")")" # the search starts each worker through an intermediate process
await grep -q "interrupted; no failure" signalled.log
wait "$search" || search=
expect 2 missing harness fuzz merge signalled

# A result file is untrusted: it must not make merge run a program, or use arbitrary flags.
with_arguments() {
  rm -rf edited
  cp -r whole edited
  sed -i "s|\"--bug\",|$1, &|" edited/fuzz/*/search.json
}
with_arguments '"--bin", "./node.py"'
expect 1 "pass --bin to fuzz merge too" harness fuzz merge edited
with_arguments '"--mend=part.so"'
expect 1 "pass --mend to fuzz merge too" harness fuzz merge edited
with_arguments '"--store", "elsewhere"'
expect 254 "the flags in edited/" harness fuzz merge edited

mkdir empty
expect 254 "no search.json was found" harness fuzz merge empty
expect 254 "cannot read the folder nowhere" harness fuzz merge parts nowhere
expect 254 "different flags" harness fuzz merge parts c
expect 254 "--runs must come after" harness fuzz --runs 5 merge c

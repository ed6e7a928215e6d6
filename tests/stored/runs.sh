#!/bin/bash
# Writes tests/stored/VERSION/runs: short simulated runs as the given version of the harness stores them. One of them
# has a planted bug.
#
#   runs.sh HARNESS FOLDER
set -euo pipefail

harness=$(realpath "$1") folder=$(realpath -m "$2")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$folder"

keep() { # NAME FLAGS…
  "$harness" run --sim --seed 7 --nodes 4 --concurrency 4 --time-limit 1200ms --rate 40 --nemesis-interval 400ms \
    --store "$work" "${@:2}" >/dev/null || [ $? = 1 ]
  mkdir -p "$folder/$1"
  for file in history.jsonl schedule.txt results.json; do cp "$work/latest/$file" "$folder/$1/"; done
}

keep cart --workload cart --nemesis partition,kill,lose-disk
keep set --workload set --nemesis clock,disk,bad-network
keep counter --workload counter --nemesis drop-acks,kill-ackers,slow-links
keep register --workload register --nemesis membership
keep register-lin --workload register --lin --nemesis partition
keep lost --workload cart --nemesis kill --kill all --bug persist-late --time-limit 2s

#!/usr/bin/env bash
# page_test.sh NAME HARNESS: runs NAME_test.js, which opens the pages of the program HARNESS in Chromium. If that cannot
# be tried, prints the reason and exits 77.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
place=$([[ $(type -P chromium-headless-shell) ]] || { echo "chromium-headless-shell is missing" >&2; exit 1; }
  "$here/../setup/npm.sh" web) || {
  echo "$1 was not tried"
  [[ ${CI:-} == true ]] && exit 1 # in CI a missing browser is a failure, not a skip
  exit 77
}
export HARNESS=$2 SOURCES=$here/../..
exec timeout 240 node --test "$place/$1_test.js"

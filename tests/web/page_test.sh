#!/usr/bin/env bash
# page_test.sh NAME HARNESS runs NAME_test.js, which opens pages of the program HARNESS in Chromium. Exit code 77: it could not
# be tried, and why.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
place=$([[ $(type -P chromium) ]] || { echo "Chromium is missing" >&2; exit 1; }; "$here/../setup/npm.sh" web) || {
  echo "$1 was not tried"
  [[ ${CI:-} == true ]] && exit 1 # where the project is checked it must not be missing
  exit 77
}
export HARNESS=$2
exec timeout 240 node --test "$place/$1_test.js"

# shellcheck shell=bash
# Helpers for the lab's tests. Source this file with the arguments HARNESS LAB. Sourcing changes to a new folder,
# $scratch.
set -euo pipefail
# shellcheck disable=SC2034
harness=$(readlink -f "$1") lab=$(readlink -f "$2")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}
# says EXIT_CODE TEXT COMMAND…: expects the command to exit with this code, and its output to contain the text.
says() {
  local expected=$1 text=$2 status=0 output
  shift 2
  output=$("$@" 2>&1) || status=$?
  [[ $status == "$expected" && $output == *"$text"* ]] ||
    fail "$*: exit code $status, not $expected, or no \"$text\" in:" "$output"
}

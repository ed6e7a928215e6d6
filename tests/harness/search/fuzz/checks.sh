# shellcheck shell=bash
# Helpers for the tests of `harness fuzz merge`.

fail() {
  printf '%s\n' "$@" >&2
  exit 1
}

# expect EXIT_CODE TEXT COMMAND…: the command must exit with that code and print the text. Sets $output.
expect() {
  local expected=$1 text=$2 status=0
  shift 2
  output=$("$@" 2>&1) || status=$?
  [[ $status == "$expected" && $output == *"$text"* ]] ||
    fail "$*: expected exit code $expected and \"$text\", got $status and:" "$output"
}

# await COMMAND…: repeats the command until it succeeds, for up to two minutes.
await() {
  local deadline=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || fail "still not true after two minutes: $*"
    sleep 0.1
  done
}

# has_progress STORE: true once the fuzz search in the results folder STORE has saved at least one finished seed.
has_progress() { grep -q '"finished": [1-9]' "$1"/fuzz/*/search.json; }

# expect_shrunk OUTPUT: the output of merge must name a schedule of at most 8 lines that fails when it is run.
expect_shrunk() {
  [[ $1 =~ lines\ to\ [1-8]\ .it\ took[^✗]*--schedule\ ([^[:space:]]+) ]] ||
    fail "nothing was shrunk to a few lines:" "$1"
  expect 1 INVALID harness run --sim --schedule "${BASH_REMATCH[1]}"
}

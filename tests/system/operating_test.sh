#!/bin/bash
# operating_test.sh DYNAMO_NODE PAGE: runs the commands of node/operating.md unchanged, except for their ports. A line
# that ends with "# → TEXT" is repeated until its first line of output is that text (… matches anything).
program=$(realpath "$1") page=$(realpath "$2")
dir=$(mktemp -d)
end() {
  local file
  for file in "$dir"/*.pid; do kill "$(cat "$file")"; done 2>/dev/null
  wait
  rm -rf "$dir"
}
trap end EXIT
cd "$dir" || exit 2
dynamo-node() { exec "$program" "$@"; }
expect() {  # usage: expect TEXT COMMAND
  local got
  for _ in {1..200}; do
    got=$(eval "$2" 2>&1 | head -n 1)
    # shellcheck disable=SC2053  # the text is a pattern
    [[ $got == ${1//…/*} ]] && return
    sleep 0.1
  done
  printf '%s\n  got:      %s\n  expected: %s\n' "$2" "$got" "$1"
  tail -n 5 ./*.log
  exit 1
}
used() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }
some_used() { local i; for i in {0..19}; do used $((base + i)) && return; done; return 1; }
base=$((20000 + RANDOM % 600 * 20))
while some_used; do base=$((20000 + RANDOM % 600 * 20)); done
commands=$(awk '/^```bash$/ { on = 1; next } /^```$/ { on = 0 } on' "$page")
[ -n "$commands" ] || { echo "$page has no commands" && exit 2; }
for port in {7001..7005} {7011..7013}; do commands=${commands//$port/$((base + port - 7000))}; done
while IFS= read -r line; do
  if [[ $line == *"# → "* ]]; then
    expect "${line##*# → }" "${line%%# → *}"
  else
    eval "$line" || { echo "failed: $line" && exit 1; }
  fi
done <<<"$commands"

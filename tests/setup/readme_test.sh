#!/usr/bin/env bash
# Runs every command in the README's ```sh blocks, in order and in one directory, as a newcomer would. The README puts
# commands that not every reader can run in ```console or ```text blocks. A command may span lines that end in a
# backslash, and comments are skipped. `bin/test` would run this test again, so only its --help is tried.
#
#   readme_test.sh TREE   TREE is the repository
set -euo pipefail
tree=$(readlink -f "$1")
readme=$tree/README.md
[[ -r $readme ]] || { echo "FAILED: $readme is not there" && exit 1; }

# Works in a temporary directory with a link to the repository's bin/, so that the commands leave nothing in the
# repository.
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
ln -s "$tree/bin" "$directory/bin"
cd "$directory"

commands_of_readme() {
  awk '/^```sh[ \t]*$/ {inside = 1; next} /^```/ {inside = 0} inside' "$readme" |
    sed -e ':join' -e '/\\$/ {N; s/\\\n[ \t]*//; b join}' | grep -Ev '^[ \t]*(#|$)'
}

mapfile -t commands < <(commands_of_readme)
promised=('bin/harness run --workload cart --nemesis partition' 'bin/test')
for command in "${promised[@]}"; do
  printf '%s\n' "${commands[@]}" | grep -qxF -- "$command" ||
    { echo "FAILED: no \`\`\`sh block of the README says: $command" && exit 1; }
  # The Vagrantfile must run the same commands as the README.
  grep -qF -- "$command" "$tree/Vagrantfile" || { echo "FAILED: the Vagrantfile does not run: $command" && exit 1; }
done

for command in "${commands[@]}"; do
  [[ $command == bin/test ]] && command='bin/test --help'
  printf '\n$ %s\n' "$command"
  status=0
  bash -euo pipefail -c "$command" </dev/null || status=$?
  ((status == 0)) || { echo "FAILED: exit code $status of: $command" && exit 1; }
done
printf '\n%d commands of the README work\n' "${#commands[@]}"

#!/usr/bin/env bash
# Runs the README's first command on a fresh Debian in a temporary folder: it installs what is missing, builds, and runs
# for a few seconds. Takes minutes, and 3 GB.
#
#   debian_test.sh SUITE TREE   SUITE is bookworm or trixie; TREE is the repository
#
# If the test cannot run on this machine, prints what is missing and exits 77.
set -euo pipefail
suite=$1 tree=$(readlink -f "$2")
# shellcheck source=tests/setup/debian.sh
. "$tree/tests/setup/debian.sh"

folder=$(mktemp -d "${TMPDIR:-/var/tmp}/debian-XXXXXX")
trap 'rm -rf --one-file-system "$folder"' EXIT
builder=$folder/builder
make_debian "$suite" "$builder"
add_micromamba "$builder"

mkdir "$builder/dynamocs"
tar -C "$tree" --exclude=./build --exclude=./store --exclude=./.git -c . | tar -C "$builder/dynamocs" -x
first=$(awk '/^```sh[ \t]*$/ {inside = 1; next} inside && !/^#/ {print; exit}' "$tree/README.md")
printf '$ %s\n' "$first"
in_debian "$builder" "cd /dynamocs; $first --time-limit 5s"

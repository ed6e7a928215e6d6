#!/usr/bin/env bash
# Runs the steps of lab/Containerfile on a fresh Debian in a folder, and then uses the lab there as a student would. In
# each language, the starter code must run and must fail its check in the expected way. Takes minutes, and 2 GB.
#
#   image_test.sh SUITE TREE   SUITE is the Debian release on which build/release was built; TREE is the repository
#
# If the test cannot run on this machine, prints what is missing and exits 77.
set -euo pipefail
suite=$1 tree=$(readlink -f "$2")
# shellcheck source=tests/setup/debian.sh
. "$tree/tests/setup/debian.sh"

[[ $(. /etc/os-release && echo "${VERSION_CODENAME-}") == "$suite" ]] || cannot "the programs were not built on $suite"
[[ $(type -P dpkg-shlibdeps) ]] || cannot "there is no dpkg-shlibdeps, which makes packages (Debian: dpkg-dev)"
folder=$(mktemp -d "${TMPDIR:-/var/tmp}/lab-image-XXXXXX")
trap 'rm -rf --one-file-system "$folder"' EXIT
root=$folder/root context=$folder/context
make_debian "$suite" "$root"

mkdir "$context"
(cd "$tree/build/release" && cpack -G DEB -B "$folder/packages" >"$folder/cpack.log") || { cat "$folder/cpack.log" && exit 1; }
cp "$folder"/packages/dynamocs_*.deb "$context"
"$tree/build/release/bin/harness" lab export --self-study "$context/course" --lab "$tree/lab"

build_image "$tree/lab/Containerfile" "$context" "$root"

# shellcheck disable=SC2016
in_debian "$root" 'cd /work
  harness lab list
  for language in python javascript go c++; do
    harness lab start 4 --language $language --to $language
    status=0
    harness lab check --work $language/04-two-carts >told || status=$?
    cat told
    [[ $status == 1 ]] && grep -q "milk is added at r1" told || { echo "FAILED: $language, exit $status" && exit 1; }
  done'

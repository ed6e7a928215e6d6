#!/usr/bin/env bash
# Runs the README's first command on a fresh Debian in a temporary folder: it installs what is missing, builds, and runs
# for a few seconds. The test then packages the build, and uses the packages on a second fresh Debian that has neither
# sources nor build tools. Takes minutes, and 4 GB.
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
builder=$folder/builder user=$folder/user
make_debian "$suite" "$builder"
cp -a "$builder" "$user"

mkdir "$builder/dynamocs"
tar -C "$tree" --exclude=./build --exclude=./store --exclude=./.git -c . | tar -C "$builder/dynamocs" -x
first=$(awk '/^```sh[ \t]*$/ {inside = 1; next} inside && !/^#/ {print; exit}' "$tree/README.md")
printf '$ %s\n' "$first"
in_debian "$builder" "cd /dynamocs; $first --time-limit 5s"

printf '$ cmake/release.sh\n'
in_debian "$builder" "/dynamocs/cmake/release.sh /packages"
mv "$builder/packages" "$user/"
rm -rf --one-file-system "$builder"

# Only Debian 12 makes a tarball, for itself and later systems. Test it first: the .deb package also installs libraries,
# which could hide a library that the tarball lacks.
if [[ $suite == bookworm ]]; then
  later=$folder/later
  make_debian trixie "$later"
  cp -a "$user/packages" "$later/"
  for system in "$user" "$later"; do
    in_debian "$system" "apt-get install --yes --no-install-recommends iproute2 iptables libevent-2.1-7
      cd /tmp; tar xf /packages/dynamocs-*.tar.gz
      dynamocs-*/bin/harness run --workload cart --nemesis partition --time-limit 5s"
  done
fi
in_debian "$user" "apt-get install --yes --no-install-recommends /packages/dynamocs_*.deb
  cd /tmp; harness run --workload cart --nemesis partition --time-limit 5s"

# Builds the program of docs/install.md against the packaged library.
mkdir -p "$user/dynamocs/tests/checkers"
cp -r "$tree/docs" "$user/dynamocs/"
cp -r "$tree/tests/install" "$user/dynamocs/tests/"
cp -r "$tree/tests/checkers/histories" "$user/dynamocs/tests/checkers/"
in_debian "$user" "apt-get install --yes --no-install-recommends /packages/libdynamocs-dev_*.deb g++ cmake ninja-build
  /dynamocs/tests/install/install_test.sh ACMakeProjectFindsTheCheckers /dynamocs /tmp"

#!/usr/bin/env bash
# packages_test.sh TREE: makes the packages of a release, and uses them on a fresh Debian in a temporary folder, which has
# neither sources nor build tools. Takes minutes, and 2 GB.
#
# If the test cannot run on this machine, prints what is missing and exits 77.
set -euo pipefail
tree=$(readlink -f "$1") suite=$(. /etc/os-release && echo "${VERSION_CODENAME-}")
# shellcheck source=tests/setup/debian.sh
. "$tree/tests/setup/debian.sh"

folder=$(mktemp -d "${TMPDIR:-/var/tmp}/debian-XXXXXX")
trap 'rm -rf --one-file-system "$folder"' EXIT
user=$folder/user
make_debian "$suite" "$user"
"$tree/cmake/release.sh" "$user/packages"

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

# Builds the program of docs/start/install.md against the packaged library.
mkdir -p "$user/dynamocs/tests/checkers"
cp -r "$tree/docs" "$user/dynamocs/"
cp -r "$tree/tests/install" "$user/dynamocs/tests/"
cp -r "$tree/tests/checkers/histories" "$user/dynamocs/tests/checkers/"
add_micromamba "$user"
cp "$tree/cmake/toolchain.sh" "$user/"
in_debian "$user" "apt-get install --yes --no-install-recommends /packages/libdynamocs-dev_*.deb libc6-dev ninja-build
  /toolchain.sh /usr/local
  /dynamocs/tests/install/install_test.sh ACMakeProjectFindsTheCheckers /dynamocs /tmp"

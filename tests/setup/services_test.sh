#!/usr/bin/env bash
# services_test.sh SUITE TREE: on a fresh Debian with systemd, a server package that is installed through
# cmake/without_services.sh is neither started nor enabled. Plain apt-get does both, which shows that the test can tell.
#
# If the test cannot run on this machine, prints what is missing and exits 77.
set -euo pipefail
suite=$1 tree=$(readlink -f "$2")
# shellcheck source=tests/setup/debian.sh
. "$tree/tests/setup/debian.sh"

folder=$(mktemp -d "${TMPDIR:-/var/tmp}/debian-XXXXXX")
trap 'rm -rf --one-file-system "$folder"' EXIT
fresh=$folder/fresh
make_debian "$suite" "$fresh"
in_debian "$fresh" "apt-get install --yes --no-install-recommends systemd-sysv procps
  apt-get install --yes --no-install-recommends --download-only redis-server"
rm -f "$fresh"/usr/sbin/{policy-rc.d,runlevel}
# Packages start their services only on a system that has booted.
printf '#!/bin/sh\necho N 5\n' >"$fresh/usr/sbin/runlevel" && chmod +x "$fresh/usr/sbin/runlevel"
cp "$tree/cmake/without_services.sh" "$fresh/"

# expect STATE WRAPPER: installs Redis on a copy of the Debian, without a network.
expect() {
  local copy=$folder/copy state
  cp -a "$fresh" "$copy"
  state=$(in_debian "$copy" "unshare --net $2 apt-get install --yes --no-install-recommends redis-server >&2
    echo \$(systemctl is-enabled redis-server), \$(pgrep --count redis-server) running")
  [[ $state == "$1" ]] || { echo "by $2 apt-get, Redis is '$state', not '$1'" && exit 1; }
  [[ ! -e $copy/usr/sbin/policy-rc.d ]] || { echo "$2 left its policy behind" && exit 1; }
  rm -rf --one-file-system "$copy"
}
expect "enabled, 1 running" env
expect "disabled, 0 running" /without_services.sh

#!/usr/bin/env bash
# without_services.sh COMMAND…: runs apt-get so that no package starts or enables a service. Needs root.
#
# Debian's server packages do both by default. The project only needs their programs, and starts those itself.
set -euo pipefail
policy=${DPKG_ROOT:-}/usr/sbin/policy-rc.d
preset=${DPKG_ROOT:-}/run/systemd/system-preset/00-dynamocs.preset
made=("$preset")
trap 'rm -f "${made[@]}"' EXIT

# A package asks this program before it starts a service. If the administrator has one, that decides. Ours refuses only
# under this script, so it is harmless if SIGKILL leaves it behind.
if [[ ! -e $policy ]]; then
  made+=("$policy")
  # shellcheck disable=SC2016
  printf '%s\n' '#!/bin/sh' '[ -z "$DYNAMOCS_NO_SERVICES" ] || exit 101' >"$policy"
  chmod +x "$policy"
fi
# A new service is enabled only if systemd's presets allow it.
mkdir -p "${preset%/*}"
echo 'disable *' >"$preset"

DYNAMOCS_NO_SERVICES=1 DEBIAN_FRONTEND=noninteractive "$@"

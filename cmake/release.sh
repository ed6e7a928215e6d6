#!/usr/bin/env bash
# release.sh FOLDER: builds the programs, and leaves the Debian packages and the tarball in FOLDER (docs/start/install.md).
set -euo pipefail
self=$(readlink -f "${BASH_SOURCE[0]}")
# shellcheck source=cmake/setup.sh
. "${self%/*}/setup.sh"
[[ $# == 1 && $1 != -* ]] || { say "usage: $program FOLDER" && exit 254; }
mkdir -p "$1"
folder=$(readlink -f "$1")

install_packages run deb
build_preset package programs || die "the build failed, see above"
(cd "$root/build/package" && cpack -G DEB -D "CPACK_OUTPUT_FILE_PREFIX=$folder") >&2
read -r _ glibc < <(getconf GNU_LIBC_VERSION)
if dpkg --compare-versions "$glibc" le 2.36; then # Debian 12
  "$root/cmake/tarball.sh" "$root/build/package" "$folder"
else
  say "no tarball: programs built with glibc $glibc do not run on Ubuntu 22.04. Make it on Debian 12"
fi

#!/usr/bin/env bash
# cross_arm64.sh [CMAKE ARGUMENT]…: builds the programs for arm64, in build/arm64/bin, on a Debian for another processor.
#
# Debian's libraries for arm64 are unpacked in build/arm64/sysroot. The machine's own apt and dpkg learn nothing of them.
# clang compiles, with GCC 16's standard library from conda-forge, which is linked statically. It needs micromamba.
set -euo pipefail
self=$(readlink -f "${BASH_SOURCE[0]}")
# shellcheck source=cmake/setup.sh
. "${self%/*}/setup.sh"
build=$root/build/arm64
sysroot=$build/sysroot

# make_sysroot PACKAGE…
make_sysroot() {
  local state=$build/apt file
  local apt=(apt-get --quiet=2 -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o "Dir::State=$state"
    -o "Dir::State::status=$state/status" -o "Dir::Cache=$state")
  rm -rf "$sysroot" "$state"
  mkdir -p "$sysroot/usr/lib" "$state"/{lists,archives}/partial
  ln -s usr/lib usr/include "$sysroot" # ninja takes lib/../include for include
  touch "$state/status"
  "${apt[@]}" update
  "${apt[@]}" install --download-only --no-install-recommends "$@"
  for file in "$state"/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$file" | tar -x --keep-directory-symlink -C "$sysroot"
  done
  # An absolute link would lead to the machine's own files.
  find "$sysroot" -lname '/*' | while read -r file; do ln -sfnr "$sysroot$(readlink "$file")" "$file"; done
  rm -r "$state"
  echo "$*" >"$sysroot/packages"
}

install_packages run lab ci
install_toolchain
mapfile -t libraries < <(awk '$1 == "run" && $2 ~ /^lib|-dev$/ {print $2}' "$root/cmake/debian-packages.txt")
grep -qsxF "${libraries[*]}" "$sysroot/packages" || make_sysroot "${libraries[@]}"
[[ -d $build/gcc ]] || micromamba create --yes --quiet --channel conda-forge --prefix "$build/gcc" \
  lib{gcc,stdcxx}-devel_linux-aarch64=16
gcc=("$build"/gcc/lib/gcc/aarch64-*/16*)

export PKG_CONFIG_SYSROOT_DIR=$sysroot PKG_CONFIG_LIBDIR=$sysroot/usr/lib/aarch64-linux-gnu/pkgconfig:$sysroot/usr/share/pkgconfig
cd "$root"
cmake --preset release -B "$build" -D DYNAMOCS_TESTS=OFF -D CMAKE_SYSTEM_NAME=Linux -D CMAKE_SYSTEM_PROCESSOR=aarch64 \
  -D "CMAKE_SYSROOT=$sysroot" -D CMAKE_CXX_COMPILER=clang++-22 -D CMAKE_CXX_COMPILER_TARGET=aarch64-linux-gnu \
  -D "CMAKE_CXX_FLAGS=--gcc-install-dir=${gcc[0]}" -D "CMAKE_EXE_LINKER_FLAGS=-fuse-ld=lld -static-libstdc++ -static-libgcc" \
  -DCMAKE_FIND_ROOT_PATH_MODE_{LIBRARY,INCLUDE,PACKAGE}=ONLY \
  -D CMAKE_FIND_ROOT_PATH_MODE_PROGRAM=NEVER "$@"
remove_stale_precompiled
one_job_per_processor
cmake --build "$build" --target programs -- -k 0

#!/usr/bin/env bash
# toolchain.sh FOLDER: installs GCC 16, CMake 4.4 and Node.js 26 from conda-forge, for a Debian whose own are older. Put
# FOLDER/bin on the PATH. This GCC uses the system's headers and libraries, not those of conda-forge.
set -euo pipefail
[[ $# == 1 && $1 != -* ]] || { echo "usage: ${0##*/} FOLDER" >&2 && exit 254; }
conda=$(type -P micromamba || type -P mamba || type -P conda) ||
  { echo "${0##*/}: install micromamba, mamba or conda first" >&2 && exit 254; }
mkdir -p "$1/bin"
top=$(readlink -f "$1") machine=$(uname -m)
gcc=$top/lib/dynamocs-gcc tools=$top/lib/dynamocs-tools

create() { "$conda" create --yes --quiet --override-channels --channel conda-forge --prefix "$@"; }
# Programs find libstdc++ in the compiler's folder, so the libraries of the other tools stay out of it.
create "$gcc" "gxx_impl_linux-${machine/x86_/}=16"
create "$tools" cmake=4.4 nodejs=26
rm -r "${gcc:?}/$machine-conda-linux-gnu/sysroot"

for name in gcc g++ cc c++; do
  cat >"$top/bin/$name" <<WRAPPER
#!/bin/sh
exec "$gcc/bin/$machine-conda-linux-gnu-$name" --sysroot=/ -idirafter /usr/include/$machine-linux-gnu \\
  -B/usr/lib/$machine-linux-gnu -specs="$gcc/rpath.specs" "\$@"
WRAPPER
  chmod +x "$top/bin/$name"
done
printf '*link:\n+ %%{!static:%%{!static-pie:-rpath %s}}\n' "$gcc/lib" >"$gcc/rpath.specs"
ln -sf "$tools"/bin/{cmake,cpack,ctest,node,npm,npx} "$top/bin/"

#!/usr/bin/env bash
# tarball.sh BUILD FOLDER: packs the programs of BUILD with their libraries, for Ubuntu 22.04, Debian 12 and later.
set -euo pipefail
build=$1 folder=$2
limit=GLIBC_2.35 # that of Ubuntu 22.04
# These come from the user's system, or are installed with the programs, as libstdc++ is.
# Debian's libevent and libarchive are among them because they need a newer glibc.
from_system='^(libc|libm|libpthread|libdl|librt|libgcc_s|libstdc\+\+|libarchive|libevent[-_a-z0-9.]*)\.so'

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
name=dynamocs-$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$build/CMakeCache.txt")-linux-$(uname -m)
top=$work/$name libraries=$work/$name/lib/dynamocs
cmake --install "$build" --prefix "$top" --component programs --strip >/dev/null
mkdir -p "$libraries" "$top/share/doc/dynamocs/licences"
strip "$libraries/libstdc++.so.6"
cp /usr/share/doc/libstdc++6/copyright "$top/share/doc/dynamocs/licences/libstdc++6" # the same for every version

while read -r -d '' program; do
  ldd "$program" >"$work/needed" 2>/dev/null || continue # it is linked statically, or a script
  # A library that comes from the system brings its own dependencies.
  of_archive=$(awk '$1 ~ /^libarchive/ { print $3 }' "$work/needed" | xargs --no-run-if-empty ldd)
  while read -r library _ path _; do
    [[ $path == /* && ! -e $libraries/$library && ! $library =~ $from_system && $of_archive != *"$library"* ]] || continue
    cp --dereference "$path" "$libraries/$library"
    package=$(dpkg-query --search "*/$library" | head -1 | cut -d: -f1)
    cp "/usr/share/doc/$package/copyright" "$top/share/doc/dynamocs/licences/$package"
  done <"$work/needed"
  patchelf --force-rpath --set-rpath "\$ORIGIN/$(realpath --relative-to="${program%/*}" "$libraries")" "$program"
done < <(find "$top" -type f -executable -not -path '*/share/*' -print0)

needed=$(find "$top/bin" "$top/lib" -type f -exec objdump -p {} + 2>/dev/null | grep -oE 'GLIBC_[0-9.]+' | sort -V | tail -1)
if ! printf '%s\n' "$needed" "$limit" | sort -CV; then
  echo "${0##*/}: the programs need $needed, and Ubuntu 22.04 has $limit: build them on Debian 12" >&2
  exit 1
fi
tar -C "$work" --owner=0 --group=0 -czf "$folder/$name.tar.gz" "$name"
echo "$folder/$name.tar.gz"

#!/usr/bin/env bash
# version_test.sh TREE: other sources give another version, and results and searches carry it.
set -euxo pipefail
tree=$1 harness=$1/build/release/bin/harness
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

read -r _ built < <("$harness" version)
"$harness" run --sim --time-limit 2s --seed 1
"$harness" check store/latest --json >check.json
"$harness" fuzz --workload counter --nemesis none --runs 2 --json >fuzz.json
for file in store/latest/results.json store/latest-fuzz/search.json check.json fuzz.json; do
  grep -F "\"$built\"" "$file"
done

[[ $(type -P git) ]] || exit 77
version() { cmake -D version=1.2.3 -D "file=$work/version.cc" -P cmake/version.cmake && cut -d'"' -f2 "$work/version.cc"; }
mkdir -p archive clone/{cmake,node} && cd clone
cp "$tree/.gitattributes" . && cp "$tree/cmake/version.cmake" cmake && touch node/ring.cc
grep -q Format: cmake/version.cmake || exit 77 # the tree is an archive itself
[[ $(version) == 1.2.3+unknown ]]
git init --quiet && git add . && git -c user.name=test -c user.email=test@localhost commit --quiet --message first
clean=1.2.3+$(git rev-parse --short=8 HEAD)
touch -d yesterday node/ring.cc
[[ $(version) == "$clean" ]]
git archive HEAD | tar -x -C ../archive
[[ $(cd ../archive && version) == "$clean" ]]
one=$(echo one >node/ring.cc && version) two=$(echo two >node/ring.cc && version)
[[ $one == "$clean".changed-* && $one != "$two" ]]

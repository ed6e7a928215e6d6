#!/usr/bin/env bash
# builds_test.sh NAME: builds the tree in another way than build/release, and tests what only that build can show.
set -euo pipefail
self=$(readlink -f "${BASH_SOURCE[0]}")
# shellcheck source=cmake/setup.sh
. "${self%/*/*/*}/cmake/setup.sh"
cd "$root"

needs() { [[ $(type -P "$1") ]] || { echo "not tried: there is no $1 (.ci/run installs it)" && exit 77; }; }
makes_the_same_runs() { tests/harness/simulation/world/same_trace.sh "$release/bin/harness" "build/$1/bin/harness"; }

case ${1:-} in
  Sanitizers)
    needs clang++-22
    build_preset sanitized programs node_test checkers_test transactions_test end_of_run_test nemesis_test workloads_test \
      base_test harness_test systems_test vtime_test
    ctest --preset sanitized --parallel 3
    makes_the_same_runs sanitized
    ;;
  Threads) # the live node alone: whole clusters are for `bin/test --threads`
    needs clang++-22
    build_preset tsan dynamo-node node_runtime_test
    ctest --preset tsan --parallel 3
    ;;
  Fuzzers) # the same inputs every time; `tests/fuzz/run.sh 3600` tries its luck
    needs clang++-22
    FUZZ_SEED=1 tests/fuzz/run.sh 20
    ;;
  Clang)
    needs clang++-22
    build_preset clang programs
    makes_the_same_runs clang
    ;;
  Conda) # as an ordinary CMake project, with the newest libraries of conda-forge, and glibc 2.34
    needs micromamba
    tools=$root/build/newest-tools
    rm -rf "$tools" build/newest
    micromamba env create --yes --quiet --prefix "$tools" --file cmake/environment.yml
    export PATH=$tools/bin:$PATH CMAKE_PREFIX_PATH=$tools CXX=g++
    cmake -B build/newest -G Ninja -D DYNAMOCS_TESTS=OFF -D CMAKE_CXX_FLAGS_RELWITHDEBINFO=-O0
    cmake --build build/newest --parallel "$(nproc)"
    makes_the_same_runs newest
    ;;
  *) say "usage: $program Sanitizers|Threads|Fuzzers|Clang|Conda" && exit 254 ;;
esac

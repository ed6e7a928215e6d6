#!/usr/bin/env bash
# Tests the set-up steps of bin/harness and bin/test on a fake machine. Its copy of the repository has little more than
# those scripts. On its PATH, dpkg-query, apt-get, sudo, id, g++, node, cmake and ctest are fakes that log their calls.
#
#   setup_test.sh --list   prints the names of the tests
#   setup_test.sh NAME     runs one; exits 0 if it passes
set -euo pipefail
source_root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")

# ---- The fake machine

make_machine() {
  machine=$(mktemp -d)
  trap 'chmod -R u+w "$machine"; rm -rf "$machine"' EXIT
  chmod 755 "$machine"
  tree=$machine/tree calls=$machine/calls fakes=$machine/fakes
  mkdir -p "$tree"/{node,checkers,workloads,nemesis,harness,lab/program,tests/bench,cmake} "$fakes" "$machine/home" "$machine/usr/sbin"
  cp -r "$source_root/bin" "$tree/"
  cp "$source_root"/cmake/{setup.sh,toolchain.sh,without_services.sh,progress.py,debian-packages.txt} "$tree/cmake/"
  touch "$tree"/{CMakeLists.txt,CMakePresets.json} "$tree/node/ring.cc" "$calls"
  touch "$machine/missing" # packages that are not installed, one per line
  export machine calls HOME=$machine/home PATH=$fakes:$PATH FAKE_UID=0 FAKE_SUDO=allowed DPKG_ROOT=$machine

  fake dpkg-query <<'FAKE'
for package in "${@:3}"; do
  grep -qx "$package" "$machine/missing" || echo "$package installed"
done
FAKE
  fake apt-get <<'FAKE'
case $1 in
  update) touch "$machine/package-lists" ;;
  install)
    [[ ! -e $machine/package-lists-needed || -e $machine/package-lists ]] || exit 100
    [[ $2 == --simulate ]] || : >"$machine/missing"
    echo "apt-get talks"
    ;;
esac
FAKE
  fake sudo <<'FAKE'
[[ $FAKE_SUDO == allowed ]] || exit 1
[[ $1 != -n ]] || shift
exec "$@"
FAKE
  fake id <<'FAKE'
[[ $1 == -u ]] && echo "$FAKE_UID" || echo somebody
FAKE
  fake g++ <<'FAKE'
echo "${FAKE_GCC:-16}"
FAKE
  fake node <<'FAKE'
echo "${FAKE_NODE:-v26.0.0}"
FAKE
  fake cmake <<'FAKE'
[[ $1 != --version ]] || exec echo "cmake version ${FAKE_CMAKE:-4.4.0}"
echo "cmake talks"
case $1 in
  --preset) touch build/release/build.ninja ;;
  --build)
    while [[ -e $machine/hold-builds ]]; do sleep 0.01; done
    [[ ! -e $machine/build-fails ]] || exit 1
    mkdir -p "$2/bin"
    for target in harness dynamo-node; do
      printf '#!/bin/sh\necho program "$@"\nexit 7\n' >"$2/bin/$target"
      chmod +x "$2/bin/$target"
    done
    ;;
esac
FAKE
  fake ctest <<'FAKE'
FAKE
}

# fake NAME <<BODY: creates a program that logs its call and then runs BODY.
fake() {
  { echo '#!/usr/bin/env bash' && echo "echo \"$1 \$*\" >>\"\$calls\"" && cat; } >"$fakes/$1"
  chmod +x "$fakes/$1"
}

# run COMMAND…: runs the command, and stores its exit code in $status, its output in $out and its errors in $err.
run() {
  status=0
  "$@" >"$machine/out" 2>"$machine/err" </dev/null || status=$?
  out=$(<"$machine/out") err=$(<"$machine/err")
}

build_once() {
  run "$tree/bin/harness"
  expect_status 7
  : >"$calls"
}

# Makes a source file newer than the build, even on a file system with coarse timestamps.
edit() { touch -d '+2 seconds' "$tree/$1"; }

fail() {
  printf 'FAILED: %s\n' "$*"
  printf -- '---- calls\n%s\n---- stdout\n%s\n---- stderr\n%s\n' "$(<"$calls")" "${out:-}" "${err:-}"
  exit 1
}
expect_status() { [[ $status == "$1" ]] || fail "status $status, expected $1"; }
expect_out() { [[ $out == "$1" ]] || fail "stdout is not: $1"; }
expect_err() { [[ $err == *"$1"* ]] || fail "stderr does not say: $1"; }
expect_call() { grep -qxF -- "$1" "$calls" || fail "not called: $1"; }
expect_no_call() { ! grep -q "^$1" "$calls" || fail "called: $1"; }

# ---- The tests

TheFirstCallConfiguresBuildsAndRunsTheProgram() {
  run "$tree/bin/harness" run --workload cart
  expect_call "cmake --preset release -D DYNAMOCS_TESTS=OFF"
  expect_call "cmake --build $tree/build/release --target harness dynamo-node"
  expect_out "program run --workload cart"
}

AnEditedSourceLeavesItsBatchUntilManyChangeAtOnce() {
  local list=$tree/build/release/edited.txt number
  build_once
  touch "$list" "$tree/build/release/.ninja_log"
  edit node/ring.cc
  build_once
  [[ $(<"$list") == node/ring.cc ]] || fail "the list has: $(<"$list")"
  touch -d '-1 hour' "$list"
  build_once
  [[ $list -ot $tree/CMakeLists.txt ]] || fail "a second edit rewrote the list, so CMake would run again"
  for number in {1..9}; do edit "node/$number.cc"; done
  build_once
  [[ ! -s $list ]] || fail "the list still has: $(<"$list")"
}

TheLabIsBuiltWhenItIsFirstUsed() {
  build_once
  run "$tree/bin/harness" fuzz
  expect_no_call "cmake"
  run "$tree/bin/harness" help lab
  expect_call "cmake --build $tree/build/release --target programs dynamo-node"
}

TheSearchOfCrdtsIsBuiltWhenItIsFirstUsed() {
  build_once
  run "$tree/bin/harness" fuzz reconcile --kind cart
  expect_call "cmake --build $tree/build/release --target harness-reconcile dynamo-node"
  : >"$calls"
  run "$tree/bin/harness" fuzz reconcile
  expect_no_call "cmake"
}

ANewCommitIsBuiltAgain() {
  build_once
  mkdir -p "$tree/.git/logs"
  edit .git/logs/HEAD
  run "$tree/bin/harness"
  expect_call "cmake --build $tree/build/release --target harness dynamo-node"
}

TheAgentIsBuiltForTheFirstRunOnOtherMachines() {
  build_once
  run "$tree/bin/harness" run --hosts=hosts.txt
  expect_call "cmake --build $tree/build/release --target programs dynamo-node"
  : >"$calls"
  run "$tree/bin/harness" run --hosts hosts.txt
  expect_no_call "cmake"
}

WhatOnlyTheLabNeedsIsInstalledWithTheLab() {
  echo unzip >"$machine/missing"
  run "$tree/bin/harness" run
  expect_no_call "apt-get"
  run "$tree/bin/harness" lab
  expect_err "missing Debian packages: unzip"
}

AnOlderCompilerOrCMakeIsReplacedFromConda() {
  local version
  fake micromamba <<<'exit 1'
  for version in FAKE_GCC=15 FAKE_GCC=9.5.0 FAKE_CMAKE=3.31.6 FAKE_CMAKE=4.3.9; do
    : >"$calls"
    run env "$version" "$tree/bin/harness"
    expect_status 255
    expect_err "install GCC 16 and CMake 4.4, or micromamba"
    grep -q "^micromamba create .*$tree/build/toolchain.* gxx_impl_linux-.*=16" "$calls" || fail "no compiler was fetched"
    expect_no_call "cmake --build"
  done
  : >"$calls"
  run env FAKE_GCC=17 FAKE_CMAKE=4.10.1 "$tree/bin/harness"
  expect_out "program"
  expect_no_call "micromamba"
}

OnlyTheTestsNeedNodeJs() {
  fake micromamba <<<'exit 1'
  run env FAKE_NODE=v20.20.2 "$tree/bin/harness"
  expect_out "program"
  run env FAKE_NODE=v20.20.2 "$tree/bin/test"
  expect_status 255
  expect_err "install GCC 16, CMake 4.4 and Node.js 26, or micromamba"
}

AToolchainThatWasFetchedForAPresetStaysOnThePath() {
  fake ctest <<'FAKE'
echo "ran $0" >>"$calls"
FAKE
  fake toolchain.sh <<'FAKE'
mkdir -p "$1/bin" && cp "$machine"/fakes/{cmake,ctest} "$1/bin/"
FAKE
  mv "$fakes/toolchain.sh" "$tree/cmake/"
  mkdir -p "$tree/build/release"
  run env FAKE_GCC=12 "$tree/bin/test" --threads -V
  expect_call "ran $tree/build/toolchain/bin/ctest"
}

AfterAnEditAnOlderLabIsNotRun() {
  run "$tree/bin/harness" lab
  edit node/ring.cc
  run "$tree/bin/harness" run
  : >"$calls"
  run "$tree/bin/harness" lab
  expect_call "cmake --build $tree/build/release --target programs dynamo-node"
}

TheProgramGetsItsArgumentsAndGivesItsStatus() {
  build_once
  run "$tree/bin/harness" 'two words' '' '*'
  expect_out "program two words  *"
  expect_status 7
}

OnceBuiltNothingIsCalledButTheProgram() {
  build_once
  run "$tree/bin/harness" list
  expect_out "program list"
  [[ ! -s $calls && -z $err ]] || fail "something else was done"
}

ItWorksFromAnyDirectoryAndThroughASymlink() {
  mkdir -p "$machine/elsewhere/bin"
  ln -s "$tree/bin/harness" "$machine/elsewhere/bin/dynamocs"
  cd "$machine/elsewhere"
  run bin/dynamocs list
  expect_out "program list"
  [[ ! -e build ]] || fail "it built in the caller's directory"
}

OnlyTheProgramWritesOnStandardOutput() {
  echo ninja-build >"$machine/missing"
  run "$tree/bin/harness" --json
  expect_out "program --json"
  expect_err "cmake talks"
}

AnEditedSourceIsBuiltAgain() {
  build_once
  edit node/ring.cc
  run "$tree/bin/harness"
  expect_call "cmake --build $tree/build/release --target harness dynamo-node"
}

ASourceThatIsDeletedOrNewIsBuiltAgain() {
  build_once
  rm "$tree/node/ring.cc"
  edit node
  run "$tree/bin/harness"
  expect_call "cmake --build $tree/build/release --target harness dynamo-node"
}

WhatChangesDuringABuildIsBuiltByTheNextCall() {
  touch "$machine/hold-builds"
  "$tree/bin/harness" >"$machine/out" 2>&1 &
  until grep -q "^cmake --build" "$calls"; do sleep 0.01; done
  until [[ $tree/node/ring.cc -nt $tree/build/release/.harness-built.new ]]; do touch "$tree/node/ring.cc"; done
  rm "$machine/hold-builds"
  wait $! || true
  : >"$calls"
  run "$tree/bin/harness"
  expect_call "cmake --build $tree/build/release --target harness dynamo-node"
}

ChangedPresetsAreConfiguredAgain() {
  build_once
  edit CMakePresets.json
  run "$tree/bin/harness"
  expect_call "cmake --preset release -D DYNAMOCS_TESTS=OFF"
}

HeadersArePrecompiledAgainAfterAPackageReplacedOne() {
  local folder=$tree/build/release/CMakeFiles name
  fake ninja <<'FAKE'
printf '%s: #deps 1\n    %s\n\n' "$3" "$machine/usr/${3##*/}.h"
FAKE
  build_once
  mkdir -p "$folder/precompiled.dir"
  for name in kept replaced; do touch "$machine/usr/$name.gch.h" "$folder/precompiled.dir/$name.gch"; done
  until [[ $(find "$machine/usr/replaced.gch.h" -cnewer "$folder/precompiled.dir/replaced.gch") ]]; do
    touch -d 2020-01-01 "$machine/usr/replaced.gch.h"
  done
  edit node/ring.cc
  run "$tree/bin/harness"
  expect_status 7
  [[ $(ls "$folder/precompiled.dir") == kept.gch ]] || fail "these are left: $(ls "$folder/precompiled.dir")"
}

AMovedTreeIsConfiguredAfresh() {
  build_once
  echo "CMAKE_HOME_DIRECTORY:INTERNAL=/where/it/was" >"$tree/build/release/CMakeCache.txt"
  edit node/ring.cc
  run "$tree/bin/harness"
  expect_call "cmake --preset release -D DYNAMOCS_TESTS=OFF --fresh"
}

AFailedBuildRunsNothingAndIsTriedAgain() {
  build_once
  edit node/ring.cc
  touch "$machine/build-fails"
  for _ in first second; do
    : >"$calls"
    run "$tree/bin/harness"
    expect_status 255
    expect_out ""
    expect_err "bin/harness: the build failed, see above"
    expect_call "cmake --build $tree/build/release --target harness dynamo-node"
  done
}

OfTwoCallsAtOnceOneBuildsAndBothRun() {
  touch "$machine/hold-builds"
  "$tree/bin/harness" one >"$machine/one" 2>&1 &
  until grep -q "^cmake --build" "$calls"; do sleep 0.01; done
  "$tree/bin/harness" two >"$machine/two" 2>&1 &
  until grep -q "^bin/harness: waiting for another build" "$machine/two"; do sleep 0.01; done
  rm "$machine/hold-builds"
  wait || true
  grep -qx "program one" "$machine/one" || fail "one did not run"
  grep -qx "program two" "$machine/two" || fail "two did not run"
  [[ $(grep -c "^cmake --build" "$calls") == 1 ]] || fail "not exactly one build"
}

ADaemonStartedByAPackageDoesNotHoldTheLock() {
  echo redis-server >"$machine/missing"
  fake apt-get <<'FAKE'
: >"$machine/missing"
sleep 30 >/dev/null 2>&1 &
echo $! >"$machine/daemon"
FAKE
  run "$tree/bin/harness"
  local daemon free=yes
  daemon=$(<"$machine/daemon")
  flock --nonblock "$tree/build/release/.lock" true || free=no
  kill "$daemon"
  [[ $free == yes ]] || fail "the lock is still held"
}

MissingPackagesAreNamedAndInstalledByRoot() {
  printf '%s\n' libevent-dev iptables >"$machine/missing"
  run "$tree/bin/harness"
  expect_err "bin/harness: missing Debian packages: libevent-dev iptables"
  expect_call "apt-get install --yes --no-install-recommends -o DPkg::Lock::Timeout=300 libevent-dev iptables"
  expect_no_call "sudo"
  expect_no_call "apt-get update"
}

NoServiceIsStartedOrEnabledAndNothingIsLeftBehind() {
  echo redis-server >"$machine/missing"
  fake apt-get <<'FAKE'
[[ $2 != --simulate ]] || exit 0
"$machine/usr/sbin/policy-rc.d" redis-server start || echo "not started: $?" >>"$calls"
env -u DYNAMOCS_NO_SERVICES "$machine/usr/sbin/policy-rc.d" cron start && echo "others may start" >>"$calls"
cat "$machine"/run/systemd/system-preset/*.preset >>"$calls"
FAKE
  run "$tree/bin/harness"
  expect_call "not started: 101"
  expect_call "others may start"
  expect_call "disable *"
  [[ -z $(find "$machine/usr" "$machine/run" -type f) ]] || fail "a policy or a preset is left"
}

TheAdministratorsPolicyForServicesIsKept() {
  echo redis-server >"$machine/missing"
  echo mine >"$machine/usr/sbin/policy-rc.d"
  run "$tree/bin/harness"
  [[ $(<"$machine/usr/sbin/policy-rc.d") == mine ]] || fail "the policy was changed"
}

WhatOnlyTestsNeedIsInstalledAndConfiguredForThem() {
  echo libgtest-dev >"$machine/missing"
  run "$tree/bin/harness"
  expect_no_call "apt-get"
  run "$tree/bin/test"
  expect_err "missing Debian packages: libgtest-dev"
  expect_call "cmake --preset release -D DYNAMOCS_TESTS=ON"
}

PackageListsAreFetchedOnlyWhereTheyAreNeeded() {
  echo iptables >"$machine/missing"
  touch "$machine/package-lists-needed"
  run "$tree/bin/harness"
  expect_call "apt-get update"
  expect_out "program"
}

AnOrdinaryUserInstallsWithSudo() {
  echo iptables >"$machine/missing"
  FAKE_UID=1000 run "$tree/bin/harness"
  expect_call "sudo $tree/cmake/without_services.sh apt-get install --yes --no-install-recommends -o DPkg::Lock::Timeout=300 iptables"
  expect_out "program"
}

WithoutRootAndSudoTheCommandIsTold() {
  printf '%s\n' iptables ninja-build >"$machine/missing"
  FAKE_UID=1000 FAKE_SUDO=denied PATH=$fakes:/usr/bin:/bin run "$tree/bin/harness"
  expect_status 255
  expect_out ""
  expect_err "run this as root, then try again: apt-get install ninja-build iptables"
  expect_no_call "apt-get"
}

WhatAptPrintsIsShownOnlyIfItFails() {
  echo iptables >"$machine/missing"
  [[ $("$tree/bin/harness" 2>&1) != *"apt-get talks"* ]] || fail "the output of apt-get was shown"
  echo unzip >"$machine/missing"
  fake apt-get <<<'echo "apt-get talks" && exit 100'
  run "$tree/bin/harness" lab
  expect_status 255
  expect_err "apt-get talks"
}

WithoutRootTheLibrariesComeFromCondaOnce() {
  echo ninja-build >"$machine/missing"
  fake micromamba <<'FAKE'
mkdir -p "$6/bin"
FAKE
  fake unshare <<<'exit 1'
  FAKE_UID=1000 FAKE_SUDO=denied run env HOSTTYPE=x86_64 "$tree/bin/harness"
  expect_call "micromamba env create --yes --quiet --prefix $tree/build/environment --file $tree/cmake/environment.yml"
  expect_err "partitions between real nodes need user namespaces"
  expect_out "program"
  : >"$calls"
  FAKE_UID=1000 FAKE_SUDO=denied run "$tree/bin/harness" lab
  expect_out "program lab"
  expect_no_call "micromamba"
}

AMacIsSentToDocker() {
  run env OSTYPE=darwin24 "$tree/bin/harness"
  expect_status 255
  expect_err "docker compose run"
}

AnOrdinaryUserNeedsNoSudoWhereNothingIsMissing() {
  FAKE_UID=1000 FAKE_SUDO=denied run "$tree/bin/harness"
  expect_out "program"
  expect_no_call "sudo"
  expect_no_call "apt-get"
}

# Runs a command as a user who cannot write to the repository. The superuser can write everywhere, so if the test runs
# as root, the command runs as the user "nobody".
as_reader() {
  chmod -R a-w,a+rX "$tree"
  if [[ $EUID == 0 ]]; then setpriv --reuid=65534 --regid=65534 --clear-groups "$@"; else "$@"; fi
}

AReaderRunsWhatIsBuilt() {
  build_once
  run as_reader "$tree/bin/harness" list
  expect_out "program list"
}

AReaderIsToldThatTheBuildIsOlderThanTheSources() {
  build_once
  edit node/ring.cc
  chmod a+w "$calls"
  run as_reader "$tree/bin/harness" list
  expect_out "program list"
  expect_err "built from older sources"
}

AReaderCannotBuild() {
  chmod a+w "$calls"
  run as_reader "$tree/bin/harness" list
  expect_status 255
  expect_err "cannot build"
}

TestBuildsEverythingAndLeavesOutTheSlowAndLongTests() {
  run "$tree/bin/test" -R Cart
  expect_call "cmake --build $tree/build/release --target all"
  grep -q "^ctest .*--test-dir $tree/build/release .*--label-exclude ^(slow|long)\$ -R Cart\$" "$calls" || fail "ctest call"
}

TestSlowLeavesOutOnlyTheLongTests() {
  run "$tree/bin/test" --slow
  grep -q "^ctest .*--label-exclude ^long\$\$" "$calls" || fail "ctest call"
}

TheReleaseCheckRunsEachPartOfItsHelpAndThenAllOtherLongTests() {
  local part
  run "$tree/bin/test" --long
  expect_status 0
  for part in $("$tree/bin/test" --help | awk '/^                [a-z]/ && $1 != "soak" {print $1}'); do
    grep -qF -- "--label-regex ^$part\$ " "$calls" || fail "no part $part"
    grep -q -- "--label-regex ^long\$ --label-exclude .*$part" "$calls" || fail "$part runs twice"
  done
  [[ $part == packages ]] || fail "the help lists other parts"
  run "$tree/bin/test" --long databses
  expect_status 254
}

AFailedPartFailsTheReleaseCheckAndTheOthersStillRun() {
  fake ctest <<<'[[ $* != *hosts* ]]'
  run "$tree/bin/test" --long hosts lab
  expect_status 1
  [[ $out == *"hosts       FAILED"*"lab         passed"* ]] || fail "summary"
}

ANameIsPlainTextAndMayBeOfAnyTier() {
  run "$tree/bin/test" 'a.py::b[c++]'
  grep -qF -- '--tests-regex a[.]py[:][:]b[[]c[+][+][]]' "$calls" || fail "ctest call"
  ! grep -q "label-exclude" "$calls" || fail "left something out"
}

ArgumentsAfterLongChooseAmongAllTests() {
  run "$tree/bin/test" --long -R Cart
  grep -q "^ctest" "$calls" || fail "no ctest call"
  ! grep -q "label-exclude" "$calls" || fail "left something out"
}

WhatOnlyLongTestsNeedIsInstalledForThemIfRootRunsThem() {
  echo debootstrap >"$machine/missing"
  run "$tree/bin/test"
  FAKE_UID=1000 run "$tree/bin/test" --long
  expect_no_call "apt-get"
  run "$tree/bin/test" --long
  expect_err "missing Debian packages: debootstrap"
}

OnlyThePartDockerInstallsAVirtualMachine() {
  echo qemu-system-x86 >"$machine/missing"
  run "$tree/bin/test" --long hosts
  expect_no_call "apt-get"
  run "$tree/bin/test" --long docker
  expect_err "missing Debian packages: qemu-system-x86"
}

TestTeaches() {
  run "$tree/bin/test" --help
  expect_status 0
  [[ $out == "Usage: bin/test "* && ! -s $calls ]] || fail "no help, or more than help"
}

AfterATestTheProgramsAreUpToDate() {
  run "$tree/bin/test"
  : >"$calls"
  run "$tree/bin/harness"
  expect_no_call "cmake"
}

# ---- Running the tests

mapfile -t tests < <(declare -F | awk '$3 ~ /^[A-Z]/ {print $3}')
case ${1:-} in
  --list) printf '%s\n' "${tests[@]}" ;;
  *)
    [[ " ${tests[*]} " == *" ${1:-} "* ]] || { echo "no such test: ${1:-}" && exit 1; }
    make_machine
    "$1"
    ;;
esac

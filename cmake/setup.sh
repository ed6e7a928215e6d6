# shellcheck shell=bash
# Set-up shared by bin/harness, bin/test and .ci/run: installs the Debian packages, then makes the release build. Source
# this file with `self` set to the path of the calling script. It prints only to standard error, so that a program's
# --json output stays clean.

root=${BASH_SOURCE[0]%/cmake/setup.sh}
program=${self:?must be set} # the name used in messages, such as bin/harness
program=${program#"$root"/}
release=$root/build/release environment=$root/build/environment toolchain=$root/build/toolchain
sources=(node checkers workloads nemesis harness lab/program tests/bench)

# iptables and ip are in /usr/sbin, which an ordinary user's PATH lacks on Debian.
export PATH=$PATH:/usr/sbin:/sbin
export NINJA_STATUS='[%f/%t, %es] '

say() { printf '%s: %s\n' "$program" "$*" >&2; }

# Exit code 255 means that the harness itself failed, and says nothing about the store.
die() {
  say "$@"
  exit 255
}

# Runs a command, and shows its output only if it fails.
quietly() {
  local log status=0
  log=$(mktemp)
  "$@" >"$log" 2>&1 || { status=$? && cat "$log" >&2; }
  rm -f "$log"
  return "$status"
}

[[ $OSTYPE == linux* ]] || die "this needs Linux. With Docker: docker compose run --rm dynamocs (see docs/start/platforms.md)"

# The time of a target's stamp is the start of its last successful build.
stamp_of() { printf '%s/.%s-built' "$release" "$1"; }

# up_to_date TARGET: true if it and the node are at least as new as all their sources. This runs at every start, so it
# is only one `find`. That also looks at directories, whose times show that files were added or removed.
up_to_date() {
  local newer stamp
  stamp=$(stamp_of "$1")
  [[ -x $release/bin/harness && -x $release/bin/dynamo-node && -e $stamp ]] || return 1
  [[ ! $root/.git/logs/HEAD -nt $stamp ]] || return 1 # the programs know their commit
  newer=$(cd "$root" && find "${sources[@]}" cmake CMakeLists.txt CMakePresets.json -newer "$stamp" -print -quit) &&
    [[ -z $newer ]]
}

# Names of the packages of the given stages (run, ci) that are not installed.
missing_packages() {
  local stage package status wanted=()
  local -A installed=()
  while read -r stage package _; do
    [[ " $* " == *" $stage "* ]] && wanted+=("$package")
  done <"$root/cmake/debian-packages.txt"
  while read -r package status; do
    [[ $status == installed ]] && installed[$package]=yes
  done < <(dpkg-query --show --showformat '${Package} ${db:Status-Status}\n' "${wanted[@]}" 2>/dev/null)
  for package in "${wanted[@]}"; do
    [[ ${installed[$package]:-} ]] || printf '%s\n' "$package"
  done
}

has_environment() { [[ -e $environment/.created ]]; }

enter_environment() {
  [[ ! -e $toolchain/bin/cmake ]] || export PATH=$toolchain/bin:$PATH
  has_environment || return 0
  export PATH=$environment/bin:$PATH CMAKE_PREFIX_PATH=$environment
}
enter_environment

# Gets the compiler and the libraries from conda-forge. Fails if the given stages need more, or no conda is installed.
create_environment() {
  local conda create=(env create --yes --quiet --prefix "$environment" --file "$root/cmake/environment.yml")
  [[ " $* " != *" test "* && $HOSTTYPE == x86_64 ]] || return
  if ! conda=$(type -P micromamba || type -P mamba || type -P conda); then
    say "without root, install micromamba, mamba or conda, and try again. This script then runs: conda ${create[*]}"
    return 1
  fi
  say "installing a compiler and the libraries from conda-forge (2 GB) into $environment"
  rm -rf "$environment" "$release/CMakeCache.txt" "$release/build.ninja" # of an earlier attempt, or another compiler
  quietly "$conda" "${create[@]}" || die "this failed: $conda ${create[*]}"
  touch "$environment/.created"
  enter_environment
}

# Installs the missing packages of the given stages. If none is missing, needs neither a network nor root.
install_packages() {
  local missing install as_root=()
  ! has_environment || [[ " $* " == *" test "* ]] || return 0
  if [[ -z $(type -P dpkg-query) ]]; then
    [[ -e $release/build.ninja ]] || create_environment "$@" ||
      say "this is not a Debian system; cmake will tell if something of cmake/debian-packages.txt is missing"
    return
  fi
  mapfile -t missing < <(missing_packages "$@")
  ((${#missing[@]})) || return 0
  # A fresh machine may be updating itself at this moment: wait for its lock.
  install=(apt-get install --yes --no-install-recommends -o DPkg::Lock::Timeout=300 "${missing[@]}")

  say "missing Debian packages: ${missing[*]}"
  if [[ $(id -u) != 0 ]]; then
    # Without a terminal sudo could not ask for a password.
    if [[ -z $(type -P sudo) ]] || ! { [[ -t 0 ]] || sudo -n true 2>/dev/null; }; then
      ! create_environment "$@" || return 0
      die "neither root nor able to use sudo; run this as root, then try again: apt-get install ${missing[*]}"
    fi
    as_root=(sudo)
  fi
  as_root+=("$root/cmake/without_services.sh")
  say "installing them now, without starting or enabling any service: ${install[*]}"
  # Refreshes the package lists only if they are absent (a new machine) or name versions that are gone.
  { apt-get install --simulate "${missing[@]}" >/dev/null 2>&1 && quietly "${as_root[@]}" "${install[@]}"; } ||
    { quietly "${as_root[@]}" apt-get update && quietly "${as_root[@]}" "${install[@]}"; } ||
    die "apt-get failed; to see why: ${install[*]}"
}

# is_at_least VERSION COMMAND…: true if the first number that the command prints is that version or a later one.
is_at_least() { [[ $("${@:2}" 2>/dev/null) =~ [0-9][0-9.]* ]] && printf '%s\n' "$1" "${BASH_REMATCH[0]}" | sort -CV; }

# install_toolchain [all]: Debian 12 and 13 have older versions than the build needs. With `all`, the tests are wanted too.
install_toolchain() {
  if is_at_least 16 g++ -dumpversion && is_at_least 4.4 cmake --version; then
    [[ ${1:-} == all ]] && ! is_at_least 26 node --version || return 0
  fi
  local tools='GCC 16 and CMake 4.4'
  [[ ${1:-} != all ]] || tools='GCC 16, CMake 4.4 and Node.js 26'
  say "this needs $tools on the PATH; installing them from conda-forge into $toolchain"
  quietly "$root/cmake/toolchain.sh" "$toolchain" || die "install $tools, or micromamba (see docs/start/install.md)"
  enter_environment
}

# build_preset PRESET TARGET…: builds in build/PRESET.
build_preset() {
  install_toolchain # outside the subshell, because the caller needs its ctest and cpack too
  (
    cd "$root" || exit
    remove_stale_precompiled
    one_job_per_processor
    [[ build/$1/build.ninja -nt CMakePresets.json ]] || cmake --preset "$1" || exit
    cmake --build "build/$1" --target "${@:2}"
  ) >&2
}

# configure TARGET…: the tests are left out until they are first wanted, and so are the packages that they need.
configure() {
  local cache=$release/CMakeCache.txt had=OFF tests
  cd "$root" || return
  ! grep -qsx "DYNAMOCS_TESTS:BOOL=ON" "$cache" || had=ON
  [[ $1 == all ]] && tests=ON || tests=$had
  if [[ -e $cache ]] && ! grep -qxF "CMAKE_HOME_DIRECTORY:INTERNAL=$root" "$cache"; then
    cmake --preset release -D "DYNAMOCS_TESTS=$tests" --fresh # cmake refuses the cache of a tree that was moved
  elif [[ $tests != "$had" || ! $release/build.ninja -nt CMakePresets.json || $release/edited.txt -nt $release/build.ninja ]]; then
    cmake --preset release -D "DYNAMOCS_TESTS=$tests"
  fi # otherwise ninja configures again by itself when it has to
}

# A precompiled header is out of date once a package has replaced one of its files. ninja misses that, because such files
# keep the date that they have in the package. The time of their last change of status tells.
remove_stale_precompiled() (
  for found in "$root"/build/*/CMakeFiles/*/*.[gp]ch; do
    [[ -e $found ]] || continue
    cd "${found%/CMakeFiles/*}" || return
    precompiled=CMakeFiles/${found##*/CMakeFiles/}
    mapfile -t headers < <(ninja -t deps "$precompiled" | sed -n 's/^  *//p')
    [[ -z $(find "${headers[@]}" -maxdepth 0 -cnewer "$precompiled" 2>&1) ]] || rm "$precompiled"
  done
)

# Adds the sources that have changed since the last build to the list of cmake/Edited.cmake. Many changes at once come from
# git rather than from an editor. Whole batches compile those sooner, so the list then begins anew.
note_edited_sources() {
  local list=$release/edited.txt edited all=''
  [[ -e $release/.ninja_log && -e $list ]] || return 0
  mapfile -t edited < <(cd "$root" && find "${sources[@]}" -name '*.cc' -newer "$release/.ninja_log")
  ((${#edited[@]} > 8)) || all=$(printf '%s\n' "${edited[@]}" | LC_ALL=C sort -u - "$list" | sed '/^$/d')
  [[ $all == "$(<"$list")" ]] || printf '%s' "$all" >"$list" # each write makes CMake run again
}

# ninja would start two jobs more. Those slow down the longest file, which is then left to finish alone.
one_job_per_processor() { export CMAKE_BUILD_PARALLEL_LEVEL=${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}; }

# True if the build directory is writable or, if it does not exist yet, can be created.
release_is_writable() {
  local directory=$release
  until [[ -e $directory ]]; do directory=${directory%/*}; done
  [[ -w $directory ]]
}

# The first build takes minutes, so this says beforehand what would stop a run with partitions afterwards.
warn_of_obstacles() {
  local tool without='Until then, run with --sim.' switch=kernel.apparmor_restrict_unprivileged_userns
  for tool in ip iptables; do
    [[ $(type -P "$tool") ]] || say "partitions between real nodes need the program $tool, which root must install. $without"
  done
  [[ $(id -u) != 0 && $(type -P unshare) ]] || return 0
  if grep -qsx 1 "/proc/sys/${switch/.//}"; then
    say "partitions between real nodes need user namespaces; root can allow them by: sysctl $switch=0. $without"
  elif ! unshare --user --map-root-user --net true 2>/dev/null; then
    say "partitions between real nodes need user namespaces, which are forbidden here (see docs/start/platforms.md). $without"
  fi
}

# Installs, configures and builds the given targets in build/release; one caller at a time, the others wait. The first
# target is harness, harness-reconcile, programs or all.
build_release() {
  local stamp
  stamp=$(stamp_of "${1/#all/programs}")
  release_is_writable || die "cannot build: $(id -un) may not write $release"
  mkdir -p "$release"
  (
    flock --nonblock 9 || {
      say "waiting for another build in $release"
      flock 9
    }
    if [[ $1 != all ]] && up_to_date "$1"; then exit; fi # another caller built them while we waited
    # 9>&-: a daemon that a package starts would otherwise hold the lock for ever.
    case $1 in
      harness | harness-reconcile) install_packages run ;;
      programs) install_packages run lab ;;
      all) install_packages run lab test ;;
    esac 9>&-
    install_toolchain "$1" 9>&-
    [[ -x $release/bin/harness ]] || warn_of_obstacles
    # The stamp is made before the build, so that a file that changes during the build counts as newer.
    touch "$stamp.new"
    say "building $* in $release$([[ -e $stamp ]] || echo ' (the first time this takes some minutes)')"
    # ccache needs a writable home directory, but the build should work without one.
    [[ -w ${HOME:-} ]] || export CCACHE_DISABLE=1
    remove_stale_precompiled
    note_edited_sources
    one_job_per_processor
    { quietly configure "$@" && cmake --build "$release" --target "$@"; } 9>&- >&2 || die "the build failed, see above"
    mv "$stamp.new" "$stamp"
  ) 9>"$release/.lock"
  enter_environment
}

# counted FOLDER COMMAND…: runs a command that takes the arguments of ctest, keeps its results in FOLDER, and sums them up.
# Unlike ctest, it also fails if a test was skipped that tests/allowed_skips.toml does not list.
counted() {
  local results=$1 status=0
  rm -rf "$results" && mkdir -p "$results"
  (SECOND_TRIES_FILE=$results/second-tries.txt "${@:2}" --output-junit "$results/tests.xml") || status=$?
  ((status < 128)) || exit "$status" # it was interrupted
  [[ -e $results/tests.xml ]] || return "$status" # it has only listed the tests, or could not start them
  python3 "$root/cmake/test_summary.py" "$results" "$root/tests/allowed_skips.toml" && return "$status"
}

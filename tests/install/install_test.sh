#!/usr/bin/env bash
# Tests what `cmake --install` installs, and builds the code of docs/start/install.md unchanged.
#
#   install_test.sh --list              prints the names of the tests
#   install_test.sh NAME TREE BUILD     runs one test, with the sources in TREE and their build in BUILD
#
# FillsAnEmptyFolder installs, and the other tests inspect the result. Exits 77 if a test cannot run on this machine.
set -euo pipefail

fail() { printf 'FAILED: %s\n' "$*" && exit 1; }
cannot() { printf 'not tried: %s\n' "$*" && exit 77; }

FillsAnEmptyFolder() {
  rm -rf "$installed"
  cmake --install "$build" --prefix "$installed" >/dev/null
  local file
  for file in bin/{harness,harness-agent,harness-faults,harness-image,harness-lab,harness-reconcile,harness-bench,dynamo-node} share/man/man1/{harness,dynamo-node}.1 \
    share/doc/dynamocs/docs/start/install.md share/dynamocs/targets/etcd/{etcd.toml,client.py} \
    share/bash-completion/completions/harness share/zsh/site-functions/_harness; do
    [[ -s $installed/$file ]] || fail "not installed: $file"
  done
  ! grep -rIl 'lab/[^ ]*/solutions/[a-z+]*/' "$installed" || fail "an installed page leads to a solution of the lab"
  [[ -z $(find "$installed" -name solutions) ]] || fail "solutions of the lab are installed"
  # Every header that docs/inside/write-a-checker.md names must be installed.
  while read -r file; do
    [[ -e $installed/include/dynamocs/$file ]] || fail "not installed: $file"
  done < <(grep -oE 'checkers/[a-z_]+\.h' "$tree/docs/inside/write-a-checker.md" | sort -u)
}

# Runs the README's first command while the sources and the build are hidden.
TheHarnessRunsWithoutTheSources() {
  local apart=(unshare --mount)
  ((EUID == 0)) || apart+=(--user --map-root-user)
  "${apart[@]}" true || cannot "the sources cannot be hidden"
  export tree installed scratch
  # shellcheck disable=SC2016
  "${apart[@]}" bash -euc '
    mkdir "$scratch"/{installed,work}
    mount --bind "$installed" "$scratch/installed"
    mount -t tmpfs none "$tree"
    cd "$scratch/work"
    PATH=$scratch/installed/bin:$PATH
    harness run --workload cart --nemesis partition --time-limit 4s' >"$scratch/out" || fail "$(<"$scratch/out")"
  [[ -s $scratch/work/store/latest/history.jsonl ]] || fail "nothing in store/"
  grep -q ' harness run --workload cart' "$scratch/out" || fail "it does not name itself as it was called"
  ! grep -F "$tree" "$scratch/out" || fail "it speaks of the sources"
}

# Runs the script of the step in docs/guides/test-suites.md as GitHub does, with mocks of gh and sudo, and then uses the harness
# as a later step would.
TheStepForGitHubActionsInstallsTheTarball() {
  [[ $(type -P patchelf) ]] || cannot "there is no patchelf"
  [[ $(uname -m) == x86_64 && $(cat /etc/debian_version) == 12.* ]] || cannot "the tarball is made on Debian 12 for x86-64"
  cd "$scratch"
  mkdir mocks release
  "$tree/cmake/tarball.sh" "$build" "$scratch/release"
  cat >mocks/gh <<'MOCK'
#!/bin/sh -eu
[ "$*" = "release download --repo OWNER/REPOSITORY --pattern $6 --output -" ]
cat "$TMPDIR"/release/$6
MOCK
  cat >mocks/sudo <<'MOCK'
#!/bin/sh -eu
echo "$*" >>"$TMPDIR/as_root"
MOCK
  chmod +x mocks/*
  sed -n '/^  run: |$/,/^[^ ]/s/^    //p' "$tree/docs/guides/test-suites.md" >step.sh
  PATH=$scratch/mocks:$PATH TMPDIR=$scratch GITHUB_PATH=$scratch/path bash -e step.sh || fail "the step fails"

  local harness library package status=0 histories=$tree/tests/checkers/histories
  harness=$(<path)/harness
  "$harness" check - --json <"$histories/good/cart-add-wins.jsonl" >out || fail "a good history is rejected"
  "$harness" check - --json <"$histories/bad/cart-lost-addition.jsonl" >out || status=$?
  ((status == 1)) || fail "a bad history: exit $status"
  "$harness" fuzz reconcile --histories 10 >out || fail "the search of CRDTs fails"
  # This machine has every library. A runner has those of C and C++, of the tarball, and of the step's packages.
  while read -r library _; do
    package=$(dpkg-query --search "*/$library" | sed -n '1s/:.*//p')
    grep -q "^apt-get install .* $package\b" as_root || fail "the step does not install $package"
  done < <(ldd "$harness" | grep -E '=> (/usr)?/lib' | grep -vE 'lib(c|m|pthread|dl|rt|gcc_s|stdc\+\+)\.so')
}

# code FIRST [PAGE]: the block of that page, or of docs/start/install.md, whose first line begins with FIRST.
code() {
  awk -v first="$1" '/^```/ {inside = 0} inside == 1 {inside = index($0, first) == 1 ? 2 : 0} inside == 2
                     /^```[a-z]/ {inside = 1}' "$tree/docs/${2:-start/install.md}"
}

# judges PROJECT CMAKE_ARGUMENT…: builds the program of docs/start/install.md, and runs it on some histories.
judges() {
  local project=$1 status=0 histories=$tree/tests/checkers/histories
  code '// verdict.cc' >"$project/verdict.cc"
  { cmake -G Ninja -S "$project" -B "$project/build" "${@:2}" && cmake --build "$project/build"; } >"$scratch/out" 2>&1 ||
    fail "$(tail -n 40 "$scratch/out")"
  "$project/build/verdict" <"$histories/good/cart-add-wins.jsonl" || fail "a good history is rejected"
  "$project/build/verdict" <"$histories/bad/cart-lost-addition.jsonl" || status=$?
  ((status == 1)) || fail "a bad history: exit $status"
}

ACMakeProjectFindsTheCheckers() {
  code '# CMakeLists.txt' >"$scratch/CMakeLists.txt"
  # The library is built as Release, and options for that type must not reach those who use it.
  judges "$scratch" -D CMAKE_PREFIX_PATH="$installed" -D CMAKE_BUILD_TYPE=Release
}

# fetching PROJECT: makes that folder, with a file guarded.cmake that fetches the libraries from a copy of the sources.
# The project's path is always the same, so that ccache recognises the sources next time.
fetching() {
  [[ $(type -P git) ]] || cannot "there is no git"
  local origin=$scratch/origin project=$1
  rm -rf "$project"
  mkdir -p "$origin" "$project"
  [[ -z $(type -P ccache) ]] || export CMAKE_CXX_COMPILER_LAUNCHER=ccache
  cp -r "$tree"/{CMakeLists.txt,cmake,checkers,harness} "$origin/"
  git -C "$origin" init --quiet --initial-branch main
  git -C "$origin" add .
  git -C "$origin" -c user.name=test -c user.email=test@localhost commit --quiet --message all
  code '# by FetchContent' | sed "s|/path/to/dynamocs|$origin|" >"$project/fetch.cmake"
  cat >"$project/guarded.cmake" <<'CMAKE'
# Fetching the library must not change the parent project's variables, or clash with its target names.
get_cmake_property(before VARIABLES)
foreach(name IN LISTS before)
  set(before_${name} "${${name}}")
endforeach()
include(fetch.cmake)
get_cmake_property(after VARIABLES)
list(FILTER after INCLUDE REGEX "^(CMAKE_|BUILD_|CPACK_|CCACHE$|JEMALLOC$|LLD$)")
list(FILTER after EXCLUDE REGEX "^(CMAKE_CURRENT|CMAKE_PARENT_LIST|CMAKE_PROJECT)_")
foreach(name IN LISTS after)
  if(NOT "${${name}}" STREQUAL "${before_${name}}")
    message(FATAL_ERROR "${name} was '${before_${name}}', and is '${${name}}'")
  endif()
endforeach()
foreach(target checkers harness dynamo-node)
  if(TARGET ${target})
    message(FATAL_ERROR "There is a target ${target}")
  endif()
endforeach()
CMAKE
}

ACMakeProjectFetchesTheCheckers() {
  local project=$build/tests/install/fetching
  fetching "$project"
  code '# CMakeLists.txt' | sed 's/^find_package.*/include(guarded.cmake)/' >"$project/CMakeLists.txt"
  judges "$project"
}

# tests_a_wrong_cart PROJECT CMAKE_ARGUMENT…: builds the test of docs/guides/reconcile.md, for both of its carts.
tests_a_wrong_cart() {
  local project=$1
  code '// cart_test.cc' guides/reconcile.md >"$scratch/first.cc"
  {
    cat "$scratch/first.cc"
    echo 'namespace logged {'
    sed '/^#include/d; s/Tested = Cart/Tested = LoggedCart/; s/^TEST(Cart/TEST(LoggedCart/' "$scratch/first.cc"
    echo '}'
  } >"$project/cart_test.cc"
  cp "$tree/docs/examples/reconcile/cart.h" "$project"
  { cmake -G Ninja -S "$project" -B "$project/build" "${@:2}" && cmake --build "$project/build"; } >"$scratch/out" 2>&1 ||
    fail "$(tail -n 40 "$scratch/out")"
  export RC_PARAMS='seed=1 max_success=5'
  "$project/build/cart_test" --gtest_filter='LoggedCart.*' >"$scratch/out" ||
    fail "the correct cart is rejected: $(<"$scratch/out")"
  grep -qF 'PASSED  ] 1 test' "$scratch/out" || fail "$(<"$scratch/out")"
  ! "$project/build/cart_test" --gtest_filter='Cart.*' >"$scratch/out" || fail "the wrong cart passes"
  grep -qF 'finding: laws: lost update' "$scratch/out" || fail "$(<"$scratch/out")"
}

ACMakeProjectFindsTheReconciler() {
  code '# CMakeLists.txt' guides/reconcile.md >"$scratch/CMakeLists.txt"
  tests_a_wrong_cart "$scratch" -D CMAKE_PREFIX_PATH="$installed"
}

ACMakeProjectFetchesTheReconciler() {
  local project=$build/tests/install/fetching-reconciler
  fetching "$project"
  code '# CMakeLists.txt' guides/reconcile.md | sed 's/^find_package(dynamocs.*/include(guarded.cmake)/' >"$project/CMakeLists.txt"
  tests_a_wrong_cart "$project"
}

ManualPagesAreWellFormed() {
  local page said
  [[ $(type -P man) || $(type -P mandoc) ]] || cannot "there is neither man nor mandoc"
  for page in "$installed"/share/man/man1/*.1; do
    said=$({
      [[ -z $(type -P man) ]] || MANWIDTH=80 man --warnings -E UTF-8 -l "$page" 2>&1 >/dev/null
      [[ -z $(type -P mandoc) ]] || mandoc -T lint -W warning "$page" | grep -v 'missing date'
    } || true)
    [[ -z $said ]] || fail "$said"
  done
}

# The real compopt works only during interactive completion.
compopt() { :; }

# complete_line LINE: sets COMPREPLY to the completions that bash offers at the end of LINE.
complete_line() {
  local function
  read -ra COMP_WORDS <<<"$1"
  [[ $1 != *' ' ]] || COMP_WORDS+=('')
  COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
  function=$(complete -p "${COMP_WORDS[0]}" | sed 's/.*-F \([^ ]*\).*/\1/')
  "$function"
}
expect_completions() { # usage: expect_completions LINE WORD…
  complete_line "$1"
  [[ ${COMPREPLY[*]:-} == "${*:2}" ]] || fail "$1: offered are ${COMPREPLY[*]:-none}"
}

# Every flag of --help-all is in the manual page, and bash completes it.
TheManualAndTheCompletionHaveEveryFlag() {
  local command flag count=0
  # shellcheck disable=SC1091
  . "$installed/share/bash-completion/completions/harness"
  for command in run fuzz 'fuzz reconcile' matrix explore shrink check convert; do
    complete_line "harness $command --"
    while read -r flag; do
      grep -qF -e "\\fB${flag//-/\\-}\\fR" -e "\\fB${flag//-/\\-}, " "$installed/share/man/man1/harness.1" ||
        fail "not in the manual: $flag"
      [[ " ${COMPREPLY[*]} " == *" $flag "* ]] || fail "not offered: harness $command $flag"
      count=$((count + 1))
    done < <(xargs "$installed/bin/harness" <<<"$command --help-all" | grep -oE '^  --[a-z-]+' | tr -d ' ')
  done
  ((count > 80)) || fail "only $count flags were seen"
}

BashCompletes() {
  # shellcheck disable=SC1091
  . "$installed/share/bash-completion/completions/harness"
  # shellcheck disable=SC1091
  . "$installed/share/bash-completion/completions/dynamo-node"
  expect_completions 'harness ma' matrix
  expect_completions 'harness run --work' --workload
  expect_completions 'harness run --workload c' cart counter custom
  expect_completions 'harness run --workload = c' cart counter custom # bash splits --workload=c into these three words
  expect_completions 'harness run --nemesis partition,ki' partition,kill partition,kill-ackers partition,kill-storage
  expect_completions 'harness fuzz recon' reconcile
  expect_completions 'harness fuzz reconcile --ki' --kind
  expect_completions 'harness list b' bugs
  expect_completions 'harness list p' partitions
  expect_completions 'harness run --nodes '
  expect_completions 'dynamo-node --mode s' sloppy strict
  mkdir -p "$scratch/runs/latest"
  expect_completions "harness check $scratch/runs/l" "$scratch/runs/latest"
}

# Types partial commands into zsh in a pseudo-terminal, and checks what they are completed to.
ZshCompletes() {
  [[ $(type -P zsh) ]] || cannot "there is no zsh"
  cat >"$scratch/type.zsh" <<'ZSH'
zmodload zsh/zpty
zpty shell "TERM=dumb zsh -f -i"
zpty -w shell "fpath=($1 \$fpath); autoload -U compinit; compinit -u -D; PS1=rea; PS1+='dy '"
zpty -r shell out '*ready *'
for line in 'harness ma' 'matrix' 'harness fuzz reconcile --ki' '--kind=' 'harness run --workload reg' 'register' \
  'harness run --nemesis none,partit' 'partition' 'dynamo-node --mode str' 'strict'; do
  if [[ -z $begun ]]; then begun=$line; continue; fi
  zpty -w -n shell $'\x15'$begun$'\t'
  zpty -r shell out "*$line*"
  print -r -- "$begun: $line"
  begun=
done
ZSH
  timeout 60 zsh -f "$scratch/type.zsh" "$installed/share/zsh/site-functions" || fail "what comes next is not completed"
}

# ---- Running the tests

mapfile -t tests < <(declare -F | awk '$3 ~ /^[A-Z]/ {print $3}')
if [[ ${1:-} == --list ]]; then
  printf '%s\n' "${tests[@]}"
  exit
fi
[[ " ${tests[*]} " == *" ${1:-} "* ]] || fail "no such test: ${1:-}"
tree=$(readlink -f "$2") build=$(readlink -f "$3")
installed=$build/tests/install/installed
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
"$1"

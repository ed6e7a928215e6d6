#!/usr/bin/env bash
# Builds and runs autograders as Gradescope's specification describes, on a fresh Debian in a folder: as root, without
# namespaces or Landlock, and, if cgroups v1 allow it, with half a processor and 768 MB. Gradescope's Ubuntu 22.04 is
# newer than Debian's bullseye and older than bookworm.
#
#   gradescope_test.sh SUITE HARNESS TREE [EXERCISE/LANGUAGE]...
#
# If the test cannot run on this machine, prints what is missing and exits 77.
set -euo pipefail
suite=$1 harness=$(readlink -f "$2") tree=$(readlink -f "$3")
shift 3
# shellcheck source=tests/setup/debian.sh
. "$tree/tests/setup/debian.sh"

folder=$(mktemp -d "${TMPDIR:-/var/tmp}/lab-gradescope-XXXXXX")
root=$folder/root groups=()
trap 'rm -rf --one-file-system "$folder"; for group in "${groups[@]}"; do rmdir "$group"; done' EXIT
make_debian "$suite" "$root"

# limit CONTROLLER FILE=VALUE...: makes a control group for the test, with these settings.
limit() {
  local group setting
  group=/sys/fs/cgroup/$1$(sed -n "s/^[0-9]*:$1[^:s]*://p" /proc/self/cgroup | head -1)/lab-gradescope-$$
  if [[ -e ${group%/*}/${2%=*} ]] && mkdir "$group"; then
    groups+=("$group")
    for setting in "${@:2}"; do echo "${setting#*=}" >"$group/${setting%=*}"; done
  else
    echo "not limited: $1"
  fi
}
limit memory memory.limit_in_bytes=768M
# Grading has a time limit, so it must also get its half processor while other tests run.
limit cpu cpu.cfs_quota_us=50000 cpu.shares=65536

for each in "$@"; do
  exercise=${each%/*} language=${each#*/}
  rm -rf "$root/autograder" && mkdir -p "$root/autograder/results"
  "$harness" lab gradescope "$exercise" "$folder/autograder.zip" --lab "$tree/lab"
  unzip -q "$folder/autograder.zip" -d "$root/autograder/source"
  find "$root/autograder/source" -type f -exec chmod a-x {} +  # not every unzip keeps modes
  install "$root/autograder/source/run_autograder" "$root/autograder"
  in_debian "$root" 'bash /autograder/source/setup.sh' >"$folder/setup.log" 2>&1 || { tail "$folder/setup.log" && exit 1; }

  cp -rL "$tree/lab/$(printf %02d "$exercise")"-*/solutions/"$language" "$root/autograder/submission"
  echo yes >"$root/autograder/submission/prediction.txt"
  SECONDS=0
  (
    for group in "${groups[@]}"; do echo "$BASHPID" >"$group/cgroup.procs"; done
    cp "$tree/tests/lab/restricted.py" "$root/usr/local/bin"
    in_debian "$root" 'cd /autograder; restricted.py namespaces,landlock nice -n -15 timeout 600 ./run_autograder >results/stdout 2>&1'
  )
  python3 - "$root/autograder/results/results.json" <<'PYTHON'
import json
import sys

results = json.load(open(sys.argv[1]))
graded = [test for test in results["tests"] if "score" in test]
assert results["score"] == sum(test["max_score"] for test in graded) >= 10, json.dumps(results, indent=2)
assert all(test["visibility"] == "after_published" for test in graded), results
assert any("lacks Landlock" in test["output"] and test["visibility"] == "hidden" for test in results["tests"]), results
PYTHON
  echo "exercise $exercise in $language: full marks after $SECONDS s"
done

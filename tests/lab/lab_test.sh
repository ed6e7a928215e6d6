#!/usr/bin/env bash
# harness lab as students and teachers meet it: lab_test.sh HARNESS LAB
set -euo pipefail
harness=$(readlink -f "$1") lab=$(readlink -f "$2")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}
# says EXIT_CODE TEXT COMMAND…: the command ends so, and its output has the text.
says() {
  local expected=$1 text=$2 status=0 output
  shift 2
  output=$("$@" 2>&1) || status=$?
  [[ $status == "$expected" && $output == *"$text"* ]] ||
    fail "$*: exit code $status, not $expected, or no \"$text\" in:" "$output"
}

# What students get has no solution in it, and is a lab.
"$harness" lab export students --lab "$lab" >/dev/null
[[ -z $(find students -name solutions -o -name teacher.md) ]] || fail "students see: $(find students -name solutions)"
while IFS= read -r -d '' solution; do
  ! find students -type f -exec cmp --quiet "$solution" {} \; -print | grep . || fail "students have $solution"
done < <(find "$lab"/*/solutions/{python,c++} -type f ! -name lab.toml ! -name '*.h' -print0)
says 254 "it is not empty" "$harness" lab export students --lab "$lab"
# What the pages link to is there.
while IFS=: read -r page link; do
  [[ -e students/lab/$link ]] || fail "students have no $link, to which their $page links"
done < <(cd students/lab && grep -o ']([^):#]*' README.md tour.md | sed 's/](//')

cd students
says 0 "Names that nobody else has" "$harness" lab list
says 254 "no exercise 99" "$harness" lab start 99
says 254 "javascript" "$harness" lab start 2 --language cobol
says 0 "02-unique-names" "$harness" lab start 2 --to "$scratch"
says 254 "there already" "$harness" lab start 2 --to "$scratch"
says 0 "the next one" "$harness" lab hint 2
says 254 "hints" "$harness" lab hint 2 9

cd "$scratch/02-unique-names"
says 1 "prediction.txt has no answer yet" "$harness" lab check
# The folder says which exercise it is, and where the lab is.
says 0 "Names that nobody else has" "$harness" lab list
says 0 "lab hint 2 2" "$harness" lab hint
sed -i '1a this is no Python' node.py
says 1 "SyntaxError: " "$harness" lab check
says 0 "SyntaxError: " "$harness" lab grade

# Programs that misbehave cost their own points, and nothing else.
submit() {
  mkdir -p "$scratch/submissions/$1"
  printf 'exercise = 2\nprogram = "./node.py"\n%s\n' "${3:-}" >"$scratch/submissions/$1/lab.toml"
  printf '#!/usr/bin/env python3\n%s\n' "$2" >"$scratch/submissions/$1/node.py"
}
submit ends 'import sys; sys.exit(3)'
submit garbage 'print("hello", flush=True); input()'
submit forks 'import os, time
while True: os.fork() or time.sleep(100)'
submit fills 'for n in range(10**6): open(f"../{n}", "wb").write(b"x" * 10**8)'
submit kills 'import os, signal; os.kill(-1, signal.SIGKILL)'
submit connects "import socket; socket.socket(socket.AF_INET)"
submit does-not-compile '' 'build = "echo line 1: what is this? >&2; exit 1"'
submit writes-elsewhere "open('$scratch/submissions/stolen', 'w').write('x')"
cp -r "$lab/02-unique-names/solutions/python" "$scratch/submissions/right"
"$harness" lab grade 2 "$scratch"/submissions/* --lab "$lab" --json >"$scratch/grades.json"
python3 - "$scratch/grades.json" <<'PYTHON'
import json
import sys

grades = {each["submission"]: each for each in json.load(open(sys.argv[1]))}
right = grades.pop("right")
assert right["score"] == right["max_score"] - 1, right  # no prediction
for name, grade in grades.items():
    assert grade["score"] == 0, grade
assert "line 1: what is this?" in grades["does-not-compile"]["output"], grades
PYTHON
[[ ! -e $scratch/submissions/stolen ]] || fail "a program has written outside its folder"

# A part of the node is one file that a student can read in one go.
for part in "$lab"/*/{start,solutions}/c++/part.h; do
  lines=$(cat "${part%/*}"/*.cc | wc -l)
  ((50 <= lines && lines <= 200)) || fail "${part%/*} has $lines lines"
done

# Its given schedules come first, and each wrong part is told what it did.
cd "$scratch"
says 0 "10-hinted-handoff" "$harness" lab start 10 --lab "$lab"
cd 10-hinted-handoff
says 1 "cart.add door milk 1" "$harness" lab check
[[ -s failure.html ]] || fail "a given schedule leaves no picture"
sed -i 's/node.erase_note(.*/std::vector<int>().at(0) = 1;/' hints.cc
says 1 "vector::" "$harness" lab check
sed -i '/kPlug/d' hints.cc
says 1 "defines no mend::kPlug" "$harness" lab check

# A search that a part ends halfway has not passed. From outside the folder, a failure plays again as the check says.
cd "$scratch"
says 0 "08-read-repair" "$harness" lab start 8 --lab "$lab"
again=$("$harness" lab check 8 --lab "$lab" | sed -n 's/^  again *//p') || true
says 1 "INVALID" bash -c "$again"
sed -i 's/reply();/exit(0);/' 08-read-repair/repair.cc
says 1 "crashes: exit" "$harness" lab check 8 --lab "$lab"

#!/usr/bin/env bash
# Tests what a teacher exports: the students' folder, grades as CSV, feedback, and Gradescope's autograder.
# Usage: class_test.sh HARNESS LAB
# shellcheck source=tests/lab/says.sh
. "${BASH_SOURCE[0]%/*}/says.sh"

# ---- The exported folder must be self-contained: its README's commands work, and no page needs the repository.
"$harness" lab export students --self-study --lab "$lab" >/dev/null
# shellcheck disable=SC2016
(cd students && says 0 "04-two-carts" env PATH=/usr/bin:/bin bash -ec "$(sed -n '/^```sh/,/^```$/{/```/!p}' README.md)")
(cd students/04-two-carts && says 1 "milk is added at r1" ../bin/harness lab check --time 10m)
(cd students && bin/harness lab start 10 >/dev/null && says 1 "drops its hint" bin/harness lab check 10 --time 10m)
rm -r students/04-two-carts students/10-hinted-handoff
python3 - students <<'PYTHON'
import pathlib
import re
import sys

top = pathlib.Path(sys.argv[1])
for page in top.rglob("*.md"):
    text = page.read_text()
    for link in re.findall(r"\]\(([^):#]+)[)#]", text):
        assert (page.parent / link).exists(), f"{page} links to {link}"
    command = re.search(r"bin/(harness|bench|test)|\b(cmake|ctest|cpack) |build/release", text)
    assert not command, f"{page} has {command[0]}"
    for path in re.findall(r"harness .* ((?:docs|lab|tests|node)/[\w./-]+)", text):
        assert (top / path).exists(), f"a command of {page} needs {path}"
PYTHON

# ---- CSV
mkdir class
names=("=1+1" "007" "-2" "@sum" "may-1" 'Müller, "Jo"' plain)
for name in "${names[@]}"; do mkdir "class/$name"; done
cp "$lab"/01-*/solutions/nearly/* class/plain
"$harness" lab grade 1 class/* --lab "$lab" --seed 1 --csv >grades.csv 2>said
says 0 "seed 1 is the public seed" cat said
python3 - <<'PYTHON'
import csv

rows = {row["submission"]: row for row in csv.DictReader(open("grades.csv", encoding="utf-8-sig", newline=""))}
assert sorted(rows) == sorted(["'=1+1", "'007", "'-2", "'@sum", "'may-1", 'Müller, "Jo"', "plain"]), rows
assert [rows["plain"][name] for name in ("student", "score", "step_2", "step_4")] == ["ben", "7", "3", "0"], rows
assert rows["'007"]["score"] == "0" and "no lab.toml" in rows["'007"]["problem"], rows
PYTHON
"$harness" lab grade 1 class/007 --lab "$lab" --seed 90417 --json >grade.json 2>said
! grep "public seed" said || fail "a seed of the teacher's own is called public"
says 0 '"visibility": "after_published"' cat grade.json

# ---- Feedback
mkdir -p other/plain
"$harness" lab grade 1 class/plain class/007 other/plain --lab "$lab" --seed 90417 --feedback for/students >/dev/null 2>&1
says 0 "7 of 10 points" cat for/students/class_plain.txt
says 0 "n4 was not the last node that had the item" cat for/students/class_plain.txt
says 0 "no lab.toml" cat for/students/other_plain.txt
says 0 "007: 0 of 10 points" cat for/students/007.txt
says 254 "--feedback said/x" "$harness" lab grade 1 class/plain --lab "$lab" --seed 90417 --feedback said/x

# ---- A name above the first line of a script costs nothing.
"$harness" lab start 2 --lab "$lab" --solution >/dev/null
script=$(<02-unique-names/node.py)
printf '\xEF\xBB\xBF# Ann, group 3\r\n\n%s\n' "$script" >02-unique-names/node.py
says 0 "✓ 2/2" "$harness" lab check 2 --lab "$lab" --step 1 --time 10m

# ---- Gradescope's autograder, run in a local folder. gradescope_test.sh runs autograders on a fresh system.
says 254 "nowhere/a.zip" "$harness" lab gradescope 1 nowhere/a.zip --lab "$lab"
says 0 "seed 90417" "$harness" lab gradescope 1 a.zip --lab "$lab" --seed 90417 --visibility after_due_date
mkdir autograder && unzip -q a.zip -d autograder/source
[[ -x autograder/source/setup.sh && -z $(find autograder -name solutions) ]] || fail "the zip has: $(unzip -l a.zip)"
# graded SCORE TEXT: runs the autograder, and expects this score and this text.
graded() {
  bash -c "$(sed "s|^cd /autograder|cd $scratch/autograder|" autograder/source/run_autograder)" 2>/dev/null
  python3 - "$@" <<'PYTHON'
import json
import sys

results = json.load(open("autograder/results/results.json"))
assert results["score"] == int(sys.argv[1]) and sys.argv[2] in json.dumps(results), results
for test in results.get("tests", []):
    assert test["visibility"] == "after_due_date" or "score" not in test, test
PYTHON
}
graded 0 "contains no lab.toml"
cp class/plain/* autograder/submission
graded 7 "n4 was not the last node that had the item"
rm autograder/source/program/harness
graded 0 "The grader did not finish"

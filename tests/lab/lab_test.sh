#!/usr/bin/env bash
# Tests `harness lab` as students and teachers use it: lab_test.sh HARNESS LAB
# shellcheck source=tests/lab/says.sh
. "${BASH_SOURCE[0]%/*}/says.sh"

# The students' export is a working lab, and contains no solution.
"$harness" lab export students --self-study --lab "$lab" >/dev/null
[[ -z $(find students -name solutions -o -name teacher.md) ]] || fail "students see: $(find students -name solutions)"
for number in {2..13}; do
  "$harness" lab start "$number" --solution --lab "$lab" --to solved >/dev/null
done
for solution in solved/*/*.{py,cc}; do
  ! find students/lab -type f -name "${solution##*/}" -exec cmp --quiet "$solution" {} \; -print | grep . ||
    fail "students have $solution"
done
mkdir -p own/.git && cp -rL "$lab"/01-* own && touch own/.git/HEAD own/teacher.md~
"$harness" lab export of-own --lab own >/dev/null
[[ $(ls -A of-own/lab) == 01-lost-milk && ! -e students/lab/program ]] || fail "students see: $(ls -A of-own/lab students/lab)"
says 0 "rings to make" students/bin/harness bench ring --help
says 254 "the folder is not empty" "$harness" lab export students --lab "$lab"
# The export contains everything that its pages link to.
while IFS=: read -r page link; do
  [[ -e students/lab/$link ]] || fail "students have no $link, to which their $page links"
done < <(cd students/lab && grep -o ']([^):#]*' README.md tour.md couchdb.md | sed 's/](//')

cd students
says 0 "Names that nobody else has" "$harness" lab list
says 254 "no exercise 99" "$harness" lab start 99
says 254 "javascript" "$harness" lab start 2 --language cobol
says 0 "02-unique-names" "$harness" lab start 2 --to "$scratch"
says 254 "already exists" "$harness" lab start 2 --to "$scratch"
says 0 "next hint" "$harness" lab hint 2
says 254 "hints" "$harness" lab hint 2 9

cd "$scratch/02-unique-names"
says 1 "prediction.txt has no answer yet" "$harness" lab check --time 10m
# Inside a work folder, commands know the exercise and the lab's location without flags.
says 0 "Names that nobody else has" "$harness" lab list
says 0 "lab hint 2 2" "$harness" lab hint
sed -i '1a this is no Python' node.py
says 1 "SyntaxError: " "$harness" lab check --time 10m
says 0 "SyntaxError: " "$harness" lab grade --seed 1

# Students who work in containers all have the user name "root". `lab start` must still give them different student
# names, so that their tasks differ.
for folder in one two three; do USER=root "$harness" lab start 14 --lab "$lab" --to "$scratch/$folder" >/dev/null; done
(($(grep -h ^student "$scratch"/{one,two,three}/*/lab.toml | sort -u | wc -l) > 1)) || fail "all students have one name"
cp -r "$scratch/one" "$scratch/copied"
says 0 "one and copied both submitted" "$harness" lab grade --seed 1 14 "$scratch"/{one,copied} --lab "$lab"

# In the C++ exercises the student writes a plug-in for the node. Its source must be short enough to read in one go.
for part in "$scratch"/{students/lab/*/start/c++,solved/*}/part.h; do
  lines=$(cat "${part%/*}"/*.cc | wc -l)
  ((50 <= lines && lines <= 200)) || fail "${part%/*} has $lines lines"
done

# `lab check` first runs the exercise's fixed test schedules. If the student's plug-in is wrong, the output says what
# the plug-in did.
cd "$scratch"
says 0 "10-hinted-handoff" "$harness" lab start 10 --lab "$lab"
cd 10-hinted-handoff
says 1 "cart.add door milk 1" "$harness" lab check --time 10m
[[ -s failure.html ]] || fail "a given schedule leaves no picture"
sed -i 's/node.erase_note(.*/std::vector<int>().at(0) = 1;/' hints.cc
says 1 "vector::" "$harness" lab check --time 10m
sed -i '/kPlug/d' hints.cc
says 1 "defines no plugin::kPlug" "$harness" lab check --time 10m

# Checks two things. The replay command that `lab check` prints works from outside the work folder. And the check fails
# if the student's code calls exit().
cd "$scratch"
says 0 "08-read-repair" "$harness" lab start 8 --lab "$lab"
again=$("$harness" lab check 8 --time 10m --lab "$lab" | sed -n 's/^  again *//p') || true
says 1 "INVALID" bash -c "$again"
sed -i 's/reply();/exit(0);/' 08-read-repair/repair.cc
says 1 "called exit()" "$harness" lab check 8 --time 10m --lab "$lab"

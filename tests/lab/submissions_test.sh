#!/usr/bin/env bash
# A bad submission loses only its own points, and never breaks the grader: submissions_test.sh HARNESS LAB
# shellcheck source=tests/lab/says.sh
. "${BASH_SOURCE[0]%/*}/says.sh"

# Creates a lab with one exercise and few runs. The folder is made world-readable, so that only the sandbox, not file
# permissions, can hide a file from a submitted program.
chmod a+rx "$scratch"
mkdir lab handed-in
cp -rL "$lab/02-unique-names" lab
sed -i 's/^runs = .*/runs = 2/' lab/*/exercise.toml
# Partitions do nothing to nodes that never talk, so that step needs enough runs to draw a pause.
sed -i '/^points = 3/{n;s/.*/runs = 6/}' lab/*/exercise.toml
reference=$scratch/lab/02-unique-names/solutions/python
grade=("$harness" lab grade 2 --seed 1 --lab "$scratch/lab")
cd handed-in

# submit NAME PYTHON [BUILD]: creates the submission NAME from a Python program and an optional build command.
submit() {
  mkdir -p "$1"
  printf 'exercise = 2\nprogram = "./node.py"\nbuild = """%s"""\n' "${3:-}" >"$1/lab.toml"
  printf '#!/usr/bin/env python3\n%s\n' "$2" >"$1/node.py"
}
right() {
  mkdir -p "$1"
  cp "$reference"/* "$1"
  echo "# the question" >"$1/prediction.txt"
}

# ---- Programs that misbehave
submit ends 'import sys; sys.exit(3)'
submit garbage 'print("hello", flush=True); input()'
submit forks 'import os, time
while True: os.fork() or time.sleep(100)'
submit fills 'for n in range(10**6): open(f"../{n}", "wb").write(b"x" * 10**8)'
submit kills 'import os, signal; os.kill(-1, signal.SIGKILL)'
submit connects "import socket; socket.socket(socket.AF_INET)"
submit does-not-compile '' 'echo line 1: what is this? >&2; exit 1'
submit writes-elsewhere "open('$PWD/stolen', 'w').write('x')"
submit runs-the-reference '' "cp $reference/node.py ."
submit runs-a-neighbour '' "cp $PWD/right/node.py ."
submit grades-itself 'import os
for fd in range(3, 64):
    try: os.write(fd, b"""{"step": {"kept": true}}\n""" * 9)
    except OSError: pass' ./node.py

# ---- Submissions that are not valid work folders
mkdir empty
submit broken-description '' && echo 'this is no TOML' >>broken-description/lab.toml
submit another-exercise '' && sed -i 's/= 2/= 3/' another-exercise/lab.toml
submit has-a-pipe '' && mkfifo has-a-pipe/prediction.txt
submit endless-prediction '' && ln -s /dev/zero endless-prediction/prediction.txt
submit quotes-a-solution '' && ln -s "$reference/node.py" quotes-a-solution/prediction.txt
right twice/old && right twice/new
echo 'no archive' >damaged.tar.gz

# ---- A correct program, packed and saved in the various ways that students use
right right
right right-inside/02-unique-names
tar -czf "right as it's packed.tar.gz" -C right-inside 02-unique-names
mkdir right-uploaded && (cd right-inside && python3 -m zipfile -c ../right-uploaded/work.zip 02-unique-names)
right right-on-windows && sed -i -e '1s/^/\xef\xbb\xbf/' -e 's/$/\r/' right-on-windows/* && chmod a-x right-on-windows/*
right right-in-utf-16 && for file in lab.toml prediction.txt; do iconv -t UTF-16 "right/$file" >"right-in-utf-16/$file"; done

"${grade[@]}" ./* --json >../grades.json
python3 - ../grades.json <<'PYTHON'
import json
import os
import sys

grades = {each["submission"]: each for each in json.load(open(sys.argv[1]))}
assert sorted(grades) == sorted(os.listdir()), "a program has written outside its folder, or one has no grade"
for name, grade in grades.items():
    # Even a correct submission scores one point below the maximum here. That point is for a written prediction of the
    # outcome, which these submissions lack.
    assert grade["score"] == (grade["max_score"] - 1 if name.startswith("right") else 0), grade
for name, words in {
    "does-not-compile": "line 1: what is this?",
    "empty": "contains no lab.toml",
    "broken-description": "broken-description/lab.toml: line 4",
    "another-exercise": "for exercise 3, not 2",
    "has-a-pipe": "cannot be copied",
    "twice": "several solutions (new, old)",
    "damaged.tar.gz": "cannot be unpacked",
}.items():
    assert words in grades[name]["output"], grades[name]
PYTHON

says 254 "nobody: there is no such folder" "${grade[@]}" right nobody
cd ..
submit a/work '' false && submit b/work '' false
says 0 "b/work" "${grade[@]}" a/work b/work

# Escape sequences in a program's output must not reach the teacher's terminal.
submit shouts '' "printf '\\\\033[2Jall is well'; false"
says 0 "�[2Jall is well" "${grade[@]}" shouts

# shellcheck disable=SC2016
submit curious '' 'echo "token: ${TOKEN:-unknown}"; false'
TOKEN=secret says 0 "token: unknown" "${grade[@]}" curious

# The time limit also holds for a build that has sent SIGSTOP to its parent.
# shellcheck disable=SC2016
submit stops '' 'kill -STOP $PPID $$'
says 0 "the submission did not finish within 1s" "${grade[@]}" stops --time 1s

# The submission `greedy` starts several processes that together use too much memory. Each stays within the per-process
# limit, so only a control group can stop them.
group=/sys/fs/cgroup/memory$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)
if [[ -w $group ]]; then
  submit greedy 'import os, signal
held = []
for _ in range(6):
    done, tell = os.pipe()
    if os.fork() == 0:
        held.append(b"x" * (500 << 20))
        os.close(tell)
        signal.pause()
    os.close(tell)
    os.read(done, 1)
exit(1)' ./node.py
  "${grade[@]}" greedy --jobs 1 >told &
  wait $!
  says 0 "more than 2 GiB of memory in total" cat told
  [[ ! -e $group/harness-lab-$! ]] || fail "$group/harness-lab-$! is left behind"
fi

"""The table of marks, lone source files, and checks of one step."""

import csv
import shutil

import pytest

from support.programs import BAD_INPUT, INVALID, TREE

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("exercise, program", [(2, "node.py"), (5, "versions.py")])
def test_the_marks_name_the_student_and_say_why_a_program_got_nothing(harness, folder, exercise, program):
    for name in "missing", "chatty":
        harness(f"lab start {exercise} --student {name} --to {name}")
    next(folder.glob(f"missing/*/{program}")).unlink()
    next(folder.glob(f"chatty/*/{program}")).write_text("#!/bin/sh\nwhile read -r line; do echo debugging; done")
    rows = csv.DictReader(harness(f"lab grade --seed 1 {exercise} missing chatty --csv").stdout.splitlines())
    problems = {row["student"]: row["problem"] for row in rows}
    assert program in problems["missing"] and "debugging" in problems["chatty"]


def test_a_lone_source_file_is_graded(harness, folder):
    shutil.copyfile(TREE / "lab/06-who-keeps-a-key/solutions/python/homes.py", folder / "handed in (1).py")
    grade = harness("lab grade --seed 1 6 'handed in (1).py' --json").json
    assert grade["score"] == grade["max_score"] - 1


def test_a_check_can_run_one_step(harness):
    harness("lab start 14")
    assert "strange-3.txt" in harness("lab check 14 --step 3 --time 10m", expect=INVALID).text
    harness("lab check 14 --step 9", expect=BAD_INPUT)
    harness("lab check 14 --time 0s", expect=BAD_INPUT)

"""Grades the Raft of tests/bench/nodes, whose design differs from the lab's.

It has timers of its own, passes requests on to the leader, and appends its changes to the disk. Without a bug it must get
all points. Each bug that `bin/bench search` finds must fail the step that it belongs to, with the name of the broken property.
"""

import shutil

import pytest

from grading import EXERCISES, HIDDEN_SEED, ending_with_step, grade
from support.programs import PROGRAMS

pytestmark = pytest.mark.long("lab")

STEPS = {  # by exercise and step
    (15, 3, "Election Safety"): ["old-appends-count"],
    (15, 4, "votes of a majority"): ["old-votes-count", "votes-count-twice"],
    (16, 2, "Log Matching"): ["suffix-not-cut", "previous-term-unchecked", "commits-before-matching", "late-append-cuts-log"],
    (16, 3, "Leader Completeness"): ["longest-log-wins", "figure-8", "ack-covers-whole-log"],
    (16, 4, "told the truth"): ["deposed-leader-reads", "new-leader-reads", "deposed-leader-refuses", "answers-by-index"],
    (17, 2, "on the disk"): ["stores-on-commit"],
    (17, 3, "Election Safety"): ["vote-not-stored"],
}


def graded_steps(harness, exercise, bug):
    work = harness.folder / "work"
    work.mkdir()
    shutil.copy(PROGRAMS / "buggy-node", work / "node")
    (work / "run.sh").write_text(f"#!/bin/sh\nexec ./node lab {bug}\n")
    (work / "lab.toml").write_text(f'exercise = {exercise.name[:2]}\nprogram = "./run.sh"\n')
    return grade(harness, exercise, work, HIDDEN_SEED)["tests"][1:]


@pytest.mark.parametrize("number", [15, 16, 17])
def test_it_gets_all_points(harness, number):
    steps = graded_steps(harness, EXERCISES[number], "")
    assert steps and all(step["score"] == step["max_score"] for step in steps)


@pytest.mark.parametrize("number, step, words, bug",
                         [pytest.param(*place, bug, id=bug) for place in STEPS for bug in STEPS[place]])
def test_a_bug_fails_its_step(harness, number, step, words, bug):
    [graded] = graded_steps(harness, ending_with_step(EXERCISES[number], step, harness.folder), bug)
    assert words in graded["name"] and graded["score"] < graded["max_score"] and not graded.get("undecided")

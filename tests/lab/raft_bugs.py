"""Grades the Raft of tests/bench/nodes, whose design differs from the lab's: raft_bugs.py HARNESS LAB BUGGY-NODE

It has timers of its own, passes requests on to the leader, and appends its changes to the disk. Without a bug it must get
all points. Each bug that `bin/bench search` finds must fail the step that it belongs to, with the name of the broken property.
"""

import pathlib
import shutil
import sys
import tempfile

from grades import grade
from mistakes import HIDDEN_SEED, make_lab

STEPS = {  # by exercise and step
    (15, 3, "Election Safety"): ["old-appends-count"],
    (15, 4, "votes of a majority"): ["old-votes-count", "votes-count-twice"],
    (16, 2, "Log Matching"): ["suffix-not-cut", "previous-term-unchecked", "commits-before-matching", "late-append-cuts-log"],
    (16, 3, "Leader Completeness"): ["longest-log-wins", "figure-8", "ack-covers-whole-log"],
    (16, 4, "told the truth"): ["deposed-leader-reads", "new-leader-reads", "deposed-leader-refuses", "answers-by-index"],
    (17, 2, "on the disk"): ["stores-on-commit"],
    (17, 3, "Election Safety"): ["vote-not-stored"],
}
harness, lab, node = sys.argv[1], pathlib.Path(sys.argv[2]), sys.argv[3]


def failed_steps(number: int, bug: str, only_step: int = 0) -> list[str]:
    with tempfile.TemporaryDirectory() as scratch:
        work, used = pathlib.Path(scratch) / "work", pathlib.Path(scratch) / "lab" if only_step else lab
        if only_step:
            make_lab(next(lab.glob(f"{number}-*")), only_step, used)
        work.mkdir()
        shutil.copy(node, work / "node")
        (work / "run.sh").write_text(f"#!/bin/sh\nexec ./node lab {bug}\n")
        (work / "lab.toml").write_text(f'exercise = {number}\nprogram = "./run.sh"\n')
        steps = grade(harness, used, number, [work], HIDDEN_SEED)["work"]["tests"][1:]
    assert steps, "the node was not graded"
    return [step["name"] for step in steps if step["score"] < step["max_score"] and not (only_step and step.get("undecided"))]


wrong = [f"exercise {number}, no bug: {step}" for number in (15, 16, 17) for step in failed_steps(number, "")]
for (number, step, words), bugs in STEPS.items():
    wrong += [f"exercise {number}: {bug} passes" for bug in bugs if words not in "".join(failed_steps(number, bug, step))]
print("\n".join(wrong) or "as expected")
sys.exit(bool(wrong))

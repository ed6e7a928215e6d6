"""Grades work for the tests of the lab, also on a copy of an exercise that is cut down to save time."""

import re
import shutil
import tomllib

from support.programs import TREE

EXERCISES = {int(file.parent.name[:2]): file.parent for file in sorted(TREE.glob("lab/*/exercise.toml"))}
HIDDEN_SEED = 90417


def table_of(file):
    return tomllib.loads(file.read_text())


def grade(harness, exercise, work, seed=1):
    """In the result, tests[0] grades the student's written prediction, so step n is tests[n]."""
    ended = harness(f"lab grade {int(exercise.name[:2])} --seed {seed} --json --lab", exercise.parent, work)
    print(ended.stdout)
    return ended.json


def changed_copy(exercise, folder, description):
    copy = shutil.copytree(exercise, folder / "lab" / exercise.name)
    (copy / "exercise.toml").write_text(description)
    return copy


def ending_with_step(exercise, step, folder):
    """A copy that has only this step, and the earlier ones that it needs."""
    head, *steps = (exercise / "exercise.toml").read_text().split("[[step]]")
    kept = steps[:step] if tomllib.loads(head)["kind"] == "schedules" else [steps[step - 1]]
    return changed_copy(exercise, folder, "[[step]]".join([head, *kept]))


def with_few_runs(exercise, folder):
    """A copy that has all steps and their fixed schedules, but a tenth of their random runs."""
    text = (exercise / "exercise.toml").read_text()
    return changed_copy(exercise, folder, re.sub(r"(?m)^runs = ([1-9]\d+)", lambda runs: f"runs = {int(runs[1]) // 10}", text))

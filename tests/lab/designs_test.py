"""A correct node gets full marks, whatever its design. The last step of an exercise repeats the scenarios of those before it."""

import pytest

from grading import EXERCISES, HIDDEN_SEED, grade, make_work, table_of, with_few_runs
from support.programs import TREE

DESIGNS = table_of(TREE / "tests/lab/designs.toml")["design"]
SEEDS = 1, 48611, HIDDEN_SEED  # they take turns


@pytest.mark.long("lab")
@pytest.mark.parametrize("number, design", [pytest.param(number, design, id=f"{design['exercise']}-{number}")
                                            for number, design in enumerate(DESIGNS, 1)])
def test_a_correct_design_gets_all_points(harness, folder, number, design):
    exercise = EXERCISES[design["exercise"]]
    work = make_work(exercise, design, folder / "work")
    steps = grade(harness, with_few_runs(exercise, folder, repeats=True), work, SEEDS[number % len(SEEDS)])["tests"][1:]
    assert sum(step["score"] for step in steps) == 9, design["what"]

"""Grades the lab's own solutions and skeletons. The file solutions/points.toml of each exercise says what they must get."""

import pytest

from grading import EXERCISES, grade, languages_of, solution, starter, table_of, with_few_runs

SLOW, LONG = pytest.mark.slow, pytest.mark.long("lab")


def expected(exercise):
    return table_of(exercise / "solutions/points.toml")


def solutions_of(exercise):
    """The first one is the reference."""
    return [name for name in expected(exercise) if name not in ("skeleton-shows", "hard-seeds")]


def each(works_of):
    """CI grades each exercise in the language of its reference. The first exercise costs so little that it is quick."""
    for number, exercise in EXERCISES.items():
        for name in works_of(exercise):
            tier = () if number == 1 else SLOW if name == solutions_of(exercise)[0] else LONG
            yield pytest.param(exercise, name, id=f"{exercise.name}-{name}", marks=tier)


def submit(exercise, name, folder):
    work = solution(exercise, name, folder / "work")
    (work / "prediction.txt").write_text("yes\n")
    return work


@pytest.mark.parametrize("exercise, name", each(solutions_of))
def test_a_solution_gets_its_points(harness, folder, exercise, name):
    graded = exercise if name == "nearly" else with_few_runs(exercise, folder)  # its mistake may take many runs to show
    assert grade(harness, graded, submit(exercise, name, folder))["score"] == expected(exercise)[name]


@LONG
@pytest.mark.parametrize("exercise", EXERCISES.values(), ids=lambda exercise: exercise.name)
def test_the_reference_passes_every_random_run(harness, folder, exercise):
    name = solutions_of(exercise)[0]
    work = submit(exercise, name, folder)
    for seed in expected(exercise).get("hard-seeds", [1]):
        assert grade(harness, exercise, work, seed)["score"] == expected(exercise)[name]


@pytest.mark.parametrize("exercise, name", each(languages_of))
def test_a_skeleton_runs_and_gets_no_points(harness, folder, exercise, name):
    result = grade(harness, with_few_runs(exercise, folder), starter(exercise, name, folder / "work"))
    assert result["score"] == 0
    assert expected(exercise)["skeleton-shows"] in " ".join(result["tests"][1]["output"].split())

"""Each exercise catches the mistakes that it teaches about.

Each mistake of solutions/mistakes.toml is put into the reference solution by itself. It names a step of the exercise, and a
text (`shows`). That step must then fail, with that text in its output. A mistake that a grader could catch by mere luck, such as
one that depends on timing or exploits the numbers that the harness generates, must do so with several `seeds`.
"""

import pytest

from grading import EXERCISES, HIDDEN_SEED, ending_with_step, grade, make_work, table_of

MISTAKES = {exercise: table_of(exercise / "solutions/mistakes.toml")["mistake"] for exercise in EXERCISES.values()}
SEEDS = HIDDEN_SEED, 1, 48611, 7_302_519, 864_200_113


@pytest.mark.slow
def test_all_mistakes_still_apply_and_three_of_each_exercise_are_not_in_its_skeleton(folder):
    for exercise, mistakes in MISTAKES.items():
        assert sum(not mistake.get("skeleton") for mistake in mistakes) >= 3, exercise.name
        for number, mistake in enumerate(mistakes):
            make_work(exercise, mistake, folder / f"{exercise.name}-{number}")


@pytest.mark.long("lab")
@pytest.mark.parametrize("exercise, mistake", [pytest.param(exercise, mistake, id=f"{exercise.name}-{number}")
                                               for exercise in MISTAKES for number, mistake in enumerate(MISTAKES[exercise], 1)])
def test_a_mistake_is_caught(harness, folder, exercise, mistake):
    work = make_work(exercise, mistake, folder / "work")
    graded = ending_with_step(exercise, mistake["step"], folder)
    for i in range(mistake.get("seeds", 1)):
        *_, step = grade(harness, graded, work, SEEDS[i])["tests"][1:]
        assert step["score"] == 0, (mistake["what"], SEEDS[i])
        assert mistake["shows"] in " ".join(step["output"].split()), (mistake["what"], SEEDS[i])

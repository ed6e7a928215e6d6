"""Each exercise catches the mistakes that it teaches about.

Each mistake of solutions/mistakes.toml is put into the reference solution by itself. It names a step of the exercise, and a
text (`shows`). That step must then fail, with that text in its output.
"""

import pytest

from grading import EXERCISES, HIDDEN_SEED, ending_with_step, grade, languages_of, solution, table_of

MISTAKES = {exercise: table_of(exercise / "solutions/mistakes.toml")["mistake"] for exercise in EXERCISES.values()}


def make_work(exercise, mistake, work):
    """Copies the reference solution and applies the mistake's replacements. Each one replaces only the first match."""
    solution(exercise, next(each for each in ("python", "c++", "text") if each in languages_of(exercise)), work)
    for old, new in mistake["change"]:
        files = [file for file in work.iterdir() if file.suffix != ".h" and old in file.read_text()]
        assert len(files) == 1, f"{exercise.name}, {mistake['what']}: {len(files)} files of the reference have {old!r}"
        files[0].write_text(files[0].read_text().replace(old, new, 1))
    return work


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
    *_, step = grade(harness, ending_with_step(exercise, mistake["step"], folder), work, HIDDEN_SEED)["tests"][1:]
    assert step["score"] == 0, mistake["what"]
    assert mistake["shows"] in " ".join(step["output"].split()), mistake["what"]

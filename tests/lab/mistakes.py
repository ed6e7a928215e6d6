#!/usr/bin/env python3
"""Checks that each exercise catches the mistakes it teaches about: mistakes.py [--first] HARNESS LAB EXERCISE...

Puts each mistake of solutions/mistakes.toml into the reference solution, one at a time. Each mistake names a step of
the exercise, and a text (`shows`). That step must then fail, with that text in its output.
--first tries only each exercise's first mistake. Otherwise TEST_SAMPLE in the environment chooses a third of them.
"""

import os
import pathlib
import shutil
import sys
import tempfile
import tomllib
from typing import Any

from grades import grade

HIDDEN_SEED = 90417
FEWEST_FURTHER_MISTAKES = 3  # the minimum number of mistakes per exercise, apart from those in the starter code


def make_work(exercise: pathlib.Path, mistake: dict[str, Any], work: pathlib.Path) -> None:
    """Copies the reference solution and applies the mistake's text replacements. Each one replaces only the first
    match."""
    references = [exercise / "solutions" / language for language in ("python", "c++", "text")]
    shutil.copytree(next(each for each in references if each.exists()), work)
    for old, new in mistake["change"]:
        files = [file for file in work.iterdir() if file.suffix != ".h" and old in file.read_text()]
        if len(files) != 1:
            sys.exit(f"{exercise.name}, {mistake['what']}: {len(files)} files of the reference have {old!r}")
        files[0].write_text(files[0].read_text().replace(old, new, 1))


def make_lab(exercise: pathlib.Path, step: int, lab: pathlib.Path) -> int:
    """Makes a lab with a copy of the exercise, cut down to `step` and the earlier steps that it needs. Returns the
    step's number in the copy."""
    copy = lab / exercise.name
    shutil.copytree(exercise, copy)
    text = (copy / "exercise.toml").read_text()
    head, *steps = text.split("[[step]]")
    kept = steps[:step] if tomllib.loads(text)["kind"] == "schedules" else [steps[step - 1]]
    (copy / "exercise.toml").write_text("[[step]]".join([head, *kept]))
    return len(kept)


def is_caught(harness: str, exercise: pathlib.Path, mistake: dict[str, Any]) -> bool:
    number = int(exercise.name[:2])
    with tempfile.TemporaryDirectory() as scratch:
        lab, work = pathlib.Path(scratch) / "lab", pathlib.Path(scratch) / "work"
        step = make_lab(exercise, mistake["step"], lab)
        make_work(exercise, mistake, work)
        result = grade(harness, lab, number, [work], HIDDEN_SEED)["work"]
    tests = result["tests"][step:]  # tests[0] grades the student's written prediction, so step n is tests[n]
    caught = bool(tests) and tests[0]["score"] == 0 and mistake["shows"] in " ".join(tests[0]["output"].split())
    print(f"{'caught' if caught else 'MISSED'}  {number:2}  step {mistake['step']}  {mistake['what']}: {mistake['shows']}")
    if not caught:
        print(result.get("output", ""), *(test["output"] for test in tests), sep="\n")
    sys.stdout.flush()
    return caught


def main() -> int:
    words = sys.argv[1:]
    only_first = words[0] == "--first"
    harness, lab, *numbers = words[1:] if only_first else words
    results = []
    for number in numbers:
        exercise = next(pathlib.Path(lab).glob(f"{int(number):02}-*"))
        mistakes = tomllib.loads((exercise / "solutions" / "mistakes.toml").read_text())["mistake"]
        if sum(not each.get("skeleton") for each in mistakes) < FEWEST_FURTHER_MISTAKES:
            sys.exit(f"{exercise.name} lists fewer than {FEWEST_FURTHER_MISTAKES} mistakes beside those of its skeleton")
        if "TEST_SAMPLE" in os.environ and not only_first:
            mistakes = mistakes[int(os.environ["TEST_SAMPLE"]) % 3 :: 3]
        results += [is_caught(harness, exercise, each) for each in (mistakes[:1] if only_first else mistakes)]
    print(f"{sum(results)} of {len(results)} mistakes were caught")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())

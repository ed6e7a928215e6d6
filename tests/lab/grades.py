#!/usr/bin/env python3
"""Grades the lab's own solutions and starter code: grades.py [--one-language] HARNESS LAB EXERCISE...

Each solution must get the points listed in solutions/points.toml. The starter code ("skeleton") must run, but fail
every check and get no points. Its first failure must contain the text of `skeleton-shows` in points.toml.
With TEST_SAMPLE in the environment, it grades the first solution and a third of the others and of the skeletons.
"""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import tomllib
from typing import Any


def grade(
    harness: str, lab: pathlib.Path, number: int, folders: list[pathlib.Path], seed: int = 1
) -> dict[str, dict[str, Any]]:
    """Grades the folders, and returns the results keyed by folder name."""
    command = [harness, "lab", "grade", str(number), *map(str, folders), "--lab", str(lab), "--seed", str(seed), "--json"]
    done = subprocess.run(command, stdout=subprocess.PIPE, check=True, text=True)
    results = json.loads(done.stdout)
    return {each["submission"]: each for each in (results if isinstance(results, list) else [results])}


def try_exercise(harness: str, lab: pathlib.Path, number: int, one_language: bool) -> list[str]:
    """Returns a complaint for each result that differs from what is expected."""
    folder = next(lab.glob(f"{number:02}-*"))
    expected = tomllib.loads((folder / "solutions" / "points.toml").read_text())
    shows = expected.pop("skeleton-shows")
    hard_seeds = expected.pop("hard-seeds", [])  # the first solution must keep its points with these, too
    starts = sorted((folder / "start").iterdir(), key=lambda start: start.name != "python")
    if one_language:  # keep only one skeleton, in Python if there is one
        others = {start.name for start in starts[1:]}
        starts = starts[:1]
        expected = {name: points for name, points in expected.items() if name not in others}
    with tempfile.TemporaryDirectory() as scratch:
        works = []
        for name in expected:
            work = pathlib.Path(scratch) / name
            shutil.copytree(folder / "solutions" / name, work)
            (work / "prediction.txt").write_text("yes\n")
            works.append(work)
        for start in starts:
            work = pathlib.Path(scratch) / f"start-{start.name}"
            shutil.copytree(start, work)
            works.append(work)
            expected[work.name] = 0
        if "TEST_SAMPLE" in os.environ:
            works = works[:1] + works[1 + int(os.environ["TEST_SAMPLE"]) % 3 :: 3]
            expected = {work.name: expected[work.name] for work in works}
            starts = [start for start in starts if f"start-{start.name}" in expected]
        grades = grade(harness, lab, number, works)
        scores = {seed: grade(harness, lab, number, works[:1], seed)[works[0].name]["score"] for seed in hard_seeds}
    wrong = [f"exercise {number}, seed {seed}: {got} points" for seed, got in scores.items() if got != expected[works[0].name]]
    for name, points in expected.items():
        if grades[name]["score"] != points:
            wrong.append(f"exercise {number}, {name}: {points} points expected, not {json.dumps(grades[name], indent=2)}")
    for start in starts:
        skeleton = grades[f"start-{start.name}"]
        # tests[0] grades the student's written prediction of the outcome. tests[1] grades the exercise's first step.
        if not any(shows in " ".join(step["output"].split()) for step in skeleton["tests"][1:2]):
            wrong.append(f'exercise {number}, skeleton in {start.name}: no "{shows}" in {json.dumps(skeleton, indent=2)}')
    return wrong


def main() -> int:
    words = sys.argv[1:]
    one_language = words[0] == "--one-language"
    harness, lab, *numbers = words[1:] if one_language else words
    wrong = [
        each for number in numbers for each in try_exercise(harness, pathlib.Path(lab), int(number), one_language)
    ]
    print("\n".join(wrong) or "as expected")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())

"""Replays the schedules of this folder in the simulated world: schedules_test.py HARNESS [CLASS].

Each schedule here once exposed a bug in the node or the harness, and former_bugs.toml says how to put that bug back.
Each schedule in planted/ is named after a planted bug. A schedule must be invalid with its bug, and valid without it.
"""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from mutant import FORMER_BUGS, HERE, build_mutant, edited_sources, former_bugs

HARNESS = Path(sys.argv.pop(1)).resolve()
VALID, INVALID = 0, 1
SCHEDULES = sorted(file for file in HERE.glob("*.txt") if file.name != "CMakeLists.txt")


class Replay(unittest.TestCase):
    def expect(self, exit_code: int, program: Path, schedule: Path, *flags: str, bugs: str = "") -> str:
        """Returns the violations that the run found, one in each line."""
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([program, "run", "--sim", "--json", "--schedule", schedule, *flags], cwd=folder,
                                  env=os.environ | {"FORMER_BUGS": bugs}, capture_output=True, text=True)
        self.assertEqual(done.returncode, exit_code, done.stderr)
        results = [result for result in json.loads(done.stdout)["results"] if result["verdict"] == "invalid"]
        return "\n".join(f"{result['checker']}: {each['anomaly']}: {each['explanation']}"
                         for result in results for each in result["witnesses"])


class Short(Replay):
    def test_each_schedule_of_a_former_bug_is_valid(self) -> None:
        for schedule in SCHEDULES:
            with self.subTest(schedule.stem):
                self.expect(VALID, HARNESS, schedule)

    def test_each_schedule_has_a_bug_whose_edits_still_apply(self) -> None:
        self.assertCountEqual([name for bug in former_bugs() for name in bug.schedules], [file.stem for file in SCHEDULES])
        for bug in former_bugs():
            self.assertTrue(bug.edits and bug.anomaly or bug.unreached, bug.name)
        edited_sources(FORMER_BUGS)  # fails if an edit does not apply

    def test_the_edits_of_the_mutation_benchmark_still_apply(self) -> None:
        self.assertTrue(edited_sources(HERE.parent / "bench/mutants.toml"))

    def test_each_schedule_of_a_planted_bug_is_invalid_with_it_and_valid_without_it(self) -> None:
        schedules = sorted(HERE.glob("planted/*.txt"))
        self.assertTrue(schedules)
        for schedule in schedules:
            with self.subTest(schedule.stem):
                self.expect(INVALID, HARNESS, schedule, "--bug", schedule.stem)
                self.expect(VALID, HARNESS, schedule, "--bug", "")


class Long(Replay):
    def test_each_schedule_fails_when_its_bug_is_put_back(self) -> None:
        mutant = build_mutant(HARNESS.parents[1], Path(self.enterContext(tempfile.TemporaryDirectory())), optimised=False)
        for bug in former_bugs():
            for name in [] if bug.unreached else bug.schedules:
                with self.subTest(name):
                    schedule, needed = HERE / f"{name}.txt", " ".join(bug.needs)
                    self.assertRegex(self.expect(INVALID, mutant, schedule, bugs=f"{bug.name} {needed}"), bug.anomaly)
                    self.expect(VALID, mutant, schedule, bugs=needed)


unittest.main()

"""Follows the pages of exercises as a student does, and compares what they promise with what happens.

    pages_test.py HARNESS LAB
"""

import os
import re
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

HARNESS, LAB = (str(Path(each).resolve()) for each in sys.argv[1:3])


class Pages(unittest.TestCase):
    def start(self, number: int, student: str = "anna") -> Path:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.harness(Path(scratch.name), f"lab start {number} --student {student}")
        return next(Path(scratch.name).iterdir())

    def harness(self, folder: Path, command: str) -> str:
        """Returns the output on one line."""
        environment = os.environ | {"DYNAMOCS_LAB": LAB}
        done = subprocess.run([HARNESS, *command.split()], cwd=folder, env=environment, capture_output=True, text=True)
        self.assertIn(done.returncode, (0, 1), f"{command}: exit code {done.returncode}\n{done.stdout}{done.stderr}")
        return " ".join(done.stdout.split())

    def test_every_student_sees_the_cut_and_where_the_winning_cart_came_from(self) -> None:
        evenings = set()
        for student in range(16):
            work = self.start(1, f"student-{student}")
            evening = (work / "evening.txt").read_text()
            evenings.add(evening)
            commands = re.findall(r"^    harness ((?:run|story) .*?)(?:  .*)?$", (work / "README.md").read_text(), re.MULTILINE)
            verdict, story, *_ = (self.harness(work, command) for command in commands)
            _, _, (during, stand_in), (after, replica) = re.findall(r"cart:1 (\w+) \d via (n\d)", evening)
            self.assertIn("2 of 4 additions", verdict)
            self.assertRegex(story, f"adds 1 x milk .* is cut.* adds 1 x {during} .*{stand_in} has never seen 1 x milk")
            (work / "answers.toml").write_text(
                f'lost = "cart:1 eggs"\nwritten_on = "{stand_in}"\nreplaced_by = "{after}"\n'
                f'last_on = "{"n4" if replica == "n3" else "n3"}"\nwithout_cut = 0\n'
            )
            self.assertIn("All promises kept", self.harness(work, "lab check"))
        self.assertGreater(len(evenings), 12)
        answers = work / "answers.toml"  # the story's row names the lost item too, which is not the answer
        answers.write_text(answers.read_text().replace(f'replaced_by = "{after}"', 'replaced_by = "eggs"'))
        self.assertIn("not overwritten by a write of eggs", self.harness(work, "lab check"))

    def test_the_check_asks_for_the_letter_until_it_is_written(self) -> None:
        work = self.start(1)
        self.assertIn("letter.txt is not written yet", self.harness(work, "lab check"))
        with open(work / "letter.txt", "a") as letter:
            letter.write("We are sorry.\n")
        self.assertNotIn("letter.txt", self.harness(work, "lab check"))

    def test_exercise_2_prints_the_schedule_that_its_page_quotes(self) -> None:
        work = self.start(2)
        quoted = re.findall(r"^    (@\d.*)", (work / "README.md").read_text(), re.MULTILINE)
        self.assertEqual(len(quoted), 2)
        self.assertIn(" ".join([*quoted, "The same id"]), self.harness(work, "lab check"))

    def test_the_story_of_exercise_8_shows_the_read_and_its_repair(self) -> None:
        self.assertRegex(self.harness(self.start(8), "lab check"), "process 1 reads door through n1.* ○ n3 .* by read repair")

    def test_the_first_check_prints_the_output_that_the_page_quotes(self) -> None:
        shrink_seconds = 10  # the default of `fuzz reconcile --shrink-time`
        quoting = []
        for number in (3, 4, 5, 6, 7, 9, 10, 11, 12, 13, 14, 15, 16, 17):
            page = next(Path(LAB).glob(f"{number:02}-*/README.md")).read_text()
            quoted = " ".join(re.findall(r"^    (?!harness |cd |cat )(\S.*)", page, re.MULTILINE)).split()
            if not quoted:
                continue
            quoting.append(number)
            with self.subTest(exercise=number):
                work, began = self.start(number), time.monotonic()
                output = self.harness(work, "lab check")
                # Only histories are shrunk here, and the check does not say whether that finished.
                if "this history fails" in output and time.monotonic() - began >= shrink_seconds:
                    self.skipTest("the machine is so busy that shrinking may have been cut short")
                self.assertRegex(output, f" {re.escape(' '.join(quoted))}[ ,.;:]")
        self.assertEqual(quoting, [3, 4, 5, 6, 7, 15, 16, 17])

    def test_each_page_lists_the_steps_of_its_check_with_their_points(self) -> None:
        for description in sorted(Path(LAB).glob("*/exercise.toml")):
            page = (description.parent / "README.md").read_text()
            if "| promise | points |" in page and "strange" not in description.parent.name:  # that page has one row for five
                steps = re.findall(r'^promise = "(.*)"\npoints = (\d+)', description.read_text(), re.MULTILINE)
                listed = re.findall(r"^\| ([^|]*) \| (\d+) \|", page.partition("| a prediction | 1 |")[2], re.MULTILINE)
                self.assertEqual(listed, steps, description.parent.name)


unittest.main(argv=sys.argv[:1])

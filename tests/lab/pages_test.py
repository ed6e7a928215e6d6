"""Follows the pages of exercises as a student does, and compares what they promise with what happens."""

import os
import re
import subprocess
import tempfile
from pathlib import Path

import pytest

from support.programs import HARNESS, TREE, InFolder, expect_exit

pytestmark = pytest.mark.slow

LAB = str(TREE / "lab")
CHECK = "lab check --time 10m"  # the default of 20 s is too short on a busy machine


class Student(InFolder):
    def start(self, number: int, student: str = "anna") -> Path:
        scratch = Path(tempfile.mkdtemp(dir=self.folder))
        self.harness(scratch, f"lab start {number} --student {student}")
        return next(scratch.iterdir())

    def harness(self, folder: Path, command: str) -> str:
        """Returns the output on one line."""
        environment = os.environ | {"DYNAMOCS_LAB": LAB}
        done = subprocess.run([HARNESS, *command.split()], cwd=folder, env=environment, capture_output=True, text=True)
        expect_exit(done.returncode, (0, 1), f"{command}: exit code {done.returncode}\n{done.stdout}{done.stderr}")
        assert command != CHECK or len(done.stdout.splitlines()) <= 40, done.stdout
        return " ".join(done.stdout.split())


@pytest.mark.together
class TestPages(Student):
    def test_every_student_sees_the_cut_and_where_the_winning_cart_came_from(self) -> None:
        evenings = set()
        for student in range(16):
            work = self.start(1, f"student-{student}")
            evening = (work / "evening.txt").read_text()
            evenings.add(evening)
            commands = re.findall(r"^    harness ((?:run|story) .*?)(?:  .*)?$", (work / "README.md").read_text(), re.MULTILINE)
            verdict, story, *_ = (self.harness(work, command) for command in commands)
            _, _, (during, stand_in), (after, replica) = re.findall(r"cart:1 (\w+) \d via (n\d)", evening)
            assert "2 of 4 additions" in verdict
            assert re.search(f"adds 1 x milk .* is cut.* adds 1 x {during} .*{stand_in} has never seen 1 x milk", story)
            (work / "answers.toml").write_text(
                f'lost = "cart:1 eggs"\nwritten_on = "{stand_in}"\nreplaced_by = "{after}"\n'
                f'last_on = "{"n4" if replica == "n3" else "n3"}"\nwithout_cut = 0\n'
            )
            assert "All promises kept" in self.harness(work, CHECK)
        assert len(evenings) > 12
        answers = work / "answers.toml"  # the story's row names the lost item too, which is not the answer
        answers.write_text(answers.read_text().replace(f'replaced_by = "{after}"', 'replaced_by = "eggs"'))
        assert "not overwritten by a write of eggs" in self.harness(work, CHECK)

    def test_the_check_asks_for_the_letter_until_it_is_written(self) -> None:
        work = self.start(1)
        assert "letter.txt is not written yet" in self.harness(work, CHECK)
        with open(work / "letter.txt", "a") as letter:
            letter.write("We are sorry.\n")
        assert "letter.txt" not in self.harness(work, CHECK)

    def test_each_page_lists_the_steps_of_its_check_with_their_points(self) -> None:
        for description in sorted(Path(LAB).glob("*/exercise.toml")):
            page = (description.parent / "README.md").read_text()
            if "| promise | points |" in page and "strange" not in description.parent.name:  # that page has one row for five
                steps = re.findall(r'^promise = "(.*)"\npoints = (\d+)', description.read_text(), re.MULTILINE)
                listed = re.findall(r"^\| ([^|]*) \| (\d+) \|", page.partition("| a prediction | 1 |")[2], re.MULTILINE)
                assert listed == steps, description.parent.name


@pytest.mark.alone  # the pages quote fully shrunk failures, and `lab check` shrinks for at most 12 s of wall time
@pytest.mark.together
class TestShrunkFailures(Student):
    def test_exercise_2_prints_the_schedule_that_its_page_quotes(self) -> None:
        work = self.start(2)
        quoted = re.findall(r"^    (@\d.*)", (work / "README.md").read_text(), re.MULTILINE)
        assert len(quoted) == 2
        assert " ".join([*quoted, "The same id"]) in self.harness(work, CHECK)

    def test_the_story_of_exercise_8_shows_the_read_and_its_repair(self) -> None:
        assert re.search("process 1 reads door through n1.* ○ n3 .* by read repair", self.harness(self.start(8), CHECK))

    def test_the_first_check_prints_the_output_that_the_page_quotes(self) -> None:
        quoting = []
        for number in (3, 4, 5, 6, 7, 9, 10, 11, 12, 13, 14, 15, 16, 17):
            page = next(Path(LAB).glob(f"{number:02}-*/README.md")).read_text()
            quoted = " ".join(re.findall(r"^    (?!harness |cd |cat )(\S.*)", page, re.MULTILINE)).split()
            if not quoted:
                continue
            quoting.append(number)
            print(number)
            output = self.harness(self.start(number), CHECK)
            assert re.search(f" {re.escape(' '.join(quoted))}[ ,.;:]", output)
        assert quoting == [3, 4, 5, 6, 7, 15, 16, 17]

"""Exercises 21 to 24: any correct design gets full marks.

A design in classics/ extends the starter, not the reference. Its class Mine is the node.
"""

import re
import shutil
import subprocess

import pytest

from grading import EXERCISES, HIDDEN_SEED, grade, solution, starter
from support.programs import HARNESS, TREE

LONG = pytest.mark.long("lab")
DESIGNS = TREE / "tests/lab/classics"


def work_of_design(design, work):
    starter(EXERCISES[int(design.name[:2])], "python", work)
    node = work / "node.py"
    (work / "starter.py").write_text(node.read_text().replace("Node().run()", ""))
    node.write_text(f"#!/usr/bin/env python3\n{design.read_text()}\nMine().run()\n")
    shutil.copy(DESIGNS / "durable_banks.py", work)
    return work


@LONG
@pytest.mark.parametrize("seed", [1, 48611, HIDDEN_SEED])
@pytest.mark.parametrize("name", ["21", "22", "23", "24", *sorted(design.stem for design in DESIGNS.glob("2*.py"))])
def test_a_correct_design_gets_all_points(harness, folder, name, seed):
    exercise, work = EXERCISES[int(name[:2])], folder / "work"
    if name.isdigit():
        solution(exercise, "python", work)
    else:
        work_of_design(DESIGNS / f"{name}.py", work)
    assert grade(harness, exercise, work, seed)["score"] == 9


# Each keeps one promise of exercise 22, in the starter's place.
ONLY_OWN_POSTS = """
class Mine(Node):
    own = set()

    def add(self, message):
        self.own.add(message["body"]["element"])
        super().add(message)

    def reply(self, message, body):
        super().reply(message, body | {"token": sorted(self.own)} if "token" in body else body)

    def resume(self, message):
        if not self.shown >= set(message["body"]["token"]):
            return self.reply(message, {"type": "error", "code": 11})
        self.own.update(message["body"]["token"])
        super().resume(message)
"""
ONLY_READ_POSTS = ONLY_OWN_POSTS.replace("add(self", "read(self").replace("().add(", "().read(").replace(
    'self.own.add(message["body"]["element"])', "self.own.update(self.shown)")
ONLY_CAUSAL_DELIVERY = """
class Mine(Node):
    def insist(self, dest, body):
        super().insist(dest, body | {"before": list(self.shown)})

    def posted(self, message):
        self.shown.update(message["body"]["before"])
        super().posted(message)
"""


@LONG
@pytest.mark.parametrize("design, points", [(ONLY_OWN_POSTS, [2, 0, 1, 0, 0]), (ONLY_READ_POSTS, [0, 1, 1, 0, 0]),
                                            (ONLY_CAUSAL_DELIVERY, [0, 0, 0, 3, 0])], ids=["writes", "reads", "delivery"])
def test_each_promise_of_exercise_22_earns_its_points_by_itself(harness, folder, design, points):
    (folder / "22.py").write_text(f"from starter import Node\n{design}")
    result = grade(harness, EXERCISES[22], work_of_design(folder / "22.py", folder / "work"), HIDDEN_SEED)
    assert [step["score"] for step in result["tests"][1:]] == points


@LONG
def test_the_run_on_the_page_of_exercise_24_shows_what_still_blocks(harness, folder):
    work = solution(EXERCISES[24], "python", folder / "work")
    shutil.copytree(EXERCISES[24] / "checks", work / ".checks")
    commands = re.findall(r"(?m)^    (.*)", (EXERCISES[24] / "README.md").read_text().partition("## See what still")[2])
    script = "\n".join([f'harness() {{ "{HARNESS}" "$@"; }}', *commands])
    output = subprocess.run(["bash", "-c", script], cwd=work, capture_output=True, text=True).stdout
    print(output)
    assert "Two-phase commit blocks" in output and "n1 is killed" in output

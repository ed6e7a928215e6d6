"""Follows docs/start/tutorial.md in an empty folder, and each guide up to its first result.

In the tutorial, a block of Python is saved as kv.py, and a diff changes one of its lines. A line that begins with `$ ` has a
command, and its exit code in a comment unless that is 0. Its output follows, in which `…` stands for any text.
"""

import re
import subprocess
from pathlib import Path

import pytest

from support.programs import PROGRAMS, TREE, needs_program, needs_simulated_targets

BLOCK = re.compile(r"^```(\w+)\n(.*?)^```", re.MULTILINE | re.DOTALL)
# Other tests run the examples of replicas.md and targets.md, whose real partitions take long.
GUIDES = ["debugging", "fuzzing", "maelstrom", "models", "nightly", "reconcile", "scenarios", "simulated-stores", "test-suites",
          "transactions"]
WITH_REDIS = {"debugging", "nightly", "simulated-stores"}


def run(block: str, folder: Path) -> None:
    command, _, shown = block.removeprefix("$ ").replace("\\\n", "").partition("\n")
    done = subprocess.run(command, shell=True, cwd=folder, encoding="utf-8", stdout=subprocess.PIPE, check=False)
    print(f"$ {command}\n{done.stdout}", flush=True)
    assert done.returncode == int(command.partition("# exit code ")[2] or 0)
    pattern = ".*".join(re.escape(" ".join(part.split())) for part in shown.split("…"))
    assert re.fullmatch(pattern, " ".join(done.stdout.split())), f"the page shows other output:\n{shown}"


@pytest.mark.slow
def test_the_tutorial_prints_what_it_shows(folder):
    page, store, commands = (TREE / "docs/start/tutorial.md").read_text("utf-8"), folder / "kv.py", 0
    for language, block in BLOCK.findall(page):
        if language == "python":
            store.write_text(block)
        elif language == "diff":
            old, new = (line[1:] for line in block.splitlines())
            store.write_text(store.read_text().replace(old, new))
        elif block.startswith("$ "):
            run(block, folder)
            commands += 1
    assert commands == page.count("\n$ ") > 0


@pytest.mark.together
@pytest.mark.parametrize("guide", [*GUIDES, "applications", "replicas", "targets"])
def test_a_guide_shows_a_result_within_500_words(guide):
    page = (TREE / f"docs/guides/{guide}.md").read_text("utf-8")
    first = next(block for block in BLOCK.finditer(page) if block[2].startswith("$ "))
    assert len(page[:first.end()].split()) <= 500


@pytest.mark.slow
@pytest.mark.parametrize("guide", GUIDES)
def test_a_guide_prints_what_it_shows(guide, folder):
    if guide in WITH_REDIS:
        needs_simulated_targets()
        needs_program("redis-server")
    if guide == "debugging":
        needs_program("gdb")
    (folder / "bin").symlink_to(PROGRAMS)
    (folder / "docs").symlink_to(TREE / "docs")
    page = (TREE / f"docs/guides/{guide}.md").read_text("utf-8")
    for name, text in re.findall(r"Save this as `(\S+)`[^`]*```\w+\n(.*?)```", page, re.DOTALL):
        (folder / name).write_text(text)
    commands = [command for _, block in BLOCK.findall(page) for command in re.split(r"(?m)^\$ ", block)[1:]]
    assert commands
    for command in commands:
        run(command, folder)

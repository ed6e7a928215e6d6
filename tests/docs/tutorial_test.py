"""Follows docs/start/tutorial.md in an empty folder.

A block of Python is saved as kv.py, and a diff changes one of its lines. A block that begins with `$ ` has a command,
its exit code in a comment unless that is 0, and its output, in which `…` stands for any text.
"""

import re
import subprocess
from pathlib import Path

import pytest

from support.programs import TREE


def run(block: str, folder: Path) -> None:
    command, _, shown = block.removeprefix("$ ").partition("\n")
    done = subprocess.run(command, shell=True, cwd=folder, encoding="utf-8", stdout=subprocess.PIPE, check=False)
    print(f"$ {command}\n{done.stdout}", flush=True)
    assert done.returncode == int(command.partition("# exit code ")[2] or 0)
    pattern = ".*".join(re.escape(" ".join(part.split())) for part in shown.split("…"))
    assert re.fullmatch(pattern, " ".join(done.stdout.split())), f"the page shows other output:\n{shown}"


@pytest.mark.slow
def test_the_tutorial_prints_what_it_shows(folder):
    page, store, commands = (TREE / "docs/start/tutorial.md").read_text("utf-8"), folder / "kv.py", 0
    for language, block in re.findall(r"^```(\w+)\n(.*?)^```", page, re.MULTILINE | re.DOTALL):
        if language == "python":
            store.write_text(block)
        elif language == "diff":
            old, new = (line[1:] for line in block.splitlines())
            store.write_text(store.read_text().replace(old, new))
        elif block.startswith("$ "):
            run(block, folder)
            commands += 1
    assert commands == page.count("\n$ ") > 0

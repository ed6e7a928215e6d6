"""Runs `harness fuzz reconcile` on the programs of rows.py, and replays what it finds."""

import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from rows import ROWS
from support.programs import PROGRAMS, TREE, needs_program

HERE = Path(__file__).resolve().parent
FOLDERS = [HERE, TREE / "docs/examples/reconcile", TREE / "tests/crdts"]


def command_of(program: str, work: Path) -> list[str]:
    """Returns the harness's flags for running `program`."""
    if not program:
        return []
    name, *arguments = program.split()
    file = next(folder / name for folder in FOLDERS if (folder / name).exists())
    words = [sys.executable, "-B", str(file)]
    if file.suffix == ".cc":
        words = [str(PROGRAMS / "counter_starter")]
    if file.suffix == ".go":
        needs_program("go")
        words = [str(work / "starter")]
        subprocess.run(["go", "build", "-o", words[0], file], check=True)
    if file.suffix == ".js":
        needs_program("node")
        if file.parent.name == "crdts":
            needs_program("npm")
            file = Path(subprocess.check_output([TREE / "tests/setup/npm.sh", "crdts"], text=True).strip()) / name
        words = ["node", str(file)]
    return ["--reconciler", shlex.join(words + arguments)]


@pytest.mark.parametrize("row", [pytest.param(row, id=name, marks=row.tier) for name, row in ROWS.items()])
def test_reconcile(harness, row):
    def reconcile(program, flags, exit_code):
        ended = harness("fuzz reconcile --json", *flags, *command_of(program, harness.folder), expect=exit_code)
        assert "\x1b" not in ended.stderr, "a control character reached the terminal"
        return ended

    ended = reconcile(row.program, shlex.split(row.flags), row.exit_code)
    for text in row.says:
        assert text in " ".join(ended.stderr.split()), f"it does not say: {text}"
    if row.most_steps == 0:
        return
    for result in ended.json:
        failure = result["failure"]
        assert failure, f"{result['kind']} passes"
        assert len(failure["steps"]) <= row.most_steps, f"{len(failure['steps'])} steps, and {row.most_steps} are enough"
        assert failure["text"] in result["wrong"]
        replay = ["--replay", failure["file"], "--timeout", "2s" if failure["cause"] == "timeout" else "60s"]
        again = reconcile(row.program, replay, 1).json[0]["failure"]
        assert (again["cause"], again["steps"]) == (failure["cause"], failure["steps"]), "the replay differs"
        if row.mended:
            reconcile(row.mended, replay, 0)
            reconcile(row.mended, [*shlex.split(row.flags), "--histories", str(max(100, result["tried"]))], 0)

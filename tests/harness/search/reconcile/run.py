"""Runs one row of table.py: run.py HARNESS CPP_STARTER ROW. `run.py --list` and `run.py --list-long` print the names
of the rows."""

import json
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from table import LONG_ROWS, ROWS, Row

HERE = Path(__file__).resolve().parent
TREE = HERE.parents[3]
FOLDERS = [HERE, TREE / "docs/examples/reconcile", TREE / "tests/crdts"]
SKIPPED = 77


def need(tool: str) -> None:
    if shutil.which(tool) is None:
        print(f"{tool} is not installed")
        sys.exit(SKIPPED)


def command_of(program: str, cpp_starter: str, work: Path) -> list[str]:
    """Returns the harness's flags for running `program`."""
    if not program:
        return []
    name, *arguments = program.split()
    file = next(folder / name for folder in FOLDERS if (folder / name).exists())
    words = [sys.executable, "-B", str(file)]
    if file.suffix == ".cc":
        words = [cpp_starter]
    if file.suffix == ".go":
        need("go")
        words = [str(work / "starter")]
        subprocess.run(["go", "build", "-o", words[0], file], check=True)
    if file.suffix == ".js":
        need("node")
        if file.parent.name == "crdts":
            need("npm")
            file = Path(subprocess.check_output([TREE / "tests/setup/npm.sh", "crdts"], text=True).strip()) / name
        words = ["node", str(file)]
    return ["--reconciler", shlex.join(words + arguments)]


def check(harness: str, cpp_starter: str, row: Row, work: Path) -> None:
    def reconcile(program: str, flags: list[str], exit_code: int) -> subprocess.CompletedProcess[str]:
        words = [harness, "fuzz", "reconcile", "--json", *flags, *command_of(program, cpp_starter, work)]
        ended = subprocess.run(words, cwd=work, capture_output=True, text=True, check=False)
        print("$", shlex.join(words), "\n" + ended.stderr, flush=True)
        assert ended.returncode == exit_code, f"exit code {ended.returncode}, not {exit_code}"
        assert "\x1b" not in ended.stderr, "a control character reached the terminal"
        return ended

    ended = reconcile(row.program, shlex.split(row.flags), row.exit_code)
    for text in row.says:
        assert text in " ".join(ended.stderr.split()), f"it does not say: {text}"
    if row.most_steps == 0:
        return
    for result in json.loads(ended.stdout):
        failure = result["failure"]
        assert failure, f"{result['kind']} passes"
        assert len(failure["steps"]) <= row.most_steps, f"{len(failure['steps'])} steps, and {row.most_steps} are enough"
        assert failure["text"] in result["wrong"]
        replay = ["--replay", failure["file"], "--timeout", "2s" if failure["cause"] == "timeout" else "60s"]
        again = json.loads(reconcile(row.program, replay, 1).stdout)[0]["failure"]
        assert (again["cause"], again["steps"]) == (failure["cause"], failure["steps"]), "the replay differs"
        if row.mended:
            reconcile(row.mended, replay, 0)
            reconcile(row.mended, [*shlex.split(row.flags), "--histories", str(max(100, result["tried"]))], 0)


def main() -> None:
    if sys.argv[1] in ("--list", "--list-long"):
        print("\n".join(ROWS if sys.argv[1] == "--list" else LONG_ROWS))
        return
    harness, cpp_starter, name = sys.argv[1:]
    with tempfile.TemporaryDirectory() as work:
        check(harness, cpp_starter, (ROWS | LONG_ROWS)[name], Path(work))


main()

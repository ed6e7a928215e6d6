"""Finds and runs the programs under test."""

import functools
import json
import os
import shlex
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest

TREE = Path(__file__).resolve().parents[2]
EXAMPLES = TREE / "docs/examples"
BUILD = TREE / "build/release"
PROGRAMS = BUILD / "bin"
HARNESS = str(PROGRAMS / "harness")
VALID, INVALID, UNKNOWN, BAD_INPUT = 0, 1, 2, 254
ANY_VERDICT = (VALID, INVALID, UNKNOWN)
CAN_SIMULATE_TARGETS = os.uname().machine == "x86_64"


class Undecided(AssertionError):
    """The harness said unknown where a test expected a verdict. Only this failure gets a second try (attempts.py)."""


def expect_exit(code, expected, output=""):
    """`expected` is an exit code of the harness, or a tuple of them."""
    __tracebackhide__ = True
    if code not in (expected if isinstance(expected, tuple) else (expected,)):
        raise (Undecided if code == UNKNOWN else AssertionError)(f"exit code {code}, but expected {expected}\n{output}")


@dataclass(repr=False)
class Ended:
    code: int
    stdout: str
    stderr: str

    @property
    def text(self):
        """All that it printed, on one line."""
        return " ".join((self.stdout + self.stderr).split())

    @functools.cached_property
    def json(self):
        return json.loads(self.stdout)

    @property
    def results(self):
        """The results of `run --json` or `check --json`, by the names of their checkers."""
        return {result["checker"]: result for result in self.json["results"]}

    @property
    def violated(self):
        return {checker for checker, result in self.results.items() if result["verdict"] == "invalid"}


class Harness:
    """Runs the harness in a folder. It prints each command and its output, which pytest shows if the test fails."""

    def __init__(self, folder, program=HARNESS):
        self.folder, self.program, self.latest = folder, program, folder / "store/latest"

    def __call__(self, words, *more, expect=VALID, **environment):
        """Splits `words` as a shell does. Each of `more` is one argument."""
        __tracebackhide__ = True
        command = [str(self.program), *shlex.split(words), *map(str, more)]
        done = subprocess.run(command, cwd=self.folder, env=os.environ | environment, capture_output=True, text=True)
        print("$", shlex.join(command), "\n" + ("" if "--json" in command else done.stdout) + done.stderr)
        expect_exit(done.returncode, expect)
        return Ended(done.returncode, done.stdout, done.stderr)

    def history(self):
        return [json.loads(line) for line in (self.latest / "history.jsonl").read_text().splitlines()]


class InFolder:
    """A base for classes of tests whose helper methods need the fixtures."""

    @pytest.fixture(autouse=True)
    def in_folder(self, folder, resources):
        self.folder, self.resources = folder, resources


@functools.cache
def listed(kind):
    """The entries of `harness list KIND`, by their names."""
    return {each["name"]: each for each in json.loads(subprocess.check_output([HARNESS, "list", kind, "--json"]))}


def flags_for_bug(bug):
    """The flags of the run that `harness list bugs` recommends for a planted bug, without --bug."""
    return listed("bugs")[bug]["command"].partition(f" --bug {bug} ")[2].split()


def needs_program(name):
    """`name` is a program on PATH, or an absolute path."""
    if not (os.path.exists(name) if os.path.isabs(name) else shutil.which(name)):
        pytest.skip(f"{name} is not installed")


def needs_faults(*kinds):
    """Skips the test unless the machine allows these kinds of `harness-faults probe`."""
    for kind in kinds:
        probe = subprocess.run([PROGRAMS / "harness-faults", "probe", kind], capture_output=True, text=True)
        if probe.returncode != 0:
            pytest.skip(probe.stderr)


def needs_simulated_targets():
    if not CAN_SIMULATE_TARGETS:
        pytest.skip("the nodes of a target file can only be simulated on x86-64")
    needs_faults("cuts", "clock")  # for namespaces and ptrace

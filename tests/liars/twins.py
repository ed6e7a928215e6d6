"""Tests that shrinking keeps a run legal: the correct twin of a faulty store passes the schedule that was shrunk for the
faulty one.

    twins.py HARNESS --planted PATTERN [COUNT]     the bugs of the built-in store whose names match the regular expression
    twins.py HARNESS --faulty PATTERN [COUNT]      the faulty stores of table.py, named ROW:LIE

COUNT takes a sample. With TEST_SAMPLE in the environment, that chooses the sample, and COUNT is at most 4.
"""

import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from case import INVALID, UNKNOWN, VALID, Case, fault_flags, store_flags
from table import MAELSTROM, TARGET_FILES

HARNESS = str(Path(sys.argv[1]).resolve())
SHRINK_TIME = "20s"


@dataclass
class Store:
    """`flags` writes what the store needs into a folder, and returns the flags of a run of the store, or of its correct
    twin. If a search with the flags `search` finds a failure, that is shrunk instead, because its run is much shorter."""

    flags: Callable[[Path, bool], list[str]]
    search: tuple[str, ...] = ()


def harness(folder: Path, *arguments: str) -> "subprocess.CompletedProcess[str]":
    return subprocess.run([HARNESS, *arguments], cwd=folder, capture_output=True, text=True, check=False)


def planted(name: str, flags: list[str]) -> Store:
    world = [] if "--sim" in flags or name == "skip-sync" else ["--sim"]
    search = ("--bug", name, "--runs", "500", "--jobs", "1", "--first-only") if name != "skip-sync" else ()
    return Store(lambda _, correct: [*flags, *world, "--bug", "" if correct else name], search)


def faulty(case: Case) -> Store:
    def flags(folder: Path, correct: bool) -> list[str]:
        words = store_flags(folder, case)
        if "--bin" in words:
            words = [word.replace(f"' {case.habit} ", "' honest ") if correct else word for word in words]
        else:  # each simulated run has a /dev/shm of its own, so no run finds the journal of another
            text = (folder / "store.toml").read_text().replace(str(folder / "journal"), "/dev/shm/journal")
            (folder / "store.toml").write_text(text.replace(f'"{case.habit}"', '"honest"') if correct else text)
            words.append("--sim")
        faults = fault_flags(case)
        return [*words, *faults, "--nodes", "3", "--time-limit", "6s" if "membership" in faults else "2s"]

    return Store(flags)


def values_of(flags: list[str], *names: str) -> list[str]:
    return [word for name in names if name in flags for word in (name, flags[flags.index(name) + 1])]


def shrink(store: Store, folder: Path, world: list[str]) -> Path | None:
    """Returns the shrunk schedule of a failure. Short runs are tried first, so that the time for shrinking suffices to
    reach the steps that change settings, which are the ones that could make a run illegal."""
    if store.search:
        harness(folder, "fuzz", *store.search, "--shrink-time", SHRINK_TIME)
    if found := next(folder.glob("store/fuzz/*/*/schedule.txt"), None):
        return found
    flags = store.flags(folder, False)
    attempts = [["--seed", "1", "--rate", rate] for rate in ("10", "40") if "--rate" not in flags]
    attempts += [["--seed", seed] for seed in "12345"]
    if any(harness(folder, "run", *flags, *each).returncode == INVALID for each in attempts):
        harness(folder, "shrink", "store/latest", *(world or ["--real"]), "--time", SHRINK_TIME, "--out", "small")
    return next(folder.glob("small/schedule.txt"), None)


def what_is_wrong(store: Store, folder: Path) -> str:
    world = ["--sim"] * ("--sim" in store.flags(folder, False))
    if not (schedule := shrink(store, folder, world)):
        return "no failure was shrunk"
    replay = ["run", *world, "--schedule", str(schedule)]
    if world and harness(folder, *replay).returncode != INVALID:
        return "the faulty store passes the shrunk schedule"
    twin = harness(folder, *replay, *values_of(store.flags(folder, True), "--bin", "--bug"))
    # A few lines seldom give every checker its evidence.
    return "" if twin.returncode in (VALID, UNKNOWN) else f"the correct store fails:\n{twin.stdout}{twin.stderr}"


def stores_of(kind: str) -> dict[str, Store]:
    if kind == "--planted":
        bugs = json.loads(harness(Path.cwd(), "list", "bugs", "--json").stdout)
        return {bug["name"]: planted(bug["name"], bug["command"].partition(" --bug ")[2].split()[1:]) for bug in bugs}
    rows = TARGET_FILES | {f"maelstrom,{workload}": row for workload, row in MAELSTROM.items()}
    return {f"{row}:{lie}": faulty(Case(row, lie)) for row in rows for lie in rows[row]}


def main(kind: str, pattern: str, count: str = "1000") -> bool:
    stores = stores_of(kind)
    names = [name for name in stores if re.search(pattern, name)]
    assert names, "no such store"
    size = min(int(count), len(names), 4 if "TEST_SAMPLE" in os.environ else len(names))
    passed = True
    for name in random.Random(os.environ.get("TEST_SAMPLE", "1")).sample(names, size):
        folder = Path(tempfile.mkdtemp(prefix="twins-"))
        if wrong := what_is_wrong(stores[name], folder):
            print(f"{name} WRONG, see {folder}: {wrong}", flush=True)
            passed = False
        else:
            print(f"{name} right", flush=True)
            shutil.rmtree(folder)
    return passed


sys.exit(not main(*sys.argv[2:]))

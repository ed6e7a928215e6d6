"""Runs `harness fuzz` with one worker, and measures the processor time of all its processes."""

import json
import os
import resource
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = ROOT / "build/release/bin"


def name_of(found: Any) -> str:
    return f"{found['checker']}: {found['anomaly']}"


@dataclass
class Search:
    harness: Path
    flags: Sequence[object]
    environment: dict[str, str] = field(default_factory=dict)
    seconds: float = 0  # the processor time that findings() has used so far
    naming: float = 0  # not included: the replays that have found out which faults they need
    seeds: int = 0  # that it has tried

    def run(self, *more: object, store: Path | None = None) -> tuple[float, Any]:
        """Returns the processor seconds and the results. Findings are kept only if there is a `store`."""
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        with tempfile.TemporaryDirectory() as scratch:
            command = [self.harness, "fuzz", "--jobs=1", "--json", "--store", store or scratch, *self.flags, *more]
            done = subprocess.run(list(map(str, command)), capture_output=True, text=True, env=os.environ | self.environment)
        if done.returncode not in (0, 1, 2):
            sys.exit(done.stderr or f"the search ended with status {done.returncode}")
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before, json.loads(done.stdout)

    def findings(self, max_seconds: float, first_seed: int = 1) -> Iterator[Any]:
        """Yields the findings of one failing seed after another, without shrinking them. After each, the search starts
        again, and has forgotten what it had learnt."""
        while self.seconds < max_seconds:  # --time is wall time, of which a busy machine needs more
            left = f"{max_seconds - self.seconds + 1:.0f}s"
            spent, results = self.run("--first-only", "--shrink-time=0s", "--seed", first_seed + self.seeds, "--time", left)
            naming = results.get("processor_seconds", {}).get("replays", 0)
            self.seconds += spent - naming
            self.naming += naming
            self.seeds += results["seeds"]
            yield from results["found"]

    def shrink(self, found: Any, time: str, store: Path | None = None) -> tuple[float, Any]:
        """Returns the processor seconds and the shrunk finding, which is None if the seed does not fail again."""
        seed = ["--seed", found["first_seed"], *(["--from", found["from"]] if "from" in found else [])]
        spent, results = self.run("--first-only", *seed, "--runs=1", "--shrink-time", time, store=store)
        return spent, next(iter(results["found"]), None)

"""How soon the default search finds published bugs of real databases, and how small it makes them. Each store has its
general target file. docs/findings.md describes the bugs, and says how to install the old versions."""

import argparse
import json
import os
import re
import resource
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[2]


class Store(NamedTuple):
    target: str  # a file in docs/examples without ".toml", and perhaps flags
    bugs: dict[str, str]  # for each bug, a regular expression for its "checker: anomaly"
    conda: str = ""  # the folder in build/conda of a version that Debian lacks
    fixed_in_debian: bool = False


STORES = (
    Store("etcd/etcd --nodes 1", {"etcd 14370": "lost|linearizable"}, "etcd-3.4.16", fixed_in_debian=True),
    Store("etcd/etcd", {"etcd 19179": "watch: missing", "etcd 17780": "watch: (revision|two writes)", "etcd 20418": "stale read"}),
    Store("nats/nats", {"NATS 7564": "lost write"}),
    Store("mongodb/mongodb", {"MongoDB rollback": "lost trans"}, "mongodb-4.2.6"),
    Store("postgresql/serializable", {"PostgreSQL write skew": "G2"}, "postgresql-12.3", fixed_in_debian=True),
    Store("redis-sentinel/redis-sentinel", {"Sentinel failover": "lost"}),
    Store("redis-cluster/redis-cluster", {"Redis Cluster failover": "lost"}),
    Store("zookeeper/sync", {"ZooKeeper sync": "stale read"}),
)
parser = argparse.ArgumentParser(prog="bin/bench real-bugs", description=__doc__)
parser.add_argument("--only", default="", metavar="REGEX", help="the bugs whose name matches")
parser.add_argument("--time", type=int, default=600, metavar="SECONDS", help="of processor time for each search (600)")
parser.add_argument("--shrink-time", default="5m", metavar="TIME")
parser.add_argument("--store", default=ROOT / "store", metavar="FOLDER", help="where the shrunk findings are kept")
parser.add_argument("--harness", default=ROOT / "build/release/bin/harness", metavar="PROGRAM", help="another version")
flags = parser.parse_args()


def fuzz(store: Store, *more: object) -> tuple[float, Any]:
    """The processor seconds of a search with all its processes, and its results."""
    target, *own_flags = store.target.split()
    path = f"{ROOT}/build/conda/{store.conda}/bin:" * bool(store.conda) + os.environ["PATH"]
    command = [flags.harness, "fuzz", "--target", ROOT / f"docs/examples/{target}.toml", "--jobs", "1", "--first-only", "--json"]
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    done = subprocess.run([*command, *own_flags, *map(str, more)], capture_output=True, text=True, env=os.environ | {"PATH": path})
    if done.returncode > 2:
        sys.exit(done.stderr + "--only chooses other bugs")
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before, json.loads(done.stdout)


def name_of(found: Any) -> str:
    return f"{found['checker']}: {found['anomaly']}"


def print_hit(store: Store, bug: str, seconds: float, seed: int) -> None:
    shrinking, results = fuzz(store, "--seed", seed, "--runs", 1, "--shrink-time", flags.shrink_time, "--store", flags.store)
    for found in results["found"]:
        lines = found.get("smallest", {}).get("lines_after", "-")
        print(f"{bug:24}{seconds:8.0f}{seed:7}{lines:>7}{shrinking:11.0f}  {name_of(found)}, in {found['folder']}", flush=True)
    if not results["found"]:
        print(f"{bug:24}{seconds:8.0f}{seed:7}  found, but the seed does not repeat", flush=True)


def search(store: Store, wanted: dict[str, str], limit: float) -> float:
    """Searches until all wanted bugs are found. Returns the processor seconds that this took."""
    seconds, seeds = 0.0, 0
    while wanted and seconds < limit:  # --time is wall time, of which a busy machine needs more
        with tempfile.TemporaryDirectory() as scratch:
            left = f"{limit - seconds + 1:.0f}s"
            spent, results = fuzz(store, "--shrink-time=0s", "--seed", seeds + 1, "--time", left, "--store", scratch)
        seconds, seeds = seconds + spent, seeds + results["seeds"]
        for found in results["found"]:
            if bug := next((name for name in wanted if re.search(wanted[name], name_of(found))), None):
                print_hit(store, bug, seconds, int(found["first_seed"]))
                del wanted[bug]
            elif not re.search("|".join(store.bugs.values()), name_of(found)):
                print(f"  (seed {found['first_seed']} shows something else: {name_of(found)})", flush=True)
    for name in wanted:
        print(f"{name:24}{seconds:8.0f}{seeds:7}  not found", flush=True)
    return seconds


print(f"{'':24} seconds  seeds  lines  shrinking  found as")
for each in STORES:
    bugs = {name: pattern for name, pattern in each.bugs.items() if re.search(flags.only, name)}
    if bugs and each.conda and not (ROOT / "build/conda" / each.conda).exists():
        print(f"{', '.join(bugs)}: skipped, because build/conda/{each.conda} is not installed")
    elif (took := search(each, bugs, flags.time)) and not bugs and each.fixed_in_debian:
        search(each._replace(conda=""), {"  the fixed version": "|".join(each.bugs.values())}, min(3 * took, flags.time))

"""What a seed of the default search costs for three databases, beside other checkouts. Each checkout must be built, and
uses its own target files."""

import argparse
import re
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

parser = argparse.ArgumentParser(prog="bin/bench seeds", description=__doc__)
parser.add_argument("others", nargs="*", type=Path, metavar="CHECKOUT")
parser.add_argument("--only", default="", metavar="REGEX", help="the targets whose name matches")
parser.add_argument("--seeds", type=int, default=20, help="of each search (20)")
parser.add_argument("--rounds", type=int, default=3, help="of which the median counts (3)")
flags = parser.parse_args()
checkouts = [Path(__file__).resolve().parents[2], *flags.others]


def seconds_per_seed(checkout: Path, target: str) -> float:
    command = [str(checkout / "build/release/bin/harness"), "fuzz", "--target", target, "--runs", str(flags.seeds), "--time=1h"]
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    with tempfile.TemporaryDirectory() as store:
        done = subprocess.run([*command, "--jobs=1", "--shrink-time=0s", "--store", store], capture_output=True, text=True)
    if done.returncode > 2:
        sys.exit(done.stderr + "--only chooses other targets")
    return float((sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before) / flags.seeds)


print("processor seconds per seed: this checkout, then each other one with its ratio")
for name in filter(re.compile(flags.only).search, ("etcd", "nats", "redis-sentinel")):
    rounds = [[seconds_per_seed(each, name) for each in checkouts] for _ in range(flags.rounds)]
    own, *others = (float(statistics.median(each)) for each in zip(*rounds))
    print(f"  {name:16}{own:6.2f}", *(f"{other:8.2f} ({other / own:.1f} ×)" for other in others), flush=True)

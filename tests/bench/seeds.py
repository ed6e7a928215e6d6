"""What a seed of the default search costs for three databases, beside other checkouts. Each checkout must be built, and
uses its own target files."""

import argparse
import re
import statistics
from pathlib import Path

from searching import ROOT, Search

parser = argparse.ArgumentParser(prog="bin/bench seeds", description=__doc__)
parser.add_argument("others", nargs="*", type=Path, metavar="CHECKOUT")
parser.add_argument("--only", default="", metavar="REGEX", help="the targets whose name matches")
parser.add_argument("--seeds", type=int, default=20, help="of each search (20)")
parser.add_argument("--rounds", type=int, default=3, help="of which the median counts (3)")
flags = parser.parse_args()
checkouts = [ROOT, *flags.others]


def seconds_per_seed(checkout: Path, target: str) -> float:
    search = Search(checkout / "build/release/bin/harness", ["--target", target, "--time=1h", "--shrink-time=0s"])
    return search.run("--runs", flags.seeds)[0] / int(flags.seeds)


print("processor seconds per seed: this checkout, then each other one with its ratio")
for name in filter(re.compile(flags.only).search, ("etcd", "nats", "redis-sentinel")):
    rounds = [[seconds_per_seed(each, name) for each in checkouts] for _ in range(flags.rounds)]
    own, *others = (float(statistics.median(each)) for each in zip(*rounds))
    print(f"  {name:16}{own:6.2f}", *(f"{other:8.2f} ({other / own:.1f} ×)" for other in others), flush=True)

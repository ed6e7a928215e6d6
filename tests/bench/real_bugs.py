"""How soon the default search finds published bugs of real databases, and how small it makes them. Each store has its
general target file. docs/reference/findings.md describes the bugs, and says how to install the old versions."""

import argparse
import os
import re
from typing import Any, NamedTuple

from searching import PROGRAMS, ROOT, Search, name_of


class Store(NamedTuple):
    target: str  # a file in docs/examples without ".toml", and perhaps flags
    bugs: dict[str, str]  # for each bug, a regular expression for its "checker: anomaly"
    conda: str = ""  # the folder in build/conda of a version that Debian lacks
    fixed_in_debian: bool = False


STORES = (
    Store("etcd/etcd --nodes 1", {"etcd 14370": "lost|linearizable"}, "etcd-3.4.16", fixed_in_debian=True),
    Store("etcd/etcd", {"etcd 19179": "watch: missing", "etcd 17780": "watch: (revision|two writes)", "etcd 20418": "stale read",
                        "etcd 18810": "crash"}),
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
parser.add_argument("--seed", type=int, default=1, metavar="NUMBER", help="the first seed of each search (1)")
parser.add_argument("--independent", action="store_true", help="no seed continues another")
parser.add_argument("--shrink-time", default="3m", metavar="TIME", help="for each finding (3m, as in a search)")
parser.add_argument("--store", default=ROOT / "store", metavar="FOLDER", help="where the shrunk findings are kept")
parser.add_argument("--harness", default=PROGRAMS / "harness", metavar="PROGRAM", help="another version")
flags = parser.parse_args()


def search_of(store: Store) -> Search:
    target, *own_flags = store.target.split()
    path = f"{ROOT}/build/conda/{store.conda}/bin:" * bool(store.conda) + os.environ["PATH"]
    own_flags += ["--independent"] * flags.independent
    return Search(flags.harness, ["--target", ROOT / f"docs/examples/{target}.toml", *own_flags], {"PATH": path})


def print_hit(search: Search, bug: str, found: Any) -> None:
    print(f"{bug:24}{search.seconds:8.0f}{found['first_seed']:>7}{search.naming:8.0f}", end="", flush=True)
    shrinking, small = search.shrink(found, flags.shrink_time, flags.store)
    if small:
        lines = small.get("smallest", {}).get("lines_after", "-")
        print(f"{lines:>7}{shrinking:11.0f}  {name_of(small)}, in {small.get('folder', 'no folder')}", flush=True)
    else:
        print("  found, but the seed does not repeat", flush=True)


def find(store: Store, wanted: dict[str, str], limit: float) -> float:
    """Searches until all wanted bugs are found. Returns the processor seconds that this took."""
    search = search_of(store)
    findings = search.findings(limit, flags.seed)
    while wanted and (found := next(findings, None)):
        if bug := next((name for name in wanted if re.search(wanted[name], name_of(found))), None):
            print_hit(search, bug, found)
            del wanted[bug]
        elif not re.search("|".join(store.bugs.values()), name_of(found)):
            print(f"  (seed {found['first_seed']} shows something else: {name_of(found)})", flush=True)
    for name in wanted:
        print(f"{name:24}{search.seconds:8.0f}{search.seeds:7}  not found", flush=True)
    return search.seconds


print(f"{'':24} seconds  seeds  naming  lines  shrinking  found as")
for each in STORES:
    bugs = {name: pattern for name, pattern in each.bugs.items() if re.search(flags.only, name)}
    if bugs and each.conda and not (ROOT / "build/conda" / each.conda).exists():
        print(f"{', '.join(bugs)}: skipped, because build/conda/{each.conda} is not installed")
    elif (took := find(each, bugs, flags.time)) and not bugs and each.fixed_in_debian:
        find(each._replace(conda=""), {"  the fixed version": "|".join(each.bugs.values())}, min(3 * took, flags.time))

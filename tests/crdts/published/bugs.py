#!/usr/bin/env python3
"""Searches old versions of CRDT libraries for their published bugs: bugs.py [NAME…], after a build.

A bug counts as found if a history fails within a minute, and the version with the fix passes that same history.
"""

import json
import os
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, NamedTuple

TREE = Path(__file__).resolve().parents[3]


class Bug(NamedTuple):
    broken: str
    fixed: str
    flags: str


# A name has the library, and the number of its issue or pull request, or else the commit of its fix.
BUGS = {
    "yjs-248": Bug("13.4.1", "13.4.2", "--kind laws:utf-16 --deltas causal"),
    "yjs-297": Bug("13.5.6", "13.5.8", "--kind list --deltas causal"),
    "yjs-308": Bug("13.5.9", "13.5.10", "--kind text"),
    "yjs-0c34216": Bug("13.5.10", "13.5.11", "--kind text"),
    "automerge-145": Bug("0.9.2", "0.10.0", "--kind list"),
    "automerge-151": Bug("0.10.0", "0.10.1", "--kind list"),
    "automerge-258": Bug("0.14.0", "0.14.1", "--kind list --deltas any"),
    "automerge-579": Bug("2.0.2", "2.0.3", "--kind register"),
    "loro-635": Bug("1.3.2", "1.3.3", "--kind tree"),
    # These were chosen by the titles of their fixes, after the generator and the wrappers were finished.
    "automerge-496": Bug("2.0.1-alpha.4", "2.0.1-alpha.5", "--kind list"),
    "automerge-ac01930": Bug("2.1.13", "2.2.0", "--kind list"),
    "loro-570": Bug("1.1.3", "1.1.4", "--kind text"),
    "loro-626": Bug("1.3.1", "1.3.2", "--kind counter"),
}


def installed(folder: str) -> Path:
    environment = os.environ | {"npm_config_ignore_scripts": "true"}
    return Path(subprocess.check_output([TREE / "tests/setup/npm.sh", folder], text=True, env=environment).strip())


def command_for(name: str, version: str) -> str:
    library = name.split("-")[0]
    package = installed("crdts/published") / "node_modules" / f"{library}-{version}"
    return shlex.join(["node", str(installed("crdts") / f"{library}.js"), str(package)])


def reconcile(program: str, store: str, *flags: str) -> Any:
    command = [str(TREE / "build/release/bin/harness"), "fuzz", "reconcile", "--json", "--store", store]
    ended = subprocess.run([*command, "--reconciler", program, *flags], capture_output=True, text=True)
    return json.loads(ended.stdout or sys.exit(ended.stderr))[0]


def measure(name: str, store: str) -> str:
    bug = BUGS[name]
    broken, fixed = command_for(name, bug.broken), command_for(name, bug.fixed)
    search = [*bug.flags.split(), "--time-limit", "60s", "--histories"]
    began = os.times()
    found = reconcile(broken, store, *search, "1000000")
    seconds = sum(os.times()[2:4]) - sum(began[2:4])
    if found["failure"] is None:
        return f"missed in {found['tried']} histories"
    is_fixed = reconcile(fixed, store, "--replay", found["failure"]["file"])["valid"] is True
    control = reconcile(fixed, store, *search, str(max(200, found["tried"])), "--shrink-time", "0s")
    return (
        f"{'found' if is_fixed else 'missed, because another failure is'} in history {found['tried']}, "
        f"{seconds:.0f} s of processor time with shrinking; "
        f"a search of {bug.fixed} {'fails' if control['failure'] else 'finds nothing'} in {control['tried']} histories\n"
        + "".join(f"    {line[:200]}\n" for line in found["wrong"].splitlines())
    )


if __name__ == "__main__":
    if not set(sys.argv[1:]) <= set(BUGS):
        print(f"{__doc__}\nThe names are {', '.join(BUGS)}.", file=sys.stderr)
        sys.exit(254)
    with tempfile.TemporaryDirectory() as results:
        for each in sys.argv[1:] or BUGS:
            print(f"{each}: {measure(each, results)}", flush=True)

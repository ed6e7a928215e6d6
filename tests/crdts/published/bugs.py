#!/usr/bin/env python3
"""Searches old versions of CRDT libraries for their published bugs: bugs.py [NAME…], after a build.

A bug counts as found if a history fails within a minute of processor time, the finding has the name and the steps that
belong to that bug, and the version with the fix passes the same history. Any other finding is another bug: the search goes
on with the next seed. A name that has come three times in that way is listed as known, unless the bug may have that name.
"""

import json
import os
import shlex
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, NamedTuple

TREE = Path(__file__).resolve().parents[3]


class Bug(NamedTuple):
    broken: str
    fixed: str
    flags: str
    symptom: str  # a pattern for the name of its findings
    # Whether a history can show it, given the counts of its steps by `do` and `op`, of those that are "joined" to a
    # transaction, and of those that "load" a saved state.
    needs: Callable[[Counter[str]], object] = lambda steps: True
    argument: str = ""  # for the wrapper

    def may_be_named(self, name: str) -> bool:
        return fnmatchcase(name, f"*: {self.symptom}")

    def is_shown_by(self, failure: Any) -> bool:
        steps: Counter[str] = Counter()
        for step in failure["steps"]:
            steps.update({step["do"], step.get("operation", {}).get("op")})
            steps.update(joined=step.get("joined", False), load=step["do"] in ("reload", "restart", "crash"))
        return self.may_be_named(failure["name"]) and bool(self.needs(steps))


DOCUMENT, DUPLICATE = "--kind document", "crash: *Duplicate list element ID*"

# A name has the library, and the number of its issue or pull request, or else the commit of its fix.
BUGS = {
    "yjs-248": Bug("13.4.1", "13.4.2", "--kind laws:utf-16 --deltas causal", "* in the elements of a list*"),
    "yjs-297": Bug("13.5.6", "13.5.8", "--kind list --deltas causal", "* after an update", lambda steps: steps["joined"]),
    "yjs-308": Bug("13.5.9", "13.5.10", "--kind text", "* after a sync", lambda steps: steps["deliver"]),
    "yjs-0c34216": Bug("13.5.10", "13.5.11", "--kind text", "* after a *", lambda steps: steps["deliver"] and steps["load"]),
    "automerge-145": Bug("0.9.2", "0.10.0", "--kind list", DUPLICATE, lambda steps: steps["load"]),
    "automerge-151": Bug("0.10.0", "0.10.1", "--kind list", DUPLICATE, lambda steps: steps["joined"]),
    "automerge-258": Bug("0.14.0", "0.14.1", "--kind list --deltas any", "* after a *",
                         lambda steps: steps["deliver"] and steps["load"]),
    "automerge-579": Bug("2.0.2", "2.0.3", "--kind register", "* in the winner of concurrent writes"),
    "loro-635": Bug("1.3.2", "1.3.3", "--kind tree", "crash: *tree_state.rs*", lambda steps: steps["move"]),
    "loro-570": Bug("1.1.3", "1.1.4", DOCUMENT, "no answer in time"),
    "loro-982": Bug("1.12.1", "1.12.2", DOCUMENT, "crash: *undo.rs*", lambda steps: steps["undo"], "undo"),
    "yjs-417": Bug("13.6.7", "13.6.8", DOCUMENT, "crash: *TypeError*", lambda steps: steps["insert"] and steps["remove"]),
    # The fix in 13.5.41 repairs only the replica that undoes; its saved state stayed wrong until Yjs 757 was fixed.
    "yjs-447": Bug("13.5.40", "13.6.33", DOCUMENT, "* for a transaction after an undo", lambda steps: steps["undo"] == 1, "undo"),
    "yjs-355": Bug("13.5.24", "13.5.25", DOCUMENT, "* after a redo", lambda steps: steps["redo"] >= 4, "undo"),
    # These were chosen by the titles of their fixes, and the generator was not tuned on them.
    "automerge-496": Bug("2.0.1-alpha.4", "2.0.1-alpha.5", "--kind list", "wrong *", lambda steps: steps["insert"]),
    "automerge-ac01930": Bug("2.1.13", "2.2.0", "--kind list", "wrong *", lambda steps: steps["insert"]),
    "loro-626": Bug("1.3.1", "1.3.2", "--kind counter", "*", lambda steps: steps["increment"]),
    "yjs-241": Bug("13.3.2", "13.4.0", f"{DOCUMENT} --deltas causal", "* after an update",
                   lambda steps: steps["undo"] and steps["insert"], "undo"),
    "loro-618": Bug("1.3.0", "1.3.1", DOCUMENT, "wrong value *", lambda steps: steps["remove"]),
    "loro-740": Bug("1.5.6", "1.5.7", "--kind tree", "crash: *", lambda steps: not steps["add"]),
    "loro-805": Bug("1.7.1", "1.7.2", DOCUMENT, "crash: *arena.rs*"),
    "yjs-317": Bug("13.5.13", "13.5.14", DOCUMENT, "* after a redo", lambda steps: steps["redo"] >= 2, "undo"),
    "yjs-500": Bug("13.5.51", "13.5.52", DOCUMENT, "* after an undo",
                   lambda steps: steps["remove"] and steps["undo"] >= 2, "undo"),
    "loro-711": Bug("1.5.2", "1.5.3", "--kind laws:rich-text", "violation of persistence*", lambda steps: steps["mark"]),
    "loro-768": Bug("1.5.10", "1.5.11", DOCUMENT, "crash: *ephemeral*"),
}


def installed(folder: str) -> Path:
    environment = os.environ | {"npm_config_ignore_scripts": "true"}
    return Path(subprocess.check_output([TREE / "tests/setup/npm.sh", folder], text=True, env=environment).strip())


def command_for(name: str, version: str) -> str:
    library = name.split("-")[0]
    package = installed("crdts/published") / "node_modules" / f"{library}-{version}"
    return shlex.join(["node", str(installed("crdts") / f"{library}.js"), str(package), *BUGS[name].argument.split()])


def reconcile(program: str, store: str, *flags: str) -> Any:
    command = [str(TREE / "build/release/bin/harness"), "fuzz", "reconcile", "--json", "--store", store]
    ended = subprocess.run([*command, "--reconciler", program, *flags], capture_output=True, text=True)
    return json.loads(ended.stdout or sys.exit(ended.stderr))[0]


def processor_seconds() -> float:
    return sum(os.times()[2:4])


@dataclass
class Outcome:
    found: Any = None  # the results of the search that has found the bug
    flags: list[str] = field(default_factory=list)  # of that search
    tried: int = 0
    seconds: float = 0
    others: list[str] = field(default_factory=list)  # the findings of other bugs


def find(name: str, store: str, max_seconds: int) -> Outcome:
    bug = BUGS[name]
    broken, fixed = command_for(name, bug.broken), command_for(name, bug.fixed)
    known = Path(store) / "known.txt"
    outcome, seed = Outcome(), 0
    while outcome.found is None and outcome.seconds < max_seconds:
        seed += 1
        frequent = {other for other in outcome.others if outcome.others.count(other) >= 3 and not bug.may_be_named(other)}
        known.write_text("".join(f"{other}\n" for other in frequent))
        outcome.flags = [*bug.flags.split(), "--first-only", "--known", str(known), "--seed", str(seed)]
        outcome.flags += ["--timeout", "3s", "--shrink-time", "3s"]
        began, left = processor_seconds(), f"{max_seconds + 1 - int(outcome.seconds)}s"
        found = reconcile(broken, store, *outcome.flags, "--time-limit", left, "--histories", "1000000")
        outcome.seconds += processor_seconds() - began
        outcome.tried += found["tried"]
        if failure := found["failure"]:
            replay = ["--replay", failure["file"], "--timeout", "3s"]
            if bug.is_shown_by(failure) and reconcile(fixed, store, *replay)["valid"] is True:
                outcome.found = found
            else:
                outcome.others.append(failure["name"])
    return outcome


def measure(name: str, store: str) -> str:
    outcome = find(name, store, 60)
    found, others, fixed = outcome.found, sorted(set(outcome.others)), BUGS[name].fixed
    if found is None:
        return f"missed in {outcome.tried} histories; other findings: {others}"
    control = reconcile(command_for(name, fixed), store, *outcome.flags, "--histories", str(max(200, found["tried"])))
    return (
        f"found after {outcome.tried} histories, in {outcome.seconds:.0f} s of processor time with shrinking; "
        f"other findings: {others}; "
        f"a search of {fixed} finds {control['failure']['name'] if control['failure'] else 'nothing else'} "
        f"in {control['tried']} histories\n"
        + "".join(f"    {line[:200]}\n" for line in [found["failure"]["name"], *found["wrong"].splitlines()])
    )


if __name__ == "__main__":
    if not set(sys.argv[1:]) <= set(BUGS):
        print(f"{__doc__}\nThe names are {', '.join(BUGS)}.", file=sys.stderr)
        sys.exit(254)
    with tempfile.TemporaryDirectory() as results:
        for each in sys.argv[1:] or BUGS:
            print(f"{each}: {measure(each, results)}", flush=True)

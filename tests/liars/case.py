"""Runs the harness once on the test store."""

import json
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

from table import FEATURES, NEED_A_KILL

HERE = Path(__file__).resolve().parent
VALID, INVALID, UNKNOWN = 0, 1, 2
T = TypeVar("T")


def sample_of(cases: list[T], parts: int) -> list[T]:
    """One of so many parts if CI has set TEST_SAMPLE, and otherwise all."""
    return cases[int(os.environ["TEST_SAMPLE"]) % parts :: parts] if "TEST_SAMPLE" in os.environ else cases


@dataclass(frozen=True)
class Case:
    row: str
    habit: str  # a lie, an awkward habit, or "honest"
    layout: str = "all"  # see node.py
    nemesis: str = ""  # beside the kill that the habit may need
    simulated_seed: int = 0  # 0: a target file runs on real processes

    def __str__(self) -> str:
        return f"{self.row}:{self.habit}:{self.layout}:{self.nemesis}" + f":{self.simulated_seed}" * bool(self.simulated_seed)

    def wipes_memory(self) -> bool:
        """A Maelstrom node has no disk, so the test store really loses its data when it is killed."""
        kills = self.nemesis in ("kill", "lose-many-disks") or (self.nemesis == "all" and self.row.endswith("-kv"))
        return kills and self.row.startswith("maelstrom")


@dataclass
class Run:
    exit_code: int
    output: str
    results: dict[str, Any]  # keyed by checker name
    promised: set[str]  # the names of the checkers for the guarantees that the store claims


def as_a_dynamo(case: Case) -> tuple[str, str]:
    """For the rows that are named after a feature of Dynamo: the first lines of the target file, and its last."""
    feature = case.row.split(",")[1]
    first = f'promises = "{"read-after-write" if feature == "quorums" else "eventual"}"\n'
    first += f"repair_seconds = {30 if case.habit == 'repairs-slowly' else 1}\n"
    first += "replicas = 2\n" * (case.habit == "keeps-leftovers") + 'merge = "union"\n' * (case.habit == "merges-by-union")
    if feature == "siblings":
        return first + 'conflicts = "siblings"\n', 'dumps = true\n[environment]\nSIBLINGS = "1"\n'
    if feature == "quorums":
        last = 'dumps = true\n[environment]\nQUORUMS = "{replicas} {read_quorum} {write_quorum}"\n'
        return first + "replicas = 3\nread_quorum = 1\nwrite_quorum = 3\n", last
    commands = {how: [sys.executable, "-BS", str(HERE / "client.py"), how, "{ip}:{port}"] for how in ("join", "leave")}
    members = "[members]\n" + "".join(f"{how} = {json.dumps(words)}\n" for how, words in commands.items())
    return first, "dumps = true\n" + members * (feature == "members")


def target_file(folder: Path, case: Case) -> str:
    workload, promises = case.row.split(",")
    habit, python = case.habit, [sys.executable, "-BS"]
    node = [*python, str(HERE / "node.py"), habit, case.layout, str(folder / "journal"), "{name}", "{ip}:{port}"]
    node += ["{data}", "{peers:IP}"] if case.nemesis else []
    waits_in_vain = habit in ("never-recovers", "hangs", "turns-read-only") or "refuses" in habit or workload == "lock"
    client = f"command = {json.dumps([*python, str(HERE / 'client.py'), habit])}"
    if case.layout in ("http", "redis"):
        write = "add" if workload == "counter" else "write"
        start, gap = ("POST /", "/") if case.layout == "http" else ("", " ")
        client = f'protocol = "{case.layout}"\n[client.{workload}]\nread = "{start}read{gap}{{key}}"\n'
        client += f'{write} = "{start}{write}{gap}{{key}}{gap}{{value}}"'
    # After a pause, requests that have timed out are still under way.
    slow = "loads" in habit or habit in ("starts-slowly", "quits-slowly")
    settle = 3 if slow else 1 if case.nemesis and habit != "catches-up-slowly" else 0
    # The journal is on no node's disk. But lose-many-disks always takes more than is declared, which would excuse a liar.
    disks = "" if case.nemesis == "lose-many-disks" or habit == "keeps-leftovers" else "survives_lost_disks = 2\n"
    first, last = as_a_dynamo(case) if promises in FEATURES else (f'promises = "{promises}"\n', "")
    chore = [*python, str(HERE / "client.py"), "compact", "{ip}:{port}"] if habit == "compacts" else ["true"]
    return (
        f'workloads = ["{workload}"]\n{first}settle_seconds = {settle}\nstop_seconds = 0\n'
        f'start_seconds = {5 if waits_in_vain else 30}\nlog_findings = ["panic:"]\n{disks}'
        f'[node]\ncommand = {json.dumps(node)}\n[fault.chore]\nbegin = {json.dumps(chore)}\n[client]\n{client}\n{last}'
    )


def store_flags(folder: Path, case: Case) -> list[str]:
    kind, workload = case.row.split(",")
    if kind != "maelstrom":
        (folder / "store.toml").write_text(target_file(folder, case))
        flags = ["--target", "store.toml", "--workload", kind, "--concurrency", "3"] + (["--rate", "100"] if case.nemesis else [])
        flags += ["--write-quorum", "2"] * (case.habit == "small-quorums")
        return flags + (["--convergence-limit", "3s"] if case.habit == "catches-up-slowly" else [])
    program = f"'{HERE / 'maelstrom_node.py'}' {case.habit} {workload}"
    # Transactions are checked only for read committed, except with the bug "stale-replica". That bug violates only
    # real-time order, so it takes the stricter default model to detect it.
    weak = workload.startswith("txn") and case.habit != "stale-replica"
    return ["--sim", "--target", "maelstrom", "--bin", program, "--workload", workload] + ["--model", "read-committed"] * weak


def fault_flags(case: Case) -> list[str]:
    simulated = case.row.startswith("maelstrom")
    nemeses, flags = {case.nemesis} - {"", "none"}, []
    slow = ("recovers-slowly", "starts-slowly", "loads-slowly", "loads-shards", "loads-shards-unseen", "always-loads")
    if not simulated and case.habit in (*NEED_A_KILL, *slow, "honest", "halves"):
        nemeses |= set() if case.nemesis == "all" else {"kill"}
        flags += ["--kill", "all"]
    if case.habit in ("takes-data-along", "exits-on-leaving", "exits-on-sigterm", "refuses-to-leave") and case.nemesis != "all":
        nemeses.add("membership")
    if case.habit == "compacts" and case.nemesis != "all":
        nemeses.add("custom")
    if nemeses:
        flags += ["--nemesis", ",".join(sorted(nemeses)), "--nemesis-interval", "1500ms"]
    elif case.habit == "says-no":
        flags += ["--require-availability", "0.95"]
    return flags


def run(harness: str, case: Case, folder: Path) -> Run:
    command = [harness, "run", *store_flags(folder, case), *fault_flags(case), "--nodes", "3", "--json"]
    shortest = 8000 if case.nemesis == "all" else 3000 if case.nemesis else 2000 if "--sim" in command else 1500
    shortest = max(shortest, 6000) if "membership" in " ".join(command) else shortest  # nodes join before one leaves
    command += ["--sim", "--seed", str(case.simulated_seed)] if case.simulated_seed else ["--seed", "1"]
    for limit in (shortest, 2 * shortest, 4 * shortest):  # some nemeses keep away from each other
        done = subprocess.run([*command, "--time-limit", f"{limit}ms"], cwd=folder, capture_output=True, text=True)
        if done.returncode <= UNKNOWN or "is too short for the nemesis" not in done.stderr:
            break
    if done.returncode > UNKNOWN:
        return Run(done.returncode, done.stderr, {}, set())
    with open(folder / "store/latest/history.jsonl") as history:
        table = json.loads(history.readline())["promises"]
    results = {result["checker"]: result for result in json.loads(done.stdout)["results"]}
    again = subprocess.run([harness, "check", "store/latest"], cwd=folder, capture_output=True, text=True)
    assert again.returncode == done.returncode, f"FAILED: verdicts differ for {case}: check exits {again.returncode}"
    promised = {each["checker"] for each in table if each["status"] == "promised"}
    return Run(done.returncode, done.stderr, results, promised)

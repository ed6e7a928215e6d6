"""Runs the harness once on the test store."""

import json
import sys
from dataclasses import dataclass
from pathlib import Path

from support.programs import ANY_VERDICT, Ended, Harness, needs_simulated_targets
from table import FEATURES, NEED_A_KILL

HERE = Path(__file__).resolve().parent


@dataclass(frozen=True)
class Case:
    row: str
    habit: str  # a lie, an awkward habit, or "honest"
    layout: str = "all"  # see node.py
    nemesis: str = ""  # beside the kill that the habit may need
    simulated: bool = False  # for target files; nodes for Maelstrom always are

    def __str__(self) -> str:
        return f"{self.row}:{self.habit}:{self.layout}:{self.nemesis}" + ":sim" * self.simulated

    def workload(self) -> str:
        return self.row.removeprefix("maelstrom,").split(",")[0]

    def store(self) -> "Case":
        return Case(self.row, self.habit, self.layout)

    def wipes_memory(self) -> bool:
        """A Maelstrom node has no disk, so the test store really loses its data when it is killed."""
        kills = self.nemesis in ("kill", "lose-many-disks") or (self.nemesis == "all" and self.row.endswith("-kv"))
        return kills and self.row.startswith("maelstrom")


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


def time_limit(case: Case, faults: list[str]) -> str:
    """Some nemeses keep away from each other, a disk is copied before it is old, and nodes join before one leaves."""
    nemeses = faults[faults.index("--nemesis") + 1].split(",") if "--nemesis" in faults else []
    if "all" in nemeses:
        return "16s"
    if len(nemeses) > 1 or case.nemesis == "old-disk" or "membership" in nemeses:
        return "6s"
    return "3s" if case.nemesis else "2s" if case.row.startswith("maelstrom") else "1500ms"


def run(harness: Harness, case: Case, *more: str) -> Ended:
    if case.simulated:
        needs_simulated_targets()
    faults = fault_flags(case)
    return harness("run --nodes 3 --seed 1 --json" + " --sim" * case.simulated, *store_flags(harness.folder, case), *faults,
                   "--time-limit", time_limit(case, faults), *more, expect=ANY_VERDICT)

"""Tests the checkers against stores with deliberate bugs ("lies"), which table.py lists with one row per kind of
data. The correct store must be judged valid. Each lying store must be judged invalid, with an explanation that names
the lie.

    run.py --list                          prints the names of the rows
    run.py HARNESS ROW [LIE]...            runs one row, or some of its lies
    run.py HARNESS --every-workload        fails if the harness has a workload without a row
"""

import json
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from table import BUILT_IN, MAELSTROM, NEED_A_KILL, TARGET_FILES, Proofs, Row

HERE = Path(__file__).resolve().parent
ROWS: dict[str, Row] = TARGET_FILES | {f"maelstrom,{workload}": row for workload, row in MAELSTROM.items()}
VALID, INVALID, UNKNOWN = 0, 1, 2


@dataclass
class Run:
    exit_code: int
    output: str
    results: dict[str, Any]  # keyed by checker name
    promised: set[str]  # the names of the checkers for the guarantees that the store claims


def target_flags(folder: Path, row: str, lie: str, layout: str) -> list[str]:
    workload, promises = row.split(",")
    python = [sys.executable, "-BS"]
    node = [*python, str(HERE / "node.py"), lie, layout, str(folder / "journal"), "{name}", "{ip}:{port}", "{data}"]
    waits_in_vain = lie in ("never-recovers", "hangs", "turns-read-only") or "refuses" in lie or workload == "lock"
    (folder / "store.toml").write_text(
        f'workloads = ["{workload}"]\npromises = "{promises}"\nsettle_seconds = 0\nstop_seconds = 0\n'
        f"start_seconds = {5 if waits_in_vain else 30}\n"
        f"[node]\ncommand = {json.dumps(node)}\n"
        f"[client]\ncommand = {json.dumps([*python, str(HERE / 'client.py')])}\n"
    )
    flags = ["--target", "store.toml", "--workload", workload, "--nodes", "3", "--concurrency", "3"]
    if lie in (*NEED_A_KILL, "honest", "recovers-slowly"):
        flags += ["--nemesis", "kill", "--kill", "all", "--nemesis-interval", "1500ms"]
    return flags + ["--time-limit", "1500ms"]


def maelstrom_flags(workload: str, lie: str) -> list[str]:
    program = f"'{HERE / 'maelstrom_node.py'}' {lie} {workload}"
    flags = ["--sim", "--target", "maelstrom", "--bin", program, "--workload", workload, "--nodes", "3"]
    # Transactions are checked only for read committed, except with the bug "stale-replica". That bug violates only
    # real-time order, so it takes the stricter default model to detect it.
    weak = workload.startswith("txn") and lie != "stale-replica"
    return flags + ["--time-limit", "2s"] + (["--model", "read-committed"] if weak else [])


def run(harness: str, row: str, lie: str, layout: str) -> Run:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        kind, _, workload = row.partition(",")
        flags = maelstrom_flags(workload, lie) if kind == "maelstrom" else target_flags(folder, row, lie, layout)
        command = [harness, "run", *flags, "--seed", "1", "--json"]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
        if done.returncode > UNKNOWN:
            return Run(done.returncode, done.stderr, {}, set())
        with open(folder / "store/latest/history.jsonl") as history:
            table = json.loads(history.readline())["promises"]
        results = {result["checker"]: result for result in json.loads(done.stdout)["results"]}
        again = subprocess.run([harness, "check", "store/latest"], cwd=folder, capture_output=True, text=True)
        assert again.returncode == done.returncode, f"{row} {lie}: check exits {again.returncode}\n{again.stdout}"
        promised = {each["checker"] for each in table if each["status"] == "promised"}
        return Run(done.returncode, done.stderr, results, promised)


def faults_of_honest(ran: Run, row: Row) -> list[str]:
    faults = [] if ran.exit_code == VALID else [f"exit code {ran.exit_code}, not valid"]
    caught = {checker for proofs in row.values() for checker in proofs}
    faults += [f"the promise of {checker} has no liar in the table" for checker in ran.promised - caught]
    unproven = [checker for checker in ran.promised if ran.results[checker]["verdict"] != "valid"]
    return faults + [f"{checker} is promised, but not valid" for checker in unproven]


def faults_of_liar(ran: Run, proofs: Proofs) -> list[str]:
    faults = [] if ran.exit_code == INVALID else [f"exit code {ran.exit_code}, not invalid"]
    for checker, pattern in proofs.items():
        witnesses = [each for name in checker.split("|") for each in ran.results.get(name, {}).get("witnesses", [])]
        if not any(re.search(pattern, f"{each['anomaly']}: {each['explanation']}") for each in witnesses):
            faults.append(f"no proof of {checker} matches {pattern!r}")
    return faults


def try_case(harness: str, name: str, lie: str, layout: str) -> bool:
    ran = run(harness, name, lie, layout)
    row = ROWS[name]
    if lie in row:
        faults = faults_of_liar(ran, row[lie])
    elif lie == "refuses-writes":  # a store that refuses writes loses nothing, so "unknown" is accepted too
        faults = [] if ran.exit_code in (INVALID, UNKNOWN) else [f"exit code {ran.exit_code}"]
    else:
        faults = faults_of_honest(ran, row)
    print(f"{name} {lie} ({layout}): " + ("; ".join(faults) + "\n" + ran.output if faults else "right"), flush=True)
    return not faults


def try_row(harness: str, name: str, only: list[str]) -> bool:
    cases = [(lie, "all") for lie in ("honest", *ROWS[name])]
    if "keeps-nothing" in ROWS[name]:
        cases.append(("refuses-writes", "all"))
    if name in TARGET_FILES:  # also try the layouts in which only one node answers for a key
        cases += [("recovers-slowly", "leader"), ("honest", "shards")]
        cases += [(lie, "shards") for lie in ROWS[name] if lie == "keeps-nothing"]
    with ThreadPoolExecutor(2) as pool:  # runs spend most of their time waiting
        tried = [pool.submit(try_case, harness, name, *case) for case in cases if not only or case[0] in only]
    return all([each.result() for each in tried])


def has_every_workload(harness: str) -> bool:
    listed = json.loads(subprocess.run([harness, "list", "workloads", "--json"], capture_output=True, check=True).stdout)
    known = {name.split(",")[0] for name in TARGET_FILES} | set(MAELSTROM) | set(BUILT_IN)
    missing = [workload["name"] for workload in listed if workload["name"] not in known]
    print("workloads without a row in tests/liars/table.py:", missing)
    return not missing


match sys.argv[1:]:
    case ["--list"]:
        print(*ROWS, sep="\n")
    case [program, "--every-workload"]:
        sys.exit(not has_every_workload(program))
    case [program, row_name, *lies]:
        sys.exit(not try_row(str(Path(program).resolve()), row_name, lies))
    case _:
        sys.exit(__doc__)

"""Tests the checkers against stores with deliberate bugs ("lies"), which table.py lists with one row per kind of
data. The correct store must be judged valid. Each lying store must be judged invalid, with an explanation that names
the lie, and stay so under every nemesis. A correct store with an awkward habit must never be judged invalid.

    run.py --list                          prints the names of the rows
    run.py HARNESS ROW [LIE]...            runs one row, or some of its lies
    run.py HARNESS --crossed PATTERN [COUNT SEED]
    run.py HARNESS --awkward PATTERN [COUNT SEED]
                                           runs the liars, or the awkward stores, under each nemesis: the cases whose name
                                           ROW:HABIT:LAYOUT:NEMESIS matches the regular expression, or a sample of them
    run.py HARNESS --simulated PATTERN COUNT SEED
                                           runs COUNT cases of each of the two in the simulated world, each with another seed
    run.py HARNESS --every-workload        fails if the harness has a workload or a nemesis that table.py lacks

The folder of a run with a wrong verdict is kept.
"""

import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from case import INVALID, UNKNOWN, VALID, Case, Run, run, sample_of
from table import AWKWARD, ELSEWHERE, MAELSTROM, NEMESES, ONLY_REAL, TARGET_FILES, UNDECIDED, Proofs, Row

ROWS: dict[str, Row] = TARGET_FILES | {f"maelstrom,{workload}": row for workload, row in MAELSTROM.items()}


def faults_of_honest(ran: Run, row: Row) -> list[str]:
    faults = [] if ran.exit_code == VALID else [f"exit code {ran.exit_code}, not valid"]
    caught = {checker for proofs in row.values() for either in proofs for checker in either.split("|")}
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


def faults_of(case: Case, ran: Run) -> list[str]:
    row = ROWS[case.row]
    if case.habit in row and (case.wipes_memory() or case.nemesis == "lose-many-disks"):
        accepted = [INVALID, UNKNOWN]  # the fault may explain what the liar did
        exempted = {each["witness"]["anomaly"] for result in ran.results.values() for each in result["exemptions"]}
        if case.wipes_memory() and "unchecked write" in exempted:
            accepted.append(VALID)  # such nodes promise to survive nothing, and the excuse stands beside the verdict
    elif case.habit == "never-recovers" and case.row.endswith("members") and case.nemesis in ("membership", "all"):
        accepted = [INVALID, UNKNOWN]  # nodes that have joined were never killed, and answer for every key
    elif case.habit in row:  # another fault may change how the lie shows, but not which checkers can see it
        return faults_of_liar(ran, {"|".join(row[case.habit]): "."} if case.nemesis else row[case.habit])
    elif case.habit == "breaks-protocol":
        return faults_of_liar(ran, row["answers-garbage"])
    elif case.habit in UNDECIDED.get(case.row, ()):
        accepted = [UNKNOWN]
    elif case.habit == "refuses-writes":  # a store that refuses writes loses nothing, so "unknown" is accepted too
        accepted = [INVALID, UNKNOWN]
    elif case.nemesis:  # a fault may have no effect, or leave too few answers
        accepted = [VALID] if case.nemesis == "none" else [VALID, UNKNOWN]
    else:
        return faults_of_honest(ran, row)
    return [] if ran.exit_code in accepted else [f"exit code {ran.exit_code}"]


def try_case(harness: str, case: Case) -> bool:
    folder = Path(tempfile.mkdtemp(prefix="liar-"))
    ran = run(harness, case, folder)
    if faults := faults_of(case, ran):
        print(f"{case} WRONG: {'; '.join(faults)}; see {folder}\n{ran.output}", flush=True)
    else:
        print(f"{case} right: exit code {ran.exit_code}", flush=True)
        shutil.rmtree(folder)
    return not faults


def try_cases(harness: str, cases: list[Case]) -> bool:
    assert cases, "no such case"
    with ThreadPoolExecutor(2) as pool:  # runs spend most of their time waiting
        return all(list(pool.map(lambda case: try_case(str(Path(harness).resolve()), case), cases)))


def under_each_nemesis(awkward: bool) -> list[Case]:
    if awkward:
        stores = [(row, habit, layout) for habit, layout, rows in AWKWARD for row in ROWS if re.search(rows, row)]
    else:
        stores = [(row, lie, "all") for row in ROWS for lie in ROWS[row]]
    cases = [Case(*store, nemesis) for store in stores for nemesis, rows in NEMESES.items() if re.search(rows, store[0])]
    return [case for case in cases if not (case.wipes_memory() if awkward else case.nemesis == "none")]


def simulated(awkward: bool, pattern: str, count: int, draw: random.Random) -> list[Case]:
    cases = [case for case in under_each_nemesis(awkward) if case.row in TARGET_FILES and case.nemesis not in ONLY_REAL]
    cases = [case for case in cases if re.search(pattern, str(case))]
    return [replace(case, simulated_seed=draw.randrange(1, 10**6)) for case in (draw.choices(cases, k=count) if cases else [])]


def try_row(harness: str, name: str, only: list[str]) -> bool:
    cases = [(lie, "all") for lie in ("honest", *ROWS[name], *UNDECIDED.get(name, ()))]
    if "keeps-nothing" in ROWS[name]:
        cases.append(("refuses-writes", "all"))
    if name in TARGET_FILES:  # also try the layouts in which only one node answers for a key
        cases += [("recovers-slowly", "leader"), ("honest", "shards")]
        cases += [(lie, "shards") for lie in ROWS[name] if lie == "keeps-nothing"]
    if name == "counter,eventual":
        cases += [(lie, wire) for lie in ("answers-garbage", "breaks-protocol") for wire in ("http", "redis")]
    return try_cases(harness, [Case(name, *case) for case in cases if not only or case[0] in only])


def has_every(harness: str, what: str, known: set[str]) -> bool:
    listed = json.loads(subprocess.run([harness, "list", what, "--json"], capture_output=True, check=True).stdout)
    missing = [each["name"] for each in listed if each["name"] not in known]
    print(f"{what} without a row in tests/liars/table.py:", missing)
    return not missing


match sys.argv[1:]:
    case ["--list"]:
        print(*ROWS, sep="\n")
    case [program, "--every-workload"]:
        workloads = {name.split(",")[0] for name in TARGET_FILES} | set(MAELSTROM) | set(ELSEWHERE)
        sys.exit(not (has_every(program, "workloads", workloads) and has_every(program, "nemeses", set(NEMESES))))
    case [program, "--crossed" | "--awkward" as side, wanted, *sample]:
        chosen = [each for each in under_each_nemesis(side == "--awkward") if re.search(wanted, str(each))]
        if wanted[1:-1] in ROWS and "TEST_SAMPLE" in os.environ:  # a whole row takes too long for CI
            sample = ["4", os.environ["TEST_SAMPLE"]]
        sys.exit(not try_cases(program, random.Random(sample[1]).sample(chosen, int(sample[0])) if sample else chosen))
    case [program, "--simulated", wanted, number, seed]:
        sides = [simulated(is_awkward, wanted, int(number), random.Random(seed)) for is_awkward in (False, True)]
        sys.exit(not try_cases(program, sample_of(sides[0] + sides[1], 3)))
    case [program, row_name, *lies]:
        sys.exit(not try_row(program, row_name, lies))
    case _:
        sys.exit(__doc__)

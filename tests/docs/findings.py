#!/usr/bin/env python3
"""Runs the commands of docs/findings.md, and checks what the comments above them claim.

A command is a finding (it must show an anomaly) or a control (it must not). Without --seeds, a finding is tried with
seed after seed until its anomaly shows, and a control until it gets a verdict. With --seeds 5 every command runs five
times, and the counts for the page are printed.

Exit codes: 0 all claims hold; 1 a claim is false; 77 no claim is false, but some commands cannot run on this
machine.
"""

import argparse
import json
import re
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Json = dict[str, Any]

TREE = Path(__file__).resolve().parents[2]
PAGE = TREE / "docs/findings.md"
MAX_SEEDS = 15  # on a busy machine some anomalies show in only one run of four
FINDING = re.compile(r'# (?P<checker>[\w-]+) (?:reports|counts) "(?P<anomaly>[^"]+)" with \d of \d seeds')
CONTROL = re.compile(r"# control, .+: valid with \d of \d seeds")
CONDA_FOLDER = re.compile(r"build/conda/[\w.-]+")
# What the harness says when a package is missing, or when the machine does not allow a nemesis.
CANNOT_RUN = re.compile(r".*(install the package|is not possible here).*")


class CannotRun(Exception):
    """This machine lacks something that a command needs."""


@dataclass
class Run:
    exit_code: int
    anomalies: set[tuple[str, str]]  # (checker, anomaly)
    faults_missed: bool  # the run had a fault injector (nemesis), but no fault had an effect
    log: Path

    def passed(self) -> bool:
        return self.exit_code == 0 and not self.faults_missed

    def undecided(self) -> bool:
        return self.exit_code == 2 or (self.exit_code == 0 and self.faults_missed)


@dataclass
class Command:
    line: str
    findings: list[tuple[str, str]] = field(default_factory=list)  # (checker, anomaly); empty if none is expected
    runs: list[Run] = field(default_factory=list)

    def runs_that_show(self, finding: tuple[str, str]) -> int:
        return sum(finding in run.anomalies for run in self.runs)

    def holds(self) -> bool:
        if self.findings:
            return all(self.runs_that_show(finding) for finding in self.findings)
        return any(run.passed() for run in self.runs) and all(run.passed() or run.undecided() for run in self.runs)


def commands_of(page: str) -> list[Command]:
    """Returns the commands in the page's shell blocks. Each command must have a comment above it that states its
    expected result; otherwise the script exits."""
    commands = []
    for block in re.findall(r"^```sh\n(.*?)^```", page.replace("\\\n", ""), re.MULTILINE | re.DOTALL):
        for comments, line in re.findall(r"((?:^#.*\n)*)^([^#\n].*)", block, re.MULTILINE):
            findings = [FINDING.fullmatch(comment) for comment in comments.splitlines()]
            if not (findings and all(findings) or CONTROL.fullmatch(comments.strip())):
                sys.exit(f"{PAGE}: neither findings nor a control are claimed above: {line}")
            commands.append(Command(" ".join(line.split()), [(one["checker"], one["anomaly"]) for one in findings if one]))
    return commands


def install_from_conda(page: str, folder: str) -> None:
    """Creates `folder` with the micromamba command given on the page, unless it already exists."""
    if (TREE / folder / "bin").is_dir():
        return
    if not shutil.which("micromamba"):
        raise CannotRun(f"{folder} comes from conda-forge, and micromamba is not on PATH")
    [line] = re.findall(rf"micromamba create .*{re.escape(folder)} .*", page)
    subprocess.run(line.split(), cwd=TREE, check=True, stdout=subprocess.DEVNULL)


def anomalies_in(results: list[Json]) -> set[tuple[str, str]]:
    """Returns the anomalies that the checkers found. The results describe only the first few violations in detail,
    so this also reads anomaly names from the summaries of the transaction checkers. Anomalies that the store
    allows are only counted."""
    found = set()
    for result in results:
        counts = (result["evidence"] or {}) | (result.get("details") or {})
        found |= {(result["checker"], name) for name in ("lost additions", "returned items", "stale reads") if counts.get(name)}
        if result["verdict"] == "invalid":
            names = [witness["anomaly"] for witness in result["witnesses"]] + re.findall(r"[\w-]+", result["summary"])
            found |= {(result["checker"], name) for name in names}
    return found


def run_once(command: Command, harness: Path, seed: int, store: Path) -> Run:
    line = command.line.replace("bin/harness", shlex.quote(str(harness)))
    store.mkdir(parents=True, exist_ok=True)
    log = store / f"seed-{seed}.log"
    with log.open("w") as errors:
        line += f" --seed {seed} --json --store {shlex.quote(str(store))}"
        ended = subprocess.run(line, shell=True, cwd=TREE, stdout=subprocess.PIPE, stderr=errors, text=True)
    if ended.returncode >= 254 and (reason := CANNOT_RUN.search(log.read_text("utf-8", "replace"))):
        raise CannotRun(reason[0])
    results = json.loads(ended.stdout)["results"] if ended.stdout else []
    faults = [result["details"] for result in results if result["checker"] == "faults"]
    return Run(ended.returncode, anomalies_in(results), any(one["measured"] == one["without_effect"] for one in faults), log)


def report(command: Command) -> str:
    seeds = f"of {len(command.runs)} seeds"
    lines = [f'# {one[0]} reports "{one[1]}" with {command.runs_that_show(one)} {seeds}' for one in command.findings]
    lines = lines or [f"# control: valid with {sum(run.passed() for run in command.runs)} {seeds}"]
    lines.append(command.line)
    if not command.holds():
        lines.append("FAILED:")
        runs = sorted(command.runs, key=lambda run: run.exit_code)  # CI tries again only if the first one is undecided
        lines += [f"  exit code {run.exit_code}{', no fault' * run.faults_missed}: {run.log}" for run in runs]
    return "\n".join(lines)


def check(command: Command, flags: argparse.Namespace, store: Path) -> int:
    """Runs the command and prints the outcome. Returns 0 if its claim holds, 1 if not, and 77 if it cannot run here."""
    try:
        for seed in range(1, (flags.seeds or MAX_SEEDS) + 1):
            command.runs.append(run_once(command, flags.harness.resolve(), seed, store))
            if not flags.seeds and (command.holds() or not (command.findings or command.runs[-1].undecided())):
                break
    except CannotRun as reason:
        print(f"skipped: {reason}\n{command.line}\n", flush=True)
        return 77
    print(report(command) + "\n", flush=True)
    return 0 if command.holds() else 1


def parse_flags() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--harness", type=Path, default=TREE / "build/release/bin/harness", help="the program")
    parser.add_argument("--seeds", type=int, default=0, help="run every command with the seeds 1 to SEEDS")
    parser.add_argument("--packages", choices=["debian", "conda-forge"], help="only the commands whose store comes from there")
    parser.add_argument("--only", default="", metavar="REGEX", help="only the commands that match")
    parser.add_argument("--jobs", type=int, default=3, help="runs at a time (default 3)")
    parser.add_argument("--store", type=Path, default=TREE / "store/findings", help="folder for the runs")
    return parser.parse_args()


def main() -> int:
    flags, page = parse_flags(), PAGE.read_text("utf-8")
    if not flags.harness.is_file():
        sys.exit(f"{flags.harness} is not there: run bin/harness once, or name the program with --harness")
    codes, chosen = [], {}
    for number, command in enumerate(commands_of(page), 1):
        folder = CONDA_FOLDER.search(command.line)
        if not re.search(flags.only, command.line) or flags.packages == ("debian" if folder else "conda-forge"):
            continue
        try:
            if folder:
                install_from_conda(page, folder[0])
            chosen[flags.store.resolve() / str(number)] = command
        except CannotRun as reason:
            print(f"skipped: {reason}\n{command.line}\n")
            codes.append(77)
    with ThreadPoolExecutor(flags.jobs) as pool:
        codes += pool.map(lambda store: check(chosen[store], flags, store), chosen)
    print(f"{codes.count(0)} commands did what the page says, {codes.count(1)} did not, {codes.count(77)} were skipped")
    return 1 if 1 in codes or not codes else max(codes)


if __name__ == "__main__":
    sys.exit(main())

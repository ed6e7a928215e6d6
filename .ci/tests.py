"""Runs CI's tests in a build: all that are not long, and one share of the long ones.

    tests.py BUILD TURN COMMAND...    COMMAND takes the arguments of ctest

The share is TURN modulo 10, so ten turns cover all. The shares are equally costly: a long test that needs much more than
USUAL_COST gives its seconds of processor time as its property COST. ctest also starts those first.

A busy machine can leave a run without a verdict. So a test gets a second try if each failure that it reports is a run
that ended unknown. A wrong verdict never gets one, and neither does any other failure. The lines that begin with
`tests:` name what failed, was skipped or was tried again; the last one counts. Each failed test leaves a file in
BUILD/failed, with its name and what it printed from its first report of a failure on.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

SHARES = 10
USUAL_COST = 10
# How GoogleTest, Python and the tests' own scripts begin the report of a failure, and how ctest marks omitted output.
FAILURE = re.compile(r": Failure$|^Traceback \(|\bFAILED(?::| with)|\bWRONG:|of the test output was removed", re.MULTILINE)
# How such a report gives a run's verdict: by the harness's headline, by words, or by GoogleTest's value of `exit_code`.
VERDICT = re.compile(r"^  \S (valid|INVALID|unknown)(?:, with losses)?  \S|exit.code(?:\n +Which is:)? (-?\d+)", re.MULTILINE)


def properties_of(build: Path) -> dict[str, dict[str, Any]]:
    """All tests by name, in ctest's order."""
    listed = json.loads(subprocess.check_output(["ctest", "--show-only=json-v1"], cwd=build))["tests"]
    tests = {test["name"]: {each["name"]: each["value"] for each in test.get("properties", [])} for test in listed}
    assert len(tests) == len(listed), "two tests have the same name"
    return tests


def shares_of(costs: dict[str, float]) -> list[dict[str, float]]:
    shares: list[dict[str, float]] = [{} for _ in range(SHARES)]
    for name in sorted(costs, key=lambda name: (-costs[name], name)):
        min(shares, key=lambda share: sum(share.values()))[name] = costs[name]
    return shares


def is_undecided(output: str) -> bool:
    """True if the output reports failures, and the first verdict in each report is unknown."""
    verdicts = [VERDICT.search(report) for report in FAILURE.split(output)[1:]]
    return bool(verdicts) and all(found and (found[1] or found[2]) in ("unknown", "2") for found in verdicts)


def outcome_of(case: ElementTree.Element) -> str:
    if case.get("status") == "run":
        return "passed"
    if case.get("status") == "fail" and is_undecided(case.findtext("system-out", "")):
        return "undecided"
    # ctest also calls a test skipped if its program is missing.
    return "skipped" if any(each.get("message", "").startswith("SKIP_") for each in case.iter("skipped")) else "failed"


def run(command: list[str], build: Path, numbers: dict[str, int], outputs: dict[str, str]) -> dict[str, str]:
    """Returns the outcomes by name, and adds what the tests printed to `outputs`."""
    results = build / "results.xml"
    results.unlink(missing_ok=True)
    subprocess.run([*command, "-I", "0,0,0," + ",".join(map(str, numbers.values())), "--output-junit", results], cwd=build)
    cases = {case.get("name", ""): case for case in ElementTree.parse(results).iter("testcase")}
    outputs |= {name: case.findtext("system-out", "") for name, case in cases.items()}
    return {name: outcome_of(cases[name]) if name in cases else "failed" for name in numbers}


def keep_failure(file: Path, name: str, output: str) -> None:
    lines = [line for line in output.splitlines() if line.strip()]
    first = next((at for at, line in enumerate(lines) if FAILURE.search(line)), 0)
    file.parent.mkdir(exist_ok=True)
    file.write_text("\n".join([name, *(lines[max(0, first - 2) :] or ["(it printed nothing)"]), ""]))


def main(build: Path, turn: str, command: list[str]) -> bool:
    tests = properties_of(build)
    os.environ["TEST_SAMPLE"] = str(int(turn) // SHARES)  # tests of many seeds or cases take a few, others each time
    long = {name: test.get("COST", USUAL_COST) for name, test in tests.items() if "long" in test.get("LABELS", [])}
    share = shares_of(long)[int(turn) % SHARES]
    chosen = {name: number for number, name in enumerate(tests, 1) if name not in long or name in share}
    print(f"tests: turn {turn} takes {len(share)} of {len(long)} long tests", flush=True)
    shutil.rmtree(build / "failed", ignore_errors=True)
    outputs: dict[str, str] = {}
    outcomes = run(command, build, chosen, outputs)
    if again := {name: chosen[name] for name in chosen if outcomes[name] == "undecided"}:
        second = run(command, build, again, outputs)
        outcomes |= {name: "passed" if outcome == "passed" else "failed" for name, outcome in second.items()}
    for name, outcome in outcomes.items():
        if outcome != "passed" or name in again:
            print(f"tests: {outcome}{' at its second try' * (name in again)}: {name}")
        if outcome == "failed":
            keep_failure(build / "failed" / f"{chosen[name]}.log", name, outputs.get(name, ""))
    counts = [*outcomes.values()].count
    print(f"tests: {counts('passed')} passed, {counts('failed')} failed, {counts('skipped')} skipped")
    return counts("failed") == 0


if len(sys.argv) < 4 or not sys.argv[2].isdigit():
    sys.exit(__doc__)
sys.exit(not main(Path(sys.argv[1]).resolve(), sys.argv[2], sys.argv[3:]))

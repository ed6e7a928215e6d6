"""Sums up a run of ctest for CI and the release check: test_summary.py RESULTS ALLOWED_SKIPS

RESULTS is a folder with the JUnit files of ctest. A skipped test counts as failed, unless ALLOWED_SKIPS gives its reason.
Each line of the output begins with `tests:`, and the last one has the counts. Each failed test leaves its name and its output
in RESULTS/failed-NUMBER.log.
"""

import sys
import tomllib
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree


def outcome_of(case: ElementTree.Element) -> str:
    if case.get("status") == "run":
        return "passed"
    # ctest also calls a test skipped if its program is missing.
    return "skipped" if any(each.get("message", "").startswith("SKIP_") for each in case.iter("skipped")) else "failed"


def main(results: Path, allowed_skips: Path) -> bool:
    reasons = tomllib.loads(allowed_skips.read_text())
    counts: Counter[str] = Counter()
    for case in (case for file in sorted(results.glob("*.xml")) for case in ElementTree.parse(file).iter("testcase")):
        name, outcome = case.get("name", "").partition("  # ")[0], outcome_of(case)  # GoogleTest appends its parameter
        if outcome == "skipped" and name in reasons:
            print(f"tests: skipped: {name} ({reasons[name]})")
        elif outcome != "passed":
            print(f"tests: failed: {name}" + f" (it was skipped, and is not in {allowed_skips.name})" * (outcome == "skipped"))
            (results / f"failed-{counts['failed']}.log").write_text(f"{name}\n{case.findtext('system-out', '')}\n")
            outcome = "failed"
        counts[outcome] += 1
    second_tries = results / "second-tries.txt"
    for name in second_tries.read_text().splitlines() if second_tries.exists() else ():
        print(f"tests: tried again after an unknown verdict: {name}")
    print(f"tests: {counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped")
    return counts["passed"] > 0 and counts["failed"] == 0


if len(sys.argv) != 3:
    sys.exit(__doc__)
sys.exit(not main(Path(sys.argv[1]), Path(sys.argv[2])))

"""What the harness must say about a case, whether it runs the store or checks its recorded history."""

import re

from support.programs import INVALID, UNKNOWN, VALID, expect_exit
from table import ROWS, UNDECIDED


def expect_proofs(ended, proofs):
    expect_exit(ended.code, INVALID)
    results = ended.results
    for checkers, pattern in proofs.items():
        witnesses = [each for name in checkers.split("|") for each in results.get(name, {}).get("witnesses", [])]
        assert any(re.search(pattern, f"{each['anomaly']}: {each['explanation']}") for each in witnesses), (
            f"no proof of {checkers} matches {pattern!r}")


def expect_every_promise_kept(ended, header, row):
    expect_exit(ended.code, VALID)
    promised = {each["checker"] for each in header["promises"] if each["status"] == "promised"}
    assert {ended.results[checker]["verdict"] for checker in promised} == {"valid"}
    caught = {checker for proofs in row.values() for either in proofs for checker in either.split("|")}
    assert not promised - caught, "these promises have no liar in table.py"


def expect_verdict(case, ended, header):
    """`header` is the first line of the history."""
    row = ROWS[case.row]
    if case.habit in row:  # another fault may change how the lie shows, but not which checkers can see it
        expect_proofs(ended, {"|".join(row[case.habit]): "."} if case.nemesis else row[case.habit])
    elif case.habit == "breaks-protocol":
        expect_proofs(ended, row["answers-garbage"])
    elif case.habit in UNDECIDED.get(case.row, ()):
        expect_exit(ended.code, UNKNOWN)
    elif case.nemesis:
        expect_exit(ended.code, VALID)
    else:
        expect_every_promise_kept(ended, header, row)

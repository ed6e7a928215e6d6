"""Checks recorded histories of the stores of table.py, which costs a small part of running them.

`bin/test --renew recorded_test` records them all again, and `pytest tests/liars/recorded_test.py --renew -k WORD` some. The
expected verdicts come from table.py, so a new recording cannot hide a wrong one.
"""

import bz2
import json

import pytest

from case import HERE, run
from cases import RECORDED
from support.programs import ANY_VERDICT, TREE
from verdicts import expect_verdict


def file_of(case):
    return HERE / "recorded" / case.row / f"{case.habit}.{case.layout}.{case.nemesis or 'plain'}.jsonl.bz2"


def record(harness, case):
    run(harness, case)
    history = (harness.latest / "history.jsonl").read_bytes().replace(bytes(harness.folder), b".").replace(bytes(TREE), b".")
    file_of(case).parent.mkdir(parents=True, exist_ok=True)
    file_of(case).write_bytes(bz2.compress(history))


@pytest.mark.parametrize("case", [pytest.param(case, marks=pytest.mark.together(case.row)) for case in RECORDED], ids=str)
def test_a_history(harness, case, pytestconfig):
    if pytestconfig.getoption("renew"):
        record(harness, case)
    history = bz2.decompress(file_of(case).read_bytes())
    (harness.folder / "history.jsonl").write_bytes(history)
    expect_verdict(case, harness("check --json history.jsonl", expect=ANY_VERDICT), json.loads(history.partition(b"\n")[0]))


def test_each_recording_has_its_case():
    assert not set(HERE.glob("recorded/*/*")) - set(map(file_of, RECORDED)), "these files can be removed"

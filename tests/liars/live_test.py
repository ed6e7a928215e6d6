"""Runs the stores of table.py. A correct one must be valid, however awkward its habits are. A store with a deliberate bug
(a "lie") must be invalid, with a proof that names the lie."""

import pytest

from case import Case, run
from cases import LIVE
from stories import expect_good_stories
from support.programs import ANY_VERDICT, INVALID, listed
from table import ELSEWHERE, MAELSTROM, NEED_A_KILL, NEMESES, NO_ROW, TARGET_FILES
from verdicts import expect_verdict

QUICK = (Case("cart,eventual", "honest"), Case("lin-kv,linearizable", "compares-nothing"), Case("maelstrom,broadcast", "honest"))


@pytest.mark.parametrize("case", [pytest.param(case, marks=() if case in QUICK else pytest.mark.slow) for case in LIVE], ids=str)
def test_a_store(harness, case):
    ended = run(harness, case)
    expect_verdict(case, ended, harness.history()[0])
    again = harness("check --json store/latest", expect=ANY_VERDICT)  # a different verdict must not get a second try
    assert (again.code, again.violated) == (ended.code, ended.violated)
    if ended.code == INVALID:
        expect_good_stories(harness, ended.violated if case.habit in NEED_A_KILL and case.row in TARGET_FILES else ())


def test_every_workload_and_nemesis_has_a_case():
    assert not listed("workloads").keys() - {*(row.split(",")[0] for row in TARGET_FILES), *MAELSTROM, *ELSEWHERE}
    only_for_our_node = {nemesis for nemesis, rows in NEMESES.items() if rows == NO_ROW}
    assert not listed("nemeses").keys() - {case.nemesis for case in LIVE} - only_for_our_node

"""A tour adds writes, partitions and a second round of final reads. The checkers of every workload must accept these."""

from dataclasses import replace

import pytest

from case import run
from cases import HONEST
from table import TARGET_FILES
from verdicts import expect_verdict

WITHOUT_PLAIN_WRITES = ("lock", "unique-ids", "echo")
CASES = [replace(case, simulated=True) for case in HONEST
         if case.row in TARGET_FILES and case.workload() not in WITHOUT_PLAIN_WRITES]


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES, ids=str)
def test_a_correct_store_passes_a_tour(harness, case):
    ended = run(harness, case, "--tour", "--rate", "40")
    expect_verdict(case, ended, harness.history()[0])
    assert ended.results["recovery"]["evidence"]["absent nodes tolerated"] == 3

"""Each benchmark runs, and prints its figures. ssh_test.py has `bench hosts`."""

import re

import pytest


@pytest.mark.slow
@pytest.mark.together
@pytest.mark.parametrize("words, shows", [
    ("bugs --seeds 1 --bug count-copies", "holders 1 of 1"),
    ("formats --operations 1000", r"edn, \[key value\] 2,000"),
    ("node --start 100 --rounds 1", r"start with 100 keys in LMDB \d"),
    ("node --repair 2000", r"refill of a lost disk \d"),
    ("ring --seeds 1", r"5, all from the start 0\.\d"),
    ("transactions --operations 100", r"list-append 100 \d"),
    ("files --operations 5000", r"registers 50,000 .* valid"),
    # Three checkers report this bug. The table shows the finding that has shrunk furthest within the time limit.
    ("sim --bug double-increment --rounds 1", r"double-increment (counter|quiet-writes|quorum-reads): .* → \d"),
    ("maelstrom --rounds 1 --time-limit 200ms", r"messages a second \d"),
    ("fuzz --seeds 2", "1.00 ×"),
])
def test_a_benchmark_prints_its_table(harness, words, shows):
    assert re.search(shows, harness(f"bench {words}", expect=(0, 1)).text)  # 1 means that a goal was missed


@pytest.mark.slow
@pytest.mark.parametrize("words, shows", [
    ("run --rounds 1 --time-limit 200ms", r"five nodes in memory, recorded \d"),
    ("checkers", r"58 verdicts right.* as a history, 100 keys [\d.s ]+ valid"),
    ("sla --nemesis none --time-limit 500ms --rate 50", r"none strict \d"),
    ("virtual-time --rounds 1", r"Python \d"),
    ("reconcile --rounds 1", r"Python \d"),
    ("scale", r"a node joins 248 \d"),
    ("report", r"1,000,000 [\d.]+ s [1-9]"),
], ids=lambda text: text.split()[0])
def test_a_larger_benchmark_prints_its_table(harness, words, shows):
    assert re.search(shows, harness(f"bench {words}", expect=(0, 1)).text)

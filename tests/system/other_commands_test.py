"""The commands whose logic has tests in C++, from the command line to the exit code."""

import re

import pytest

from support.programs import INVALID, TREE, VALID

pytestmark = pytest.mark.together


def test_the_matrix_shows_what_each_merge_costs(harness):
    cells = harness("matrix -w cart --nemesis partition --seeds 1 --time-limit 5s --json").json
    costs = {cell["mode"]: (cell["lost"]["count"] > 0, cell["came back"]["count"] > 0) for cell in cells}
    assert costs["cart, last-write-wins"][0]
    assert (costs["cart, union"], costs["cart, observed-remove"]) == ((False, True), (False, False))


def test_explore_finds_a_planted_bug_and_exhausts_the_correct_node(harness):
    assert harness("explore --bug double-increment --json", expect=INVALID).json["steps"]
    assert harness("explore --script w --fault none --json").json["complete"]


@pytest.mark.parametrize("work, code", [("start", INVALID), ("solutions", VALID)])
def test_placement_tells_a_ring_from_a_remainder(harness, work, code):
    program = TREE / "lab/06-who-keeps-a-key" / work / "python/homes.py"
    [result] = harness("fuzz placement --clusters 1 --keys 300 --json --program", program, expect=code).json
    assert bool(result.get("wrong")) == (code == INVALID)


@pytest.mark.parametrize("words, shows", [
    ("bugs --seeds 1 --bug count-copies", "holders 1 of 1"),
    ("formats --operations 1000", r"edn, \[key value\] 2,000"),
    ("node --start 100 --rounds 1", r"start with 100 keys in LMDB \d"),
    ("ring --seeds 1", r"5, all from the start 0\.\d"),
    ("transactions --operations 100", r"list-append 100 \d"),
    ("files --operations 5000", r"registers 50,000 .* valid"),
    ("sim --bug double-increment --rounds 1", r"double-increment counter: .* → \d"),
    ("maelstrom --rounds 1 --time-limit 200ms", r"messages a second [1-9]"),
    ("fuzz --seeds 2", "1.00 ×"),
])
def test_a_benchmark_prints_its_table(harness, words, shows):
    assert re.search(shows, harness(f"bench {words}", expect=(0, 1)).text)  # 1 means that a goal was missed


@pytest.mark.slow
@pytest.mark.together("larger benchmarks")
@pytest.mark.parametrize("words, shows", [
    ("run --rounds 1 --time-limit 200ms", r"five nodes in memory, recorded [1-9]"),
    ("checkers", r"58 verdicts right.* as a history, 100 keys [\d.s ]+ valid"),
    ("sla --nemesis none --time-limit 500ms --rate 50", r"none strict [1-9]"),
    ("virtual-time --rounds 1", r"Python \d"),
    ("reconcile --rounds 1", r"Python \d"),
    ("scale", r"a node joins 248 \d"),
    ("report", r"1,000,000 .* MB"),
])
def test_a_larger_benchmark_prints_its_table(harness, words, shows):
    assert re.search(shows, harness(f"bench {words}", expect=(0, 1)).text)

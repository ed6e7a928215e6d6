"""The commands whose logic has tests in C++, from the command line to the exit code."""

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


@pytest.mark.parametrize("flags, code", [("", INVALID), ("--solution", VALID)])
def test_placement_tells_a_ring_from_a_remainder(harness, folder, flags, code):
    harness(f"lab start 6 {flags} --lab", TREE / "lab")
    program = folder / "06-who-keeps-a-key/homes.py"
    [result] = harness("fuzz placement --clusters 1 --keys 300 --json --program", program, expect=code).json
    assert bool(result.get("wrong")) == (code == INVALID)

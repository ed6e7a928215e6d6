"""The checkers catch each bug that is planted in the built-in node."""

import re

import pytest

from support.programs import ANY_VERDICT, INVALID, UNKNOWN, VALID, flags_for_bug, listed, needs_faults

SLOW = pytest.mark.slow
QUICK_BUGS = ("clock-decides", "begin-early", "count-copies", "build-on-disk", "skip-sync")


@pytest.mark.parametrize("bug", [pytest.param(bug, marks=() if bug in QUICK_BUGS else SLOW) for bug in listed("bugs")])
def test_a_planted_bug_is_caught_and_the_correct_node_passes(harness, bug):
    """`harness list bugs` names a checker and a run for each."""
    flags, checker = [*flags_for_bug(bug), "--seed", listed("bugs")[bug]["seed"]], listed("bugs")[bug]["checker"]
    if "power-loss" in flags:
        needs_faults("disk")
    # Where a flipped bit lands depends on the files of a real run. If it hits the log, the node refuses to start.
    tries = range(10 if "damaged-files" in flags else 1)
    for _ in tries:
        ended = harness("run --json --bug", bug, *flags, expect=ANY_VERDICT)
        if ended.code == INVALID:
            break
    assert ended.code == INVALID
    assert checker in ended.violated and ended.results[checker]["witnesses"][0]["explanation"]
    for _ in tries:  # a node that refuses to start for ever leaves the verdict unknown
        ended = harness("run", *flags, expect=ANY_VERDICT)
        if ended.code != UNKNOWN:
            break
    assert ended.code == VALID


def test_a_run_that_misses_its_planted_bug_names_one_that_shows_it(harness):
    output = harness("run --sim --bug reap-early --nemesis none --time-limit 1s --seed 1").text
    harness(re.search(r"the planted bug, .* (run --bug reap-early .*? --seed \d+)", output)[1], expect=INVALID)

"""The stories of the node's planted bugs have the properties of stories.py. live_test.py tries those of other stores."""

import re

import pytest

from stories import expect_good_stories
from support.programs import ANY_VERDICT, INVALID, TREE, flags_for_bug, listed

SEEDS = {"reap-early": 2}  # where seed 1 does not reach the bug in the simulated world


def needing_a_fault(harness, violated):
    """Finds out by experiment which checkers need a fault for their violation: it replays the operations alone."""
    lines = (harness.latest / "schedule.txt").read_text().splitlines(keepends=True)
    joined = {node for line in lines if line.split()[1:2] == ["join"] for node in line.split()[2:]}
    calm = "".join(line for line in lines if re.match(r"#|@\S+ p\d", line))
    (harness.folder / "calm.txt").write_text(re.sub(r" via (\S+)", lambda via: "" if via[1] in joined else via[0], calm))
    return violated - harness("run --sim --json --schedule calm.txt --store calm", expect=ANY_VERDICT).violated


@pytest.mark.together
@pytest.mark.parametrize("schedule", sorted(TREE.glob("tests/schedules/planted/*")), ids=lambda file: file.stem)
def test_a_short_schedule(harness, schedule):
    ended = harness("run --sim --json --bug", schedule.stem, "--schedule", schedule, expect=INVALID)
    assert expect_good_stories(harness, needing_a_fault(harness, ended.violated))


# Only real nodes have these two faults. serve-unsynced is the simulated relative of the bug that needs power-loss.
@pytest.mark.long("soak")
@pytest.mark.together
@pytest.mark.parametrize("bug", [bug for bug in listed("bugs") if not {"power-loss", "damaged-files"} & set(flags_for_bug(bug))])
def test_a_whole_run(harness, bug):
    ended = harness("run --sim --json --bug", bug, *flags_for_bug(bug), "--seed", SEEDS.get(bug, 1), expect=INVALID)
    expect_good_stories(harness, needing_a_fault(harness, ended.violated))

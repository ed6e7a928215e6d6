"""Shrinking keeps a run legal: the correct twin of a faulty store passes the schedule that was shrunk for the faulty one."""

import pytest

from case import Case, fault_flags, store_flags
from support.programs import INVALID, UNKNOWN, VALID, needs_simulated_targets

SLOW, LONG = pytest.mark.slow, pytest.mark.long("soak")
SHRINK_TIME = "20s"
NOT_INVALID = (VALID, UNKNOWN)  # a few lines seldom give every checker its evidence


@pytest.mark.parametrize("bug", [
    *(pytest.param(bug, marks=SLOW) for bug in ("persist-late", "reuse-actor")),
    *(pytest.param(bug, marks=LONG) for bug in ("acknowledge-early", "no-anti-entropy", "forget-hints", "double-increment"))])
def test_a_planted_bug(harness, bug):
    harness(f"fuzz --bug {bug} --runs 500 --jobs 1 --first-only --shrink-time {SHRINK_TIME}", expect=INVALID)
    schedule = next(harness.folder.glob("store/fuzz/*/*/schedule.txt"))
    harness("run --sim --schedule", schedule, expect=INVALID)
    harness("run --sim --schedule", schedule, "--bug", "", expect=NOT_INVALID)


def shrink(harness, case, flags):
    """The run is short, so that shrinking reaches the steps that change settings. Those could make a run illegal."""
    harness("run --sim --seed 1 --nodes 3 --rate 40 --time-limit 2s", *flags, *fault_flags(case), expect=INVALID)
    harness(f"shrink store/latest --sim --time {SHRINK_TIME} --out small", expect=(VALID, INVALID))
    harness("run --sim --schedule small/schedule.txt", expect=INVALID)


@LONG
@pytest.mark.parametrize("case", [Case("maelstrom,broadcast", "stale-replica"), Case("maelstrom,lin-kv", "never-recovers"),
                                  Case("maelstrom,kafka", "drops-writes")], ids=str)
def test_a_node_for_maelstrom(harness, case):
    shrink(harness, case, store_flags(harness.folder, case))
    twin = store_flags(harness.folder, Case(case.row, "honest"))
    harness("run --sim --schedule small/schedule.txt --bin", twin[twin.index("--bin") + 1], expect=NOT_INVALID)


@LONG
@pytest.mark.parametrize("case", [Case("register,eventual", "hangs"), Case("cart,quorums", "miscounts-quorum"),
                                  Case("set,dumps", "never-catches-up"), Case("queue,eventual", "forgets-all")], ids=str)
def test_a_target_file(harness, folder, case):
    needs_simulated_targets()
    flags, file = store_flags(folder, case), folder / "store.toml"
    # Each simulated run has a /dev/shm of its own, so no run finds the journal of another.
    file.write_text(file.read_text().replace(str(folder / "journal"), "/dev/shm/journal"))
    shrink(harness, case, flags)
    file.write_text(file.read_text().replace(f'"{case.habit}"', '"honest"'))
    harness("run --sim --schedule small/schedule.txt", expect=NOT_INVALID)

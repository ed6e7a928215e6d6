"""How a run handles a change of membership that the cluster refuses."""

import pytest

from support.programs import UNKNOWN, VALID

pytestmark = pytest.mark.together
SECOND = 10**9


# A node whose leave failed is not judged for availability, so the last member leaves that promise untested.
@pytest.mark.parametrize("nodes, replicas, code", [(4, 3, VALID), (5, 2, VALID), (2, 1, UNKNOWN)])
def test_a_leave_is_given_up_at_once_if_too_few_members_would_remain(harness, nodes, replicas, code):
    spare = nodes - replicas
    (harness.folder / "leaves.txt").write_text(
        f"# workload=counter nodes={nodes} replicas={replicas} read-quorum=1 write-quorum=1 time-limit=15s seed=1\n"
        "@0.1s p0 counter.add c 1\n" + "".join(f"@{3 * n}s leave n{n}\n" for n in range(1, spare + 2)))
    harness("run --sim --schedule leaves.txt", expect=code)
    leaves = [event for event in harness.history() if event.get("f") == "leave"]
    assert ["error" in event for event in leaves if event.get("done")] == [False] * spare + [True]
    assert leaves[-1]["time"] - leaves[-2]["time"] < SECOND  # of virtual time


@pytest.mark.parametrize("write_quorum, verdict", [(2, "valid"), (3, "unknown")])
def test_a_store_is_not_blamed_for_a_member_that_was_killed_but_not_removed(harness, write_quorum, verdict):
    (harness.folder / "removal.txt").write_text(
        f"# workload=counter nodes=3 write-quorum={write_quorum} time-limit=3s seed=1\n"
        "@0.1s p0 counter.add c 1\n@1s remove n1\n")
    ended = harness("run --sim --schedule removal.txt --json", expect=UNKNOWN)  # the only fault has failed
    assert ended.results["availability"]["verdict"] == verdict

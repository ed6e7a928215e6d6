"""The built-in node passes `--nemesis all` on real processes."""

import pytest


@pytest.mark.long("soak")
@pytest.mark.parametrize("workload, storage, mode", [
    ("cart", "lmdb", "sloppy"), ("counter", "lmdb", "strict"), ("register", "redis", "sloppy"), ("set", "redis", "strict")])
def test_the_node_passes_all_faults(harness, workload, storage, mode):
    harness(f"run --nemesis all --time-limit 120s --workload {workload} --storage {storage} --{mode} --seed 1")
    failed = {event["f"] for event in harness.history() if event.get("process") == "nemesis" and "error" in event}
    assert failed <= {"join", "leave", "remove"}, "only a change of members may time out because of the other faults"

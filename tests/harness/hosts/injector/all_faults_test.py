"""The built-in node passes every nemesis on real processes, alone and all together."""

import pytest

from support.programs import PROGRAMS, listed

ONLY_SIMULATED = {"bad-storage", "messages"}  # tests/harness/simulation/world/measured_faults_test.cc has them
ONLY_FOR_TARGET_FILES = {"custom"}  # runs_test.py has it


@pytest.mark.long("soak")
@pytest.mark.parametrize("nemesis", sorted(listed("nemeses").keys() - {"none"} - ONLY_SIMULATED - ONLY_FOR_TARGET_FILES))
def test_the_effect_of_every_fault_is_measured(harness, nemesis):
    flags = ["--upgrade-from", PROGRAMS / "dynamo-node"] if nemesis == "upgrade" else []
    ended = harness(f"run --json --nemesis {nemesis} --storage redis --time-limit 4s --nemesis-interval 1s --seed 1", *flags)
    faults = ended.results["faults"]["details"]
    assert faults["unmeasured"] == 0
    assert faults["measured"] > faults["without_effect"]


@pytest.mark.long("soak")
@pytest.mark.parametrize("workload, storage, mode", [
    ("cart", "lmdb", "sloppy"), ("counter", "lmdb", "strict"), ("register", "redis", "sloppy"), ("set", "redis", "strict")])
def test_the_node_passes_all_faults(harness, workload, storage, mode):
    harness(f"run --nemesis all --time-limit 120s --workload {workload} --storage {storage} --{mode} --seed 1")
    failed = {event["f"] for event in harness.history() if event.get("process") == "nemesis" and "error" in event}
    assert failed <= {"join", "leave", "remove"}, "only a change of members may time out because of the other faults"

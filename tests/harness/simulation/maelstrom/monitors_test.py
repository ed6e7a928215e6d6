"""The flags --invariants and --scenario, with the examples of their page and with programs that get the protocol wrong."""

import json
import re
import shutil

import pytest

from support.programs import BAD_INPUT, INVALID, TREE, UNKNOWN

pytestmark = [pytest.mark.slow, pytest.mark.together]

RAFT = (TREE / "lab/17-back-from-the-disk/solutions/python/node.py").read_text()
NODES = "--bin ./node.py -w election --nodes 3 --storage disk --convergence-limit 20s --seed 1 --json"
RUN = f"run --sim {NODES} --time-limit 60s"
INVARIANT, SCENARIO = "--invariants 'python3 one_leader.py'", "--scenario 'python3 mine.py leader_is_cut_off'"


@pytest.fixture(autouse=True)
def examples(folder):
    shutil.copytree(TREE / "lab/checks", folder, dirs_exist_ok=True)
    shutil.copy(TREE / "lab/protocol/protocol.py", folder)
    blocks = re.findall(r"```python\n(.*?)```", (TREE / "docs/guides/scenarios.md").read_text(), re.DOTALL)
    for name, text in zip(("one_leader.py", "mine.py", "node.py"), (*blocks, RAFT), strict=True):
        (folder / name).write_text(text)
    (folder / "node.py").chmod(0o755)


def break_node(folder, old, new):
    assert old in RAFT
    (folder / "node.py").write_text(RAFT.replace(old, new))


def test_a_scenario_ends_at_its_condition_and_its_schedule_gives_the_same_run(harness):
    first = harness(f"{RUN} {INVARIANT} {SCENARIO}").json["run"]
    assert 4 < first["main_seconds"] < 20
    schedule = (harness.latest / "schedule.txt").read_text()
    assert "partition" in schedule and "scenario=" not in schedule
    assert harness("run --sim --json --schedule store/latest").json["run"]["trace_hash"] == first["trace_hash"]


def test_a_scenario_that_did_not_happen_is_not_valid(harness, folder):
    assert harness(f"{RUN} {SCENARIO} --time-limit 1s", expect=UNKNOWN).results["assertions"]["details"]["missed"]
    break_node(folder, '"role": self.role', '"role": "shy"')
    assert "a leader" in harness(f"{RUN} {SCENARIO}", expect=UNKNOWN).results["assertions"]["details"]["missed"]
    harness("check store/latest", expect=UNKNOWN)


def test_a_scenario_can_fail_the_nodes(harness, folder):
    break_node(folder, "2 * nodes > len(self.others) + 1", "nodes == 3")
    assert "assertions" in harness(f"{RUN} {SCENARIO}", expect=INVALID).violated


def test_a_search_finds_and_shrinks_a_violation_that_no_client_sees(harness, folder):
    break_node(folder, '"role": self.role', '"role": "leader" if self.leader else self.role')
    [found] = harness(f"fuzz {NODES} {INVARIANT} --runs 1 --jobs 1 --shrink-time 2s", expect=INVALID).json["found"]
    assert found["signature"] == "Election Safety"
    replay = harness("run --sim --json --schedule", found["folder"], expect=INVALID)
    assert replay.violated == {"assertions"}
    assert "append_entries" in replay.results["assertions"]["witnesses"][0]["explanation"]


def test_an_invariant_that_was_not_checked_is_named_with_its_reason(harness, folder):
    unchecked = {"Log Matching": "no node reports its log"}
    (folder / "idle.py").write_text(f"""import json, sys
for line in sys.stdin:
    print(json.dumps({{"unchecked": {unchecked}}} if json.loads(line)["type"] == "end" else {{}}), flush=True)
""")
    results = harness(f"{RUN} --time-limit 5s --invariants 'python3 idle.py'").results
    assert results["assertions"]["details"]["unchecked"] == unchecked


def test_the_programs_in_a_foreign_schedule_are_refused_with_their_flags(harness, folder):
    (folder / "given.txt").write_text("# invariants='python3 one_leader.py' scenario='python3 mine.py leader_is_cut_off'\n")
    assert f"add: {INVARIANT} {SCENARIO}" in harness(f"{RUN} --schedule given.txt", expect=BAD_INPUT).text


@pytest.mark.parametrize("flag, answer, named", [
    ("--invariants", "fine", "fine"),
    ("--invariants", {"violation": "typo"}, "typo"),
    ("--scenario", {"do": ["explode n1"]}, "explode"),
    ("--scenario", {"do": ["pause n9"]}, "n9"),
    ("--scenario", {"do": ["kill n1"]}, "--nemesis"),
    ("--scenario", {"do": "heal"}, "heal"),
    ("--scenario", {"send": [{"dest": "n9", "body": {}}]}, "n9"),
    ("--scenario", {"end": "done"}, "happened"),
])
def test_a_wrong_answer_gives_no_verdict(harness, folder, flag, answer, named):
    (folder / "wrong.sh").write_text(f"while read -r line; do echo '{json.dumps(answer)}'; done\n")
    error = harness(RUN, flag, "sh wrong.sh", expect=BAD_INPUT).stderr.rpartition("harness: ")[2]
    assert flag in error and named in error


@pytest.mark.parametrize("flag", ["--invariants", "--scenario"])
def test_a_program_that_cannot_run_gives_no_verdict(harness, flag):
    for program in "./missing", "false", " ":
        assert flag in harness(RUN, flag, program, expect=BAD_INPUT).stderr
    assert "--sim" in harness(f"run {NODES}", flag, "cat", expect=BAD_INPUT).stderr

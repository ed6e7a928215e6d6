"""How steps that consist of scenarios are graded if a node reports no state, or never gets into the situation."""

import json
import re

import pytest

from grading import EXERCISES, ending_with_step, grade, make_work, solution, with_few_runs
from support.programs import ANY_VERDICT

pytestmark = pytest.mark.slow

NO_REPORTS = 'sys.stderr.write(f"state {state}\\n")', "pass"
VOTES_TWICE = " and self.voted_for in (None, candidate)", ""
ONLY_N3_STANDS = "timer == self.timers", 'timer == self.timers and self.name == "n3"'
# Its second timer does nothing, and it reports its state after every step.
IDLE_TICKS = [("self.timers += 1", "self.timers += 1; self.sleep(100, lambda: None)"), ("reported = state", "pass")]


def graded_step(harness, *changes, exercise=15, step=3):
    work = make_work(EXERCISES[exercise], {"what": "a variant", "change": changes}, harness.folder / "work")
    return grade(harness, ending_with_step(EXERCISES[exercise], step, harness.folder), work)["tests"][1]


def test_a_node_without_reports_gets_its_points_and_is_told_what_it_misses(harness):
    step = graded_step(harness, NO_REPORTS, exercise=17, step=2)  # it does not even answer status while its disk hangs
    assert step["score"] == step["max_score"]
    assert "One Vote per Term" in " ".join(step["output"].split())


@pytest.mark.parametrize("changes, name", [([], "One Vote per Term"), ([NO_REPORTS], "Election Safety")])
def test_a_second_vote_is_caught_by_an_invariant_or_else_by_the_history(harness, changes, name):
    step = graded_step(harness, VOTES_TWICE, *changes)
    assert step["score"] == 0 and not step.get("undecided")
    assert " ".join(step["output"].split()).count(f"violates {name}.") == 1


def test_a_scenario_that_never_happens_earns_no_points(harness):
    step = graded_step(harness, ONLY_N3_STANDS)
    assert step["score"] == 0 and step["undecided"]


def test_random_runs_in_which_no_leader_lasts_cost_no_points(harness, folder):
    exercise = with_few_runs(ending_with_step(EXERCISES[16], 5, folder), folder / "few")
    description = exercise / "exercise.toml"  # a leader lasts in neither of the first two runs
    description.write_text(re.sub(r"(?m)^runs = .*", "runs = 2", description.read_text()))
    step = grade(harness, exercise, solution(EXERCISES[16], "python", folder / "work"), seed=48611)["tests"][1]
    assert step["score"] == step["max_score"]


def test_monitors_get_a_tick_only_if_it_changes_the_state(harness, folder):
    (folder / "watch.sh").write_text("tee steps | while read -r line; do echo {}; done")
    work = make_work(EXERCISES[15], {"what": "a variant", "change": IDLE_TICKS}, folder / "work")
    harness("run --sim -w election --nodes 1 --nemesis none --storage disk --time-limit 9s --seed 1 --invariants 'sh watch.sh' "
            "--bin", work / "node.py", expect=ANY_VERDICT, DYNAMOCS_MAY_CHANGE=".")
    steps = [json.loads(line) for line in (folder / "steps").read_text().splitlines()[1:-1]]
    terms = [step["state"]["term"] for step in steps if [each["src"] for each in step["received"]] == ["clock"]]
    assert terms[:2] == [1, 2]

"""Replays the schedules of this folder in the simulated world.

Each schedule here once exposed a bug in the node or the harness, and former_bugs.toml says how to put that bug back.
Each schedule in planted/ is named after a planted bug. A schedule must be invalid with its bug, and valid without it.
"""

import re
import tomllib

import pytest

from mutant import FORMER_BUGS, HERE, build_mutant, edited_sources, former_bugs
from support.programs import BUILD, INVALID, Harness

SCHEDULES = sorted(HERE.glob("*.txt"))
MODEL_BUGS = HERE / "model_bugs.toml"
REPLAY = "run --sim --json --schedule"


@pytest.mark.slow
@pytest.mark.together
@pytest.mark.parametrize("schedule", SCHEDULES, ids=lambda file: file.stem)
def test_the_schedule_of_a_former_bug_is_valid(harness, schedule):
    harness(REPLAY, schedule)


def test_each_schedule_has_a_bug_and_all_edits_still_apply():
    assert sorted(name for bug in former_bugs() for name in bug.schedules) == sorted(file.stem for file in SCHEDULES)
    for bug in former_bugs():
        assert bug.edits and bug.anomaly or bug.unreached, bug.name
    assert edited_sources(FORMER_BUGS) and edited_sources(MODEL_BUGS) and edited_sources(HERE.parent / "bench/mutants.toml")


@pytest.mark.together
@pytest.mark.parametrize("schedule", sorted(HERE.glob("planted/*.txt")), ids=lambda file: file.stem)
def test_the_schedule_of_a_planted_bug_fails_only_with_it(harness, schedule):
    harness(REPLAY, schedule, "--bug", schedule.stem, expect=INVALID)
    harness(REPLAY, schedule, "--bug", "")


@pytest.fixture(scope="module")
def mutant(tmp_path_factory):
    return build_mutant(BUILD, tmp_path_factory.mktemp("mutant"), optimised=False)


@pytest.mark.long("compilers")
@pytest.mark.together
@pytest.mark.parametrize("bug, name", [pytest.param(bug, name, id=name)
                                       for bug in former_bugs() if not bug.unreached for name in bug.schedules])
def test_a_schedule_fails_when_its_bug_is_put_back(folder, mutant, bug, name):
    harness, schedule, needed = Harness(folder, mutant), HERE / f"{name}.txt", " ".join(bug.needs)
    ended = harness(REPLAY, schedule, expect=INVALID, FORMER_BUGS=f"{bug.name} {needed}")
    assert any(re.search(bug.anomaly, f"{checker}: {each['anomaly']}: {each['explanation']}")
               for checker in ended.violated for each in ended.results[checker]["witnesses"])
    harness(REPLAY, schedule, FORMER_BUGS=needed)


@pytest.fixture(scope="module")
def model_test(tmp_path_factory):
    return build_mutant(BUILD, tmp_path_factory.mktemp("mutant"), MODEL_BUGS, optimised=False, name="node_model_test")


@pytest.mark.long("compilers")
@pytest.mark.together
@pytest.mark.parametrize("name, bug", [pytest.param(*each, id=each[0]) for each in tomllib.loads(MODEL_BUGS.read_text()).items()])
def test_the_model_test_fails_when_a_bug_is_put_back(folder, model_test, name, bug):
    ended = Harness(folder, model_test)("--gtest_filter=ClientModel.Simulated*", expect=1, FORMER_BUGS=name)
    assert re.search(bug["failure"], ended.stdout)

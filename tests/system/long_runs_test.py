"""A run that would outgrow its memory ends its load early, and gets a verdict."""

import pytest

from support.programs import HARNESS, INVALID, UNKNOWN, Harness

pytestmark = pytest.mark.slow
NIGHT = "run --sim --seed 1 --time-limit 8h --json"


@pytest.fixture
def within(folder):
    def run(megabytes, words, **expected):
        return Harness(folder, "prlimit")(f"--data={megabytes << 20} {HARNESS} {words}", **expected)
    return run


def test_a_correct_store_is_valid_and_its_schedule_is_as_long_as_the_load(within, harness):
    ended = within(400, f"{NIGHT} --workload cart --nemesis all")
    run = ended.json["run"]
    assert run["load_ended_by"] == "memory" and "ulimit -d" in ended.text
    again = harness("run --sim --json --schedule store/latest").json["run"]
    assert "load_ended_by" not in again
    assert again["main_seconds"] == pytest.approx(run["main_seconds"], abs=0.002)


def test_a_faulty_store_is_caught(within):
    ended = within(400, f"{NIGHT} --workload counter --nemesis pause --bug double-increment", expect=INVALID)
    assert ended.json["run"]["load_ended_by"] == "memory" and "counter" in ended.violated


def test_a_replay_that_does_not_reach_its_end_is_not_valid(within, harness):
    harness("run --sim --workload cart --nemesis none --seed 1 --time-limit 8m")
    assert within(600, "run --sim --json --schedule store/latest", expect=UNKNOWN).json["run"]["load_ended_by"] == "memory"

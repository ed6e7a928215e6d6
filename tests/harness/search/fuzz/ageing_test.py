"""Seeds that begin with an old store (docs/reference/searches.md)."""

import pytest

from learning_test import coverage
from nightly_test import ADD, Store, names
from support.programs import BAD_INPUT, INVALID, VALID, needs_simulated_targets

pytestmark = pytest.mark.slow

OLD_SEEDS = "start: an old store"


@pytest.fixture
def store(harness):
    needs_simulated_targets()
    return Store(harness)


def said(store, flags, expect=VALID):
    return " ".join(store.harness(f"fuzz --target mystore.toml --shrink-time 0s {flags}", expect=expect).text.split())


def test_the_loss_of_an_old_write_is_found_and_replays_alone(store):
    store("compacts-when-old drops-oldest")
    search = "fuzz --target mystore.toml --jobs 2 --seed 29 --runs 40 --first-only --shrink-time 0s --json"
    [found] = store.harness(search, expect=INVALID).json["found"]
    assert found["name"].startswith("data is lost") and int(found["first_seed"]) % 4 == 0
    runs = [store.harness("run --sim --json --schedule", found["folder"], expect=INVALID).json["run"] for _ in range(2)]
    assert runs[0]["trace_hash"] == runs[1]["trace_hash"]
    assert "needs --sim" in store.harness("run --schedule", found["folder"], expect=BAD_INPUT).text
    assert "when the store was aged" in " ".join((store.folder / found["folder"] / "story.txt").read_text().split())
    assert store.harness("check store/latest --json", expect=INVALID).violated


def test_a_late_compaction_is_crashed(store):
    search = store("compacts-when-old unlinks-first").search("--seed 32 --runs 80 --first-only --nemesis kill", INVALID)
    assert names(search["found"]) == {"data is lost (needs kill after unlink log)"}


def test_a_correct_old_store_passes_and_is_crashed_in_its_compaction(store):
    seeds = coverage(store("compacts-when-old").search("--seed 32 --runs 16", VALID))
    assert seeds[OLD_SEEDS] >= 3 and seeds["crash point: before rename new"] > 0 and "during a fault: write new" in seeds


def test_a_search_says_whether_a_compaction_came_during_a_fault(store):
    assert coverage(store("snapshots").search("--runs 4 --nemesis connections", VALID))["during a fault: rename snapshot.new"] > 0
    assert "1 of 1 steps of snapshots or compactions during a fault" in said(store, "--runs 2 --nemesis none")


def test_a_crash_of_old_age_is_a_finding(store):
    [found] = store("dies-when-old").search("--seed 32 --runs 1 --nemesis none", INVALID)["found"]
    assert "the table is full" in found["name"]


def test_a_search_says_why_no_seed_was_old(store):
    assert "every fourth does, from seed 32 on" in said(store("compacts-when-old"), "--runs 2")
    assert "12,000 writes led to no file call that a young one does not make" in said(store("snapshots"), "--seed 32 --runs 2")


def test_old_writes_are_checked_but_prove_nothing_about_the_run(store):
    run = store().replay(ADD, VALID, "--sim --sim-aged 300")
    old = [each for each in store.harness.history() if each.get("ageing")]
    assert len(old) >= 600 and {each["time"] for each in old} == {0}
    assert run.results["stats"]["details"]["add"]["count"] == 1
    assert len((store.folder / "store/latest/schedule.txt").read_text().split("set.add")) == 2
    store("loses-at-sigterm").replay(ADD, INVALID, "--sim --sim-aged 300")


def test_a_store_whose_folders_do_not_hold_all_is_not_aged(store):
    in_memory = store(top='survives = "nothing"').replay(ADD, BAD_INPUT, "--sim --sim-aged 9")
    assert "does not promise to keep its data" in in_memory.text
    target = store().folder / "mystore.toml"
    target.write_text(target.read_text().replace("nodes = 1", "").replace("[node]", "[role.db]\nserves_clients = true"))
    assert "has roles" in store.harness("run --sim --sim-aged 9 --target mystore.toml", expect=BAD_INPUT).text


@pytest.mark.parametrize("flags, message", [("--sim-aged 10", "needs a store from a target file"),
                                            ("--target mystore.toml --sim-aged 100001", "at most 100000"),
                                            ("--target mystore.toml --sim-aged -1", "at least 0")])
def test_a_wrong_age_is_refused(store, flags, message):
    assert message in store().harness(f"run --sim {flags}", expect=BAD_INPUT).text

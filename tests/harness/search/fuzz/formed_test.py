"""Seeds that begin from the data folders of a cluster that has formed (docs/reference/searches.md)."""

import pytest

from nightly_test import ADD, Store
from support.programs import BAD_INPUT, INVALID, VALID, needs_simulated_targets

pytestmark = pytest.mark.slow

SLOW_START = """
    [ -d $3/made ] || { dd if=/dev/zero of=$3/zeros bs=1 count=15000; mkdir -m 700 $3/made; ln -s zeros $3/link; sync; }
    [ -L $3/link ] && [ $(stat -c %a $3/made) = 700 ] || exit 9
    exec ./server "$@"
"""
FORMED = "most seeds begin from the data folders of a formed cluster"


@pytest.fixture
def store(harness):
    needs_simulated_targets()
    return Store(harness)


def search(store, flags, expect):
    return store.harness(f"fuzz --target mystore.toml --jobs 2 {flags}", expect=expect).text


def timeline(store):
    return (store.folder / "store/latest/nodes/timeline.txt").read_text()


def test_a_slow_first_start_is_made_once_and_a_finding_replays_alone(store):
    store("never-syncs", script=SLOW_START)
    text = search(store, "--nemesis power-loss --first-only --runs 40 --shrink-time 0s", INVALID)
    assert FORMED in " ".join(text.split())
    [schedule] = store.folder.glob("store/latest-fuzz/*/schedule.txt")
    assert " sim-formed " in schedule.read_text()
    runs = [store.harness("run --sim --json --schedule", schedule, expect=INVALID).json["run"] for _ in range(2)]
    assert runs[0]["trace_hash"] == runs[1]["trace_hash"]
    assert "records out" not in timeline(store)


@pytest.mark.parametrize("script", ['exec ./server "$@"', "dd if=/dev/zero of=$3/zeros bs=1 count=15000; " + 'exec ./server "$@"',
                                    "[ -d $3/made ] && exit 9; " + SLOW_START], ids=["quick", "always-slow", "starts-only-once"])
def test_other_stores_begin_with_empty_folders(store, script):
    assert FORMED not in " ".join(search(store(script=script), "--nemesis none --runs 1", VALID).split())


def test_a_formed_cluster_is_not_initialised_again_and_its_clock_goes_on(store):
    store(script='now=$(date +%s); [ $now -ge "$(cat $3/seen || echo 0)" ] || exit 9; sleep 3; date +%s >$3/seen; '
                 'echo "the log has $(grep -c schema $3/log)"; exec ./server "$@"',
          more='[initialise]\ncommand = ["sh", "-c", "redis-cli -h {ip} -p {port} SADD schema $(date +%s) | grep 1"]')
    store.replay(f"{ADD}; @1s kill n1; @1.1s restart n1", VALID, "--sim --sim-formed")
    assert timeline(store).count("the log has 1") == 2


def test_other_kinds_of_store_refuse_the_flag(harness):
    assert "needs a store from a target file" in harness("run --sim --sim-formed", expect=BAD_INPUT).text

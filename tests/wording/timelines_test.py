"""What `harness story` prints. The assertions are about what a story may claim; tests/liars/stories.py has more rules."""

import bz2
import json
import sys

import pytest

from support.programs import INVALID, TREE, VALID, flags_for_bug

pytestmark = pytest.mark.together
PLANTED = TREE / "tests/schedules/planted"
# A node that passes each broadcast on once.
GOSSIP = """import json, sys
seen = []
for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    def send(to, **fields): print(json.dumps({"src": me, "dest": to, "body": fields}), flush=True)
    if body["type"] == "init": peers = [node for node in body["node_ids"] if node != me]
    if "message" in body: seen.append(body["message"])
    for peer in peers if body["type"] == "broadcast" else []: send(peer, type="news", message=body["message"])
    if "msg_id" in body: send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], messages=seen)
"""


def rows(story, kind):
    return [row for row in story["moments"] if row["kind"] == kind]


def recorded(folder, name):
    (folder / "history.jsonl").write_bytes(bz2.decompress((TREE / f"tests/liars/recorded/{name}.jsonl.bz2").read_bytes()))
    return "history.jsonl"


@pytest.mark.parametrize("bug", sorted(each.stem for each in PLANTED.iterdir()))
def test_planted(snapshot, bug):
    snapshot.run((PLANTED / f"{bug}.txt").read_text(), f"--bug {bug}")
    assert not snapshot.story()["needed_faults"], "nothing has been replayed"


@pytest.mark.slow
@pytest.mark.parametrize("bug, seed", [
    ("build-on-disk", 21), ("count-copies", 21), ("second-image", 21), ("serve-unsynced", 22), ("stale-table", 21),
    ("skip-range", 21), ("digests-cancel", 21), ("repeat-increment", 20), ("give-up-early", 23), ("repair-with-first-reply", 23),
])
def test_whole_run(snapshot, harness, bug, seed):
    harness("run --bug", bug, *flags_for_bug(bug), "--sim", "--seed", seed, expect=INVALID)
    story = snapshot.story()
    assert all(fault["time"] <= found["time"] for fault in rows(story, "fault") for found in rows(story, "found"))


@pytest.mark.parametrize("name", [
    "append,read-committed/forgets-all.all.bad-network", "bank,serializable/applies-twice.all.plain",
    "lin-kv,linearizable/compares-nothing.all.plain", "lock,linearizable/keeps-nothing.all.plain",
    "maelstrom,kafka/applies-refused.all.plain", "log,eventual/forgets-all.all.partition",
], ids=lambda name: name.partition("/")[0])
def test_data_type(snapshot, folder, name):
    assert len(rows(snapshot.story(recorded(folder, name)), "found")) == 1


@pytest.mark.parametrize("name", [
    "set,linearizable/keeps-nothing.all.damaged-files", "log,linearizable/drops-writes.all.damaged-files",
    "counter,linearizable/keeps-nothing.all.reset-connections",
], ids=lambda name: name.partition(",")[0])
def test_a_fault_after_the_first_wrong_read_is_not_named(snapshot, folder, name):
    story = snapshot.story(recorded(folder, name))
    assert not story["faults"] and not rows(story, "fault")


@pytest.mark.parametrize("bug, needed", [
    ("forget-hints", ["kill", "start-partition"]),
    ("persist-late", []),  # without its kill no write is lost, but an assertion still fails
], ids=["passes", "fails-otherwise"])
def test_a_fault_is_needed_only_if_the_run_passes_without_it(snapshot, harness, folder, bug, needed):
    lost_write = "# workload=register nodes=3 strict time-limit=1s seed=1\n@0.5s p0 register.write x\n@0.6s kill n1 n2 n3\n"
    snapshot.run((PLANTED / f"{bug}.txt").read_text() if needed else lost_write, f"--bug {bug}")
    harness("shrink --out small --time 10m", expect=INVALID)
    story = snapshot.story("small")
    events = {each.get("index"): each for each in map(json.loads, (folder / "small/history.jsonl").read_text().splitlines())}
    assert sorted(events[index]["f"] for index in story["needed_faults"]) == needed
    assert bool(story["faults"]) != bool(needed)


@pytest.mark.parametrize("cuts, is_reason", [("n2>n1 n2>n3", True), ("n2>n1", False)], ids=["minority", "majority"])
def test_a_lost_message_is_no_reason_if_a_majority_has_the_write(snapshot, folder, cuts, is_reason):
    (folder / "node.py").write_text(GOSSIP)
    snapshot.run("# workload=broadcast target=maelstrom nodes=3 time-limit=1s convergence-limit=1s seed=1\n"
                 f"@0.05s partition some {cuts}\n@0.1s p0 set.add broadcast 5 via n2\n", f"--bin '{sys.executable} node.py'")
    story = snapshot.story()
    assert story["has_reason"] == is_reason
    assert ("n2", "n1") in [(row["peer"], row["node"]) for row in rows(story, "undelivered")]


def test_a_returning_member_shows_the_dropped_tombstone(snapshot, harness):
    harness("run --bug reap-early --sim --workload set --strict --no-hints --nemesis partition --partition one-way "
            "--nemesis-interval 500ms --time-limit 10s --seed 5", expect=INVALID)
    story = snapshot.story()
    assert story["has_reason"] and {row["node"] for row in rows(story, "dropped") if row["write"] == 0} == {"n4", "n5"}


def test_a_deleted_value_that_returns_is_traced_to_the_dropped_tombstone(snapshot, harness):
    harness("run --sim --bug expire-tombstones --workload register-delete --no-hints --nemesis long-outage --time-limit 5h "
            "--seed 1", expect=INVALID)
    story = snapshot.story()
    assert story["anomaly"] == "deleted value came back" and story["has_reason"]
    assert not harness("story --checker siblings --json").json["has_reason"]  # the newer value was rightly deleted


def test_the_line_of_a_hint_ends_with_the_hint(harness):
    harness("run --sim --bug forget-hints --schedule", PLANTED / "forget-hints.txt", expect=INVALID)
    story = harness("story --json").json
    assert "hint" in rows(story, "kept")[0]["holders"].values() and "holders" not in rows(story, "found")[0]


def test_a_write_is_followed_through_the_one_that_rightly_replaced_it(snapshot):
    snapshot.run("# workload=register nodes=1 replicas=1 read-quorum=1 write-quorum=1 lin bug=show-early sim-sync=300ms-300ms"
                 " concurrency=3 time-limit=5s seed=2\n"
                 "@4s p0 register.write x\n@4.05s p1 register.read x\n@4.1s p2 register.write x\n@4.2s kill n1\n")
    assert rows(snapshot.story(), "lost")[0]["time"] > 4.2


@pytest.mark.parametrize("bug", ["no-anti-entropy", "skip-range"])
def test_idle_anti_entropy_differs_from_one_that_misses_a_key(snapshot, bug):
    snapshot.run(f"# workload=counter nodes=3 strict no-hints bug={bug} time-limit=1s convergence-limit=5s seed=1\n"
                 "@0s lose-messages WRITE n1>n3\n" + "".join(f"@0.5s p{k % 5} counter.add k{k} 1 via n1\n" for k in range(40)))
    assert set(rows(snapshot.story(), "found")[0]["holders"]) == {"n1", "n2"}


def test_a_lost_element_is_shown_between_its_neighbours(snapshot):
    steps = [("enqueue", 1), ("enqueue", 2), ("enqueue", 3), ("dequeue", 1), ("drain", [3])]
    snapshot.write((0, kind, f, value) for f, value in steps for kind in ("invoke", "ok"))
    assert snapshot.story("history.jsonl")["conclusions"]


def test_equal_increments_that_count_twice_are_told_apart(snapshot):
    snapshot.run("# workload=counter nodes=3 concurrency=2 time-limit=2s bug=double-increment seed=1\n@0.1s pause n1\n"
                 "@0.2s p0 counter.add c 1 via n1\n@0.2s p1 counter.add c 1 via n1\n@1.6s resume n1\n")
    assert len(snapshot.story()["conclusions"]) == 2


def test_what_is_left_out_is_counted_and_can_be_shown(snapshot, harness):
    snapshot.write([(0, "invoke", "add", 1), (0, "ok", "add", 1)] * 18 + [(1, "invoke", "read", 0), (1, "ok", "read", 17)])
    assert len(snapshot.story("history.jsonl")["moments"]) == 25
    assert len(harness("story history.jsonl --all --json").json["moments"]) == 38


def test_a_stale_sum_is_traced_to_the_increment_that_its_replicas_lack(snapshot):
    snapshot.run("# workload=counter nodes=3 strict bug=acknowledge-early concurrency=3 time-limit=2s seed=1\n"
                 "@0.1s partition some n1>n2 n1>n3\n@0.11s p0 counter.add c 5 via n1\n@0.12s p1 counter.add c 2 via n2\n"
                 "@0.2s p2 counter.read c via n2\n")
    assert [row["node"] for row in rows(snapshot.story(), "asked")] == ["n1"]


@pytest.mark.parametrize("times", [0, 2])
def test_a_long_count_is_cut_down_to_the_increment_that_slipped(snapshot, times):
    events, total = [], 0
    for amount in range(1, 31):
        total += amount * (times if amount == 27 else 1)
        events += [(0, "invoke", "add", amount), (0, "ok", "add", amount), (0, "invoke", "read", None), (0, "ok", "read", total)]
    snapshot.write(events)
    assert [row["event"] for row in rows(snapshot.story("history.jsonl"), "asked")] == [102, 104, 106]


@pytest.mark.parametrize("seed", [7, 222, 3333])
def test_a_cart_that_wins_by_its_clock_is_traced_to_its_cut(snapshot, harness, seed):
    harness("run --sim --workload cart --merge last-write-wins --concurrency 1 --nodes 4 --replicas 2 --keys 20 --rate 50 "
            "--time-limit 12s --nemesis partition --partition halves --seed", seed)
    story = snapshot.story()
    assert story["has_reason"] and story["faults"]


def test_an_overwritten_hint_is_not_called_handed_off(snapshot):
    snapshot.run("# workload=cart nodes=4 replicas=2 merge=last-write-wins time-limit=2s seed=1\n"
                 "@0.1s partition some n1>n3 n3>n1 n3>n4 n4>n3 n2>n4\n"
                 "@1.0s p0 cart.add cart:1 milk 1 via n1\n@1.5s p0 cart.remove cart:1 milk via n1\n", expect=(VALID, 2))
    assert any(row.get("hint") for row in rows(snapshot.story("--key cart:1"), "lost"))


def test_a_divergence_shows_both_rivals_and_only_the_cut_between_them(snapshot):
    snapshot.run("# workload=set nodes=2 replicas=2 read-quorum=1 write-quorum=1 strict no-hints bug=no-anti-entropy "
                 "time-limit=5s convergence-limit=1s seed=1\n@0.1s partition some n1>n2 n2>n1\n"
                 "@2s p0 set.add door milk via n1\n@2s p1 set.add door soap via n2\n@3s heal\n@4s pause n1\n@4.1s resume n1\n")
    story = snapshot.story("--checker convergence")
    assert len(rows(story, "asked")) == 2 and {band["kind"] for band in story["bands"]} == {"cut"}


def test_a_reused_dot_is_named(snapshot, harness):
    harness("run --sim --seed 6 --bug reuse-actor --workload register --storage memory --nemesis kill --kill one "
            "--time-limit 8s --nemesis-interval 2s", expect=INVALID)
    assert all(snapshot.story(f"--witness {number}")["has_reason"] for number in (1, 2))


def test_a_power_cut_is_shown_by_its_name(snapshot, harness):
    snapshot.run((PLANTED / "forget-hints.txt").read_text(), "--bug forget-hints")
    history = harness.latest / "history.jsonl"
    history.write_text(history.read_text().replace('"f":"kill"', '"f":"cut-power"'))
    assert snapshot.story()["faults"]


@pytest.mark.parametrize("flags", ["--seed 2", "--seed 3 --cart-layout segregated"], ids=["whole", "segregated"])
def test_who_kept_the_last_copy(snapshot, harness, flags):
    ended = harness("run --sim --json --bug forget-hints --replicas 1 --read-quorum 1 --write-quorum 1 --nemesis partition,kill "
                    f"--partition halves --kill all --time-limit 10s --nemesis-interval 3s {flags}", expect=INVALID)
    story = snapshot.story()
    assert rows(story, "kept") and story["conclusions"][-1] in ended.results["cart"]["witnesses"][0]["explanation"]


@pytest.mark.parametrize("name, edges", [("g1c-three", {"wr"}), ("g-single-realtime", {"rw", "realtime"}), ("g1a", set())])
def test_transactions(snapshot, name, edges):
    story = snapshot.story(str(TREE / f"tests/checkers/corpus/transactions/la-{name}.jsonl"))
    assert {step["edge"] for step in story.get("cycle", [])} == edges


@pytest.mark.parametrize("seed", [1, 3, 5], ids=["after-its-answer", "beside-an-equal-one", "in-hints"])
def test_who_counted_an_increment_twice(snapshot, harness, seed):
    harness("run --sim --bug double-increment --workload counter --nemesis pause --time-limit 8s --nemesis-interval 2s --seed",
            seed, expect=INVALID)
    assert len(rows(snapshot.story(), "taken")) >= 2


def test_which_write_hides_an_item_that_is_still_on_disk(snapshot):
    snapshot.run("# workload=cart nodes=3 merge=last-write-wins time-limit=1s concurrency=2 seed=1\n"
                 "@0.500s p0 cart.add door milk 1 via n1\n@0.500s p1 cart.add door soap 1 via n2\n", expect=VALID)
    story = snapshot.story()
    assert len(rows(story, "asked")) == 2 and not rows(story, "lost")


def test_a_request_was_repeated(snapshot):
    snapshot.run("# workload=set nodes=4 time-limit=5s seed=1 bug=reap-early\n@2.000s partition some n1>n4 n2>n4 n3>n4\n"
                 "@2.010s p0 set.add door milk via n4\n@2.100s heal\n@2.200s p1 set.remove door milk unseen via n2\n", expect=2)
    assert rows(snapshot.story("--key door"), "taken")


def test_a_broadcast_across_a_bridge(snapshot):
    snapshot.run("# workload=broadcast target=maelstrom nodes=3 time-limit=2s convergence-limit=1s seed=1\n"
                 "@0.050s partition bridge n2|n1|n3 n2>n3 n3>n2\n@0.100s p0 set.add broadcast 5 via n2\n",
                 f"--bin {TREE}/docs/examples/maelstrom/broadcast.py", expect=VALID)
    assert {row["node"] for row in rows(snapshot.story("--key broadcast"), "undelivered")} == {"n2", "n3"}


def test_an_imported_history_shows_what_clients_saw(snapshot):
    snapshot.write([(0, "invoke", "write", 3), (0, "ok", "write", 3), (1, "invoke", "read", None), (1, "ok", "read", None)])
    assert snapshot.story("history.jsonl")["among_clients"]


def test_which_of_two_changes_with_one_revision_was_delivered(snapshot, folder):
    (folder / "history.jsonl").write_text((TREE / "tests/checkers/histories/bad/watch-shared-revision.jsonl").read_text())
    [marked] = rows(snapshot.story("history.jsonl"), "found")
    assert marked["event"] == 3  # the answer to the delete, which no watch delivered

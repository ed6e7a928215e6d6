"""The tour shows what faults did to followers, and blames no store for a tolerance that it never had."""

import json
import sys

import pytest

from support.programs import (ANY_VERDICT, BAD_INPUT, INVALID, PROGRAMS, TREE, UNKNOWN, VALID, needs_faults,
                              needs_simulated_targets)

RAFT = TREE / "tests/bench/raft_server"
# One node has all data, and the others redirect to it. It accepts a write, depending on `needs`:
#   nobody  always
#   all     while it reaches all nodes
#   backup  while it has a backup. A backup that was cut off counts again after all nodes have been connected for 8 s
#   shards  always, but each node has a third of the keys
STORE = """
import socket, sys, threading, time, zlib
ip, port, peers, primary, needs = sys.argv[1:]
peers, values = peers.split(","), {}
others = set(peers) - {ip}
reached, backups = set(others), set(others)
def reaches(peer):
    try:
        return socket.create_connection((peer, int(port)), 0.2).close() is None
    except OSError:
        return False
def watch():
    global reached, backups
    whole_since = 0
    while not time.sleep(0.5):
        reached = set(filter(reaches, sorted(others)))
        whole_since = whole_since if reached == others else time.monotonic()
        backups = reached if time.monotonic() > whole_since + 8 else backups & reached
server = socket.create_server((ip, int(port)))
if needs in ("all", "backup") and ip == peers[int(primary) - 1]:
    threading.Thread(target=watch).start()
while True:
    with server.accept()[0] as client:
        try:
            client.settimeout(0.1)
            method, path = client.recv(9999).decode().split()[:2]
            _, key, value = path.split("/")
            owner = peers[zlib.crc32(key.encode()) % 3 if needs == "shards" else int(primary) - 1]
            if ip != owner:
                head, body = f"307 -\\r\\nLocation: http://{owner}:{port}{path}", ""
            elif method == "PUT" and (needs == "all" and not all(map(reaches, sorted(others)))
                                      or needs == "backup" and not any(map(reaches, sorted(backups)))):
                head, body = "421 -", "too few nodes"
            else:
                values.update({key: value} if method == "PUT" else {})
                head, body = "200 -" if key in values else "404 -", values.get(key, "")
            client.sendall(f"HTTP/1.0 {head}\\r\\nContent-Length: {len(body)}\\r\\n\\r\\n{body}".encode())
        except (OSError, ValueError):
            pass
"""
RUN = "run --sim --seed 1 --target store.toml --time-limit 1s --rate 20 --json"
WRITE = "# seed=1 time-limit=1s\n@0.1s p0 register.write register:1\n@0.5s p0 register.read register:1\n"


@pytest.fixture
def store(folder):
    needs_simulated_targets()
    (folder / "store.py").write_text(STORE)

    def write(needs, primary=1):
        command = [sys.executable, "-IS", "{folder}/store.py", "{ip}", "{port}", "{peers:IP}", str(primary), needs]
        (folder / "store.toml").write_text(f"""
            workloads = ["register"]
            promises = "linearizable"
            survives = "nothing"
            settle_seconds = 1
            start_seconds = 12
            node.command = {json.dumps(command)}
            client.protocol = "http"
            client.register.read = "GET /{{key}}/"
            client.register.write = "PUT /{{key}}/{{value}}"
            """)
    return write


@pytest.fixture
def raft(harness):
    needs_simulated_targets()

    def run(bug, words, *more, expect=VALID):
        return harness(words, *more, "--target", RAFT / "raft.toml", expect=expect, RAFT_BUG=bug,
                       RAFT_SERVER=str(PROGRAMS / "raft-server"))
    return run


def stops_of(harness):
    return [event["value"] for event in harness.history() if event.get("f") == "tour-stop"]


def last_line(harness):
    return (harness.latest / "schedule.txt").read_text().splitlines()[-1]


def without_tour(name, folder):
    (folder / "short.txt").write_text((RAFT / f"{name}.txt").read_text().partition("@end")[0])
    return folder / "short.txt"


@pytest.mark.parametrize("bug, checker", [("commits-stale", "counter"), ("merges-snapshot", "set"),
                                          ("refuses-snapshot", "recovery"), ("stops-appending", "recovery")])
def test_only_the_tour_shows_a_damaged_follower(raft, harness, folder, bug, checker):
    raft(bug, "run --sim --schedule", without_tour(bug, folder))
    raft("none", "run --sim --schedule", RAFT / f"{bug}.txt")
    assert checker in raft(bug, "run --sim --json --schedule", RAFT / f"{bug}.txt", expect=INVALID).violated
    for stored in "history.jsonl", "history.edn":
        assert checker in harness("check --json", harness.latest / stored, expect=INVALID).violated
    assert "This showed only in the tour" in harness("story store/latest").text


@pytest.mark.slow
def test_the_tour_works_on_real_processes(raft, folder):
    needs_faults("cuts")
    run = raft("none", "run --nemesis pause --time-limit 4s --nemesis-interval 1s --rate 20 --tour --json")
    assert run.results["recovery"]["evidence"]["absent nodes tolerated"] >= 2


@pytest.mark.parametrize("workload", ["lin-kv", "counter", "set"])
def test_every_node_leads_and_is_read_and_the_schedule_replays(raft, harness, workload):
    first = raft("none", f"run --sim --seed 3 --workload {workload} --nemesis kill --time-limit 5s --rate 20 --tour --json")
    assert last_line(harness) == "@end tour n1 n2 n3"
    stops = stops_of(harness)
    assert {stops[0]["node"]} | {stop["accepted_by"] for stop in stops} == {"n1", "n2", "n3"}
    assert first.results["recovery"]["evidence"]["nodes that answered"] == 3
    again = raft("none", "run --sim --json --schedule store/latest")
    assert again.json["run"]["trace_hash"] == first.json["run"]["trace_hash"]


@pytest.mark.parametrize("needs, nodes", [("nobody", "n2 n3"), ("backup", "n2 n3"), ("shards", "n1 n2 n3")])
def test_a_store_is_asked_only_for_what_a_new_cluster_can_do(store, harness, needs, nodes):
    store(needs)
    harness(f"{RUN} --tour")
    assert last_line(harness) == f"@end tour {nodes}"
    assert sorted(stop["node"] for stop in stops_of(harness) if "accepted_by" in stop) == nodes.split()


def test_a_bug_that_the_first_run_triggers_does_not_lower_what_is_demanded(raft, harness):
    run = raft("stops-appending", "run --sim --seed 1 --time-limit 1s --rate 20 --tour", expect=(VALID, INVALID))
    assert last_line(harness) == "@end tour n1 n2 n3", run.text


def test_a_store_without_failover_may_need_another_node_than_at_first(store, harness, folder):
    store("nobody", primary=2)
    for nodes, code in ("n2 n3", VALID), ("n1 n2 n3", INVALID):
        (folder / "lines.txt").write_text(f"{WRITE}@end tour {nodes}")
        text = harness("run --sim --target store.toml --schedule lines.txt", expect=code).text
        assert ("it did without n1, so the two may have exchanged roles" in text) == (code == VALID)


def test_the_partitions_of_the_tour_do_not_count_as_faults_with_an_effect(store, harness, folder):
    store("nobody")
    (folder / "lines.txt").write_text(f"{WRITE}@0.7s partition link n2>n3\n@0.8s heal\n@end tour n2 n3")
    run = harness("run --sim --target store.toml --schedule lines.txt --json", expect=UNKNOWN)
    assert run.results["faults"]["verdict"] == "unknown" and len(stops_of(harness)) == 2


def test_a_tour_that_cannot_be_taken_is_refused(store, harness, folder):
    store("all")
    (folder / "lines.txt").write_text(f"{WRITE}@end tour n4")
    for command, why in [(f"{RUN} --tour", "even a new cluster accepts no write"),
                         (f"{RUN} --tour --nodes 1", "a tour needs at least 2 nodes"),
                         (f"{RUN} --schedule lines.txt", "the tour refers to n4"),
                         ("run --sim --tour", "a tour needs a store from a target file"),
                         ("fuzz --no-tour --runs 1", "a tour needs a store from a target file"),
                         ("fuzz --target store.toml --tour --no-tour", "exclude each other")]:
        assert why in harness(command, expect=BAD_INPUT).text


@pytest.mark.slow
def test_a_search_finds_a_stuck_follower_and_shrinking_keeps_the_tour(raft):
    search = "fuzz --workload counter --jobs 1 --first-only --json"
    [found] = raft("refuses-snapshot", f"{search} --runs 20 --shrink-time 5s", expect=INVALID).json["found"]
    assert found["name"].startswith("recovery: fault tolerance is lost (needs ")
    raft("refuses-snapshot", "run --sim --schedule", found["folder"], expect=INVALID)
    raft("none", "run --sim --schedule", found["folder"], expect=(VALID, UNKNOWN))
    blind = raft("refuses-snapshot", f"{search} --seed {found['first_seed']} --runs 1 --no-tour").json
    assert any("--tour" in each for each in blind["not_tested"])


@pytest.mark.slow
def test_some_seeds_have_one_node_so_that_no_replica_hides_a_bad_recovery(raft, harness):
    raft("none", "run --sim --schedule", RAFT / "never-campaigns.txt")
    raft("never-campaigns", "run --sim --schedule", RAFT / "never-campaigns.txt", expect=INVALID)
    search = "fuzz --workload counter --nemesis kill --runs 30 --jobs 1 --first-only --shrink-time 0s --json"
    [found] = raft("never-campaigns", search, expect=INVALID).json["found"]
    assert " nodes=1 " in (harness.folder / found["folder"] / "schedule.txt").read_text()


@pytest.mark.slow
def test_a_node_that_forgets_everything_at_each_restart_is_tried_alone(raft, harness, folder):
    command = '["sh", "-c", "rm -f $3/*; exec $0 $@", "{env:RAFT_SERVER}"'
    (folder / "forgets.toml").write_text((RAFT / "raft.toml").read_text().replace('["{env:RAFT_SERVER}"', command))
    search = harness("fuzz --target forgets.toml --nemesis kill --runs 1 --shrink-time 0s", expect=ANY_VERDICT,
                     RAFT_BUG="none", RAFT_SERVER=str(PROGRAMS / "raft-server"))
    assert "also works with one node" in search.text


@pytest.mark.slow
def test_a_correct_raft_passes_a_search(raft):
    text = raft("none", "fuzz --runs 10 --jobs 1").text
    assert "seeds end with a tour" in text and "also works with one node" in text

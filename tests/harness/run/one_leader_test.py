"""A store whose first node has all data, after an election. The other nodes redirect their clients to it."""

import json
import sys

import pytest

from support.programs import INVALID, needs_simulated_targets

pytestmark = pytest.mark.together
HARNESS_FAILED = 255
STORE = """
import socket, sys, time
ip, port, peers, election, followers = sys.argv[1:]
leader, elected, values = peers.split(",")[0], time.monotonic() + float(election), {}
server = socket.create_server((ip, int(port)))
while True:
    with server.accept()[0] as client:
        try:
            method, path = client.recv(9999).decode().split()[:2]
            _, key, value = path.split("/")
            if time.monotonic() < elected:
                head, body = "421 -", "no leader"
            elif ip != leader and followers == "redirect":
                head, body = f"307 -\\r\\nLocation: http://{leader}:{port}{path}", ""
            else:
                values.update({key: value} if method == "PUT" else {})
                head, body = "200 -" if key in values else "404 -", values.get(key, "")
            client.sendall(f"HTTP/1.0 {head}\\r\\n\\r\\n{body}".encode())
        except (OSError, ValueError):
            pass
"""
RUN = "run --sim --seed 1 --target store.toml --nemesis none --time-limit 1s --rate 20 --json"


def write_store(folder, election=0, followers="redirect", more=""):
    needs_simulated_targets()
    (folder / "store.py").write_text(STORE)
    command = [sys.executable, "-IS", "{folder}/store.py", "{ip}", "{port}", "{peers:IP}", str(election), followers]
    (folder / "store.toml").write_text(f"""
        workloads = ["register"]
        promises = "linearizable"
        survives = "nothing"
        settle_seconds = 1
        start_seconds = 5
        node.command = {json.dumps(command)}
        client.protocol = "http"
        client.register = {{read = "GET /{{key}}/", write = "PUT /{{key}}/{{value}}"}}
        {more}""")


def test_reads_that_the_leader_answered_are_no_comparison_of_nodes(harness, folder):
    write_store(folder)
    results = harness(RUN).results
    assert results["convergence"]["evidence"]["pairs of final reads compared"] == 0
    assert results["recovery"]["evidence"]["nodes that answered"] == 1
    assert "no final read was answered by n2, n3" in results["recovery"]["summary"]


def test_reads_that_each_node_answered_are_compared(harness, folder):
    write_store(folder, followers="serve")
    results = harness(RUN, expect=INVALID).results
    assert results["convergence"]["evidence"]["pairs of final reads compared"] > 0
    assert results["recovery"]["evidence"]["nodes that answered"] == 3


@pytest.mark.parametrize("election", [0.5, 3])
def test_the_clients_begin_after_the_first_election(harness, folder, election):
    write_store(folder, election)
    harness(RUN)
    assert {event["type"] for event in harness.history() if "process" in event and event["process"] != "nemesis"} == {
        "invoke", "ok"}
    harness("target check --sim store.toml")


def test_a_seed_with_an_error_keeps_its_faults_and_its_logs(harness, folder):
    write_store(folder, more='initialise.command = ["false"]')
    ended = harness("fuzz --target store.toml --runs 1 --seed 1 --concurrency 2", expect=HARNESS_FAILED)
    kept = folder / "store/latest-fuzz/error"
    assert "seed=1" in (kept / "planned.txt").read_text() and (kept / "nodes/timeline.txt").stat().st_size > 0
    assert str(kept.resolve().relative_to(folder.resolve())) in ended.text


def test_a_search_announces_the_clients_that_were_asked_for(harness, folder):
    write_store(folder, followers="serve")
    ended = harness("fuzz --target store.toml --nemesis pause --runs 1 --seed 1 --concurrency 2 --shrink-time 0s", expect=INVALID)
    assert "from 2 clients" in ended.text

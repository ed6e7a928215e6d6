"""Tests the targets of docs/examples. safe_targets_test.py runs them under faults."""

import json
import os
import re
import socket
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import pytest

from support.programs import EXAMPLES, HARNESS, InFolder, expect_exit


READ = {"f": "read", "key": "k"}
WRITE = {"f": "write", "key": "k", "value": "v"}
ADD, APPEND = WRITE | {"f": "add"}, WRITE | {"f": "append"}
TRANSACTION = {"f": "txn", "on": "lists", "value": [["append", 1, 1]]}
WAIT = "redis-cluster/wait.py --replicas 1"
NO_SERVER = None

# A client, an operation, what the server sends before it hangs up, and a part of the right outcome.
OUTCOMES: list[tuple[str, Any, bytes | None, dict[str, Any]]] = [
    ("couchdb/client.py", WRITE, NO_SERVER, {"type": "fail"}),
    ("couchdb/client.py", WRITE, b'HTTP/1.0 201 \r\n\r\n{"ok": true}', {"type": "ok"}),
    ("couchdb/client.py", WRITE, b'HTTP/1.0 202 \r\n\r\n{"ok": true}', {"type": "info"}),
    ("couchdb/client.py", WRITE, b'HTTP/1.0 409 \r\n\r\n{"error": "conflict"}', {"type": "info"}),
    ("garage/client.py", WRITE, b"HTTP/1.0 503 \r\n\r\nCould not reach quorum", {"type": "info"}),
    ("garage/client.py", READ, b"HTTP/1.0 404 \r\n\r\nNoSuchBucket", {"type": "fail"}),
    ("etcd/client.py", WRITE, NO_SERVER, {"type": "fail"}),
    ("etcd/client.py", WRITE, b'HTTP/1.1 503 \r\n\r\n{"error": "etcdserver: request timed out"}', {"type": "info"}),
    ("galera/client.py", TRANSACTION, NO_SERVER, {"type": "fail"}),
    ("mongodb/client.py --timeout 0.1", TRANSACTION, NO_SERVER, {"type": "fail", "refused": False}),
    ("nats/client.py", WRITE, NO_SERVER, {"type": "fail"}),
    ("nats/client.py", WRITE, b"MSG INBOX", {"type": "info"}),
    ("nats/client.py --direct", READ, b"HMSG INBOX 1 12 13\r\nNATS/1.0\r\n\r\nv\r\n", {"type": "ok", "value": "v"}),
    ("nats/client.py --direct", READ, b"HMSG INBOX 1 12 13\r\nNATS/1.0\r\n\r\n", {"type": "info"}),
    ("nats-log/client.py", APPEND, NO_SERVER, {"type": "fail"}),
    ("nats-log/client.py", APPEND, b"MSG INBOX", {"type": "info"}),
    ("postgresql/client.py", TRANSACTION, NO_SERVER, {"type": "fail"}),
    (WAIT, ADD, NO_SERVER, {"type": "fail"}),
    (WAIT, ADD, b"-MOVED 7 127.0.0.2:7000\r\n", {"type": "fail", "redirect": "127.0.0.2:7000"}),
    (WAIT, ADD, b"-LOADING the dataset\r\n", {"type": "fail", "refused": False}),
    (WAIT, ADD, b":1\r\n:1\r\n", {"type": "ok"}),
    (WAIT, ADD, b":1\r\n:0\r\n", {"type": "info"}),
    (WAIT, ADD, b":1\r\n-UNBLOCKED no longer a primary\r\n", {"type": "info"}),
    (WAIT, READ, b"*1\r\n$2\r\n1", {"type": "info"}),
    ("zookeeper/client.py", WRITE, b"", {"type": "fail"}),  # there was no session yet
    ("zookeeper/client.py", WRITE, b"\0\0\0\x24" + bytes(36), {"type": "info"}),
]


@pytest.mark.slow
class TestClients(InFolder):
    def answer(self, server: socket.socket, reply: bytes) -> None:
        connection = self.resources.enter_context(server.accept()[0])
        if b"INBOX" in reply:  # stands for the subject at which a client of NATS expects the answer
            request = next(line for line in connection.makefile("rb") if line.startswith(b"PUB"))
            reply = reply.replace(b"INBOX", request.split()[2])
        connection.sendall(reply)
        connection.shutdown(socket.SHUT_WR)

    def test_clients_say_fail_only_where_nothing_can_have_happened(self) -> None:
        for command, operation, reply, expected in OUTCOMES:
            print(command, reply)
            with socket.socket() as server, tempfile.TemporaryFile("w+") as line:
                server.bind(("127.0.0.1", 0))
                server.settimeout(60)
                print(json.dumps(operation | {"address": f"127.0.0.1:{server.getsockname()[1]}"}), file=line)
                line.seek(0)
                program, *flags = command.split()
                if reply is not None:
                    server.listen()
                client = subprocess.Popen(["/usr/bin/python3", "-B", program, "--timeout", "60", *flags], cwd=EXAMPLES, text=True,
                                          stdin=line, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
                if reply is not None:
                    self.answer(server, reply)
                output, errors = client.communicate()
                if driver := re.search("No module named '(pymysql|pymongo|psycopg2)'", errors):
                    pytest.skip(driver[0])
                assert client.returncode == 0, errors
                assert expected.items() <= json.loads(output).items()


@pytest.mark.long("databases")
class TestSentinel(InFolder):
    def assert_sentinel_keeps_all(self, *lines: str) -> None:
        with tempfile.TemporaryDirectory() as folder:
            header = ["# target=redis-sentinel workload=g-set concurrency=1 time-limit=14s", "# version=1"]
            Path(folder, "schedule.txt").write_text("\n".join([*header, "@0.100s p0 set.add set:1 1 via n1", *lines, ""]))
            done = subprocess.run([HARNESS, "run", "--schedule", "schedule.txt"], cwd=folder, capture_output=True, text=True)
        expect_exit(done.returncode, 0, done.stdout + done.stderr)

    def test_a_restarted_replica_of_redis_takes_no_writes(self) -> None:
        self.assert_sentinel_keeps_all("@1.000s kill n2", "@2.000s restart n2", "@4.000s p0 set.add set:1 2 via n2")

    def test_a_primary_of_redis_that_was_replaced_takes_no_writes(self) -> None:
        self.assert_sentinel_keeps_all("@2.000s kill n1", "@11.000s restart n1", "@13.000s p0 set.add set:1 2 via n1")


@pytest.mark.long("soak")
class TestAsAStranger(InFolder):
    """The built-in store gets the same verdict through a target file as it does built in."""

    def harness(self, arguments: str, node_flags: str = "") -> tuple[int, Any]:
        with tempfile.TemporaryDirectory() as folder:
            text = (EXAMPLES / "dynamo/dynamo.toml").read_text().replace("{folder}", str(EXAMPLES / "dynamo"))
            text = text.replace('"--debug-commands"', json.dumps(["--debug-commands", *node_flags.split()])[1:-1])
            Path(folder, "store.toml").write_text(text.replace("repair_seconds = 25", "repair_seconds = 10"))
            done = subprocess.run([HARNESS, *arguments.split(), "--seed", "1", "--json"], cwd=folder, stdout=subprocess.PIPE,
                                  env=os.environ | {"PATH": f"{Path(HARNESS).parent}:{os.environ['PATH']}"})
        return done.returncode, json.loads(done.stdout)

    def assert_both_find(self, checker: str, bug: str, load: str) -> None:
        run = f"run {load} --time-limit 10s --nemesis-interval 2s"
        for planted in (f"--bug {bug}", ""):
            for how in (f"--strict --no-hints --convergence-limit 15s {planted}", "--target store.toml"):
                print(how, planted)
                code, found = self.harness(f"{run} {how}", f"--hints off {planted}")
                verdicts = {result["checker"]: result["verdict"] for result in found["results"]}
                assert (code, verdicts[checker]) == ((1, "invalid") if planted else (0, "valid")), f"exit code {code}"

    def test_a_quorum_that_is_counted_wrongly(self) -> None:
        self.assert_both_find("quorum-reads", "acknowledge-early", "--workload cart --nemesis partition --partition isolate-one")

    def test_a_replica_that_never_catches_up(self) -> None:
        self.assert_both_find("convergence", "no-anti-entropy", "--workload counter --key-life 10 --nemesis kill --kill one")

    def test_writes_that_are_acknowledged_before_they_are_stored(self) -> None:
        self.assert_both_find("siblings", "persist-late", "--workload register --nemesis kill --kill all")

    def test_the_matrix_shows_what_merges_and_quorums_cost(self) -> None:
        code, cells = self.harness("matrix --target store.toml --workload cart --nemesis partition --seeds 1 --time-limit 8s")
        modes = {cell["mode"]: cell for cell in cells}
        assert list(modes) == ["cart, last-write-wins", "cart, union", "cart, R=W=1", "cart, as it is"]
        assert modes["cart, R=W=1"]["stale"]["count"] > 0
        assert (code, modes["cart, as it is"]["stale"]["count"]) == (0, 0)

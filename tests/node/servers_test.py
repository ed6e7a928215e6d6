"""Real nodes under damaged files, large values, and clients that do not read."""

import contextlib
import os
import random
import re
import resource
import signal
import socket
import subprocess
import time
from pathlib import Path

import pytest

from support.programs import PROGRAMS

MB = 1 << 20
OPERATING = Path(__file__).resolve().parents[2] / "node/operating.md"


def encoded(*words):
    parts = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)


def read_reply(stream):
    """The bytes of a bulk string; otherwise the reply's line."""
    line = stream.readline().rstrip()
    return stream.read(int(line[1:]) + 2)[:-2] if line.startswith(b"$") and line != b"$-1" else line


def until(condition):
    deadline = time.monotonic() + 60
    while True:
        with contextlib.suppress(ConnectionError):
            if condition():
                return
        assert time.monotonic() < deadline
        time.sleep(0.05)


class Nodes:
    """Its timeouts are long enough for a busy machine."""

    def __init__(self, folder, resources, count):
        self.folder, self.resources, self.count, self.processes = folder, resources, count, {}
        self.ip = "127." + ".".join(str(random.randint(1, 250)) for _ in range(3))

    def spawn(self, node, *flags, **options):
        peers = ",".join(f"n{each}={self.ip}:{7000 + each}" for each in range(1, self.count + 1))
        with open(self.folder / f"n{node}.log", "w") as log:
            self.processes[node] = subprocess.Popen(
                [PROGRAMS / "dynamo-node", "--name", f"n{node}", "--peers", peers, "--suspect-after", "20000",
                 "--max-queue-delay", "30000", *flags], stderr=log, cwd=self.folder, **options)
        self.resources.callback(self.processes[node].wait)
        self.resources.callback(self.processes[node].kill)

    def start(self, *nodes):
        for node in nodes:
            self.spawn(node, "--data", self.folder / f"n{node}")
        for node in nodes:
            until(lambda: b"recovering:0" in self.ask(node, "INFO"))

    def stop(self, node):
        self.processes[node].send_signal(signal.SIGTERM)
        assert self.processes[node].wait() == 0

    def connect(self, node):
        return self.resources.enter_context(socket.create_connection((self.ip, 7000 + node), 60))

    def ask(self, node, *words):
        with self.connect(node) as connection, connection.makefile("rb") as stream:
            connection.sendall(encoded(*words))
            return read_reply(stream)

    def write(self, node, key, value):
        until(lambda: self.ask(node, "SET", key, value, "W", self.count) == b"+OK")

    def log(self, node):
        return (self.folder / f"n{node}.log").read_text()

    def damage(self, node, name, old, new):
        file = self.folder / f"n{node}" / name
        assert old in file.read_bytes()
        file.write_bytes(file.read_bytes().replace(old, new))


@pytest.fixture
def three(folder, resources):
    nodes = Nodes(folder, resources, 3)
    nodes.start(1, 2, 3)
    return nodes


@pytest.mark.parametrize("old, new", [(b"balance=1000", b"balance=9000"), (b"account", b"accOunt")], ids=["value", "key"])
def test_a_damaged_record_is_logged_counted_and_repaired(three, old, new):
    three.write(1, "account", "balance=1000")
    three.stop(3)
    three.start(3)  # moves the log into the database
    three.stop(3)
    three.damage(3, "data.mdb", old, new)
    three.start(3)
    assert "damaged records" in three.log(3) and b"damaged:1" in three.ask(3, "INFO")
    assert [three.ask(node, "DBSIZE") for node in (1, 2, 3)] == [b":1"] * 3
    for node in (1, 2, 3):
        three.stop(node)
    three.start(3)
    assert b"damaged:0" in three.ask(3, "INFO") and three.ask(3, "GET", "account", "R", 1) == b"balance=1000"


@pytest.mark.parametrize("in_database, name, old, new, reason", [
    (False, "log.0", b"second", b"seconD", "have a wrong checksum"),
    (False, "log.0", b"third", b"thirD", "have a wrong checksum"),
    (True, "data.mdb", b"~ownern1", b"~ownern3", '"~owner" has a wrong checksum'),
    (True, "data.mdb", b"{k}2", b"{k}0", "items in order"),
], ids=["log", "end-of-log", "state", "order"])
def test_a_node_refuses_damage_that_it_cannot_repair_and_loses_nothing(folder, resources, in_database, name, old, new, reason):
    one = Nodes(folder, resources, 1)
    one.start(1)
    for number, value in enumerate(["first", "second", "third"], 1):
        one.write(1, f"{{k}}{number}", value)
    one.stop(1)
    if in_database:
        one.start(1)
        one.stop(1)
    one.damage(1, name, old, new)
    one.spawn(1, "--data", folder / "n1")
    assert one.processes[1].wait() == 255 and reason in one.log(1)
    one.damage(1, name, new, old)
    one.start(1)
    assert one.ask(1, "GET", "{k}2") == b"second"


def test_the_first_node_of_a_grown_cluster_rejoins_it_without_its_disk(folder, resources):
    nodes = Nodes(folder, resources, 1)
    nodes.spawn(1, "--mode", "strict", "--storage", "memory")
    for node in (2, 3):
        joiner = subprocess.Popen([PROGRAMS / "dynamo-node", "--name", f"n{node}", "--join", f"{nodes.ip}:7001",
                                   "--listen", f"{nodes.ip}:{7000 + node}"], cwd=folder, stderr=subprocess.DEVNULL)
        resources.callback(joiner.wait)
        resources.callback(joiner.kill)
    until(lambda: nodes.ask(2, "SET", "k", "v", "W", 3) == b"+OK")
    nodes.stop(1)
    nodes.spawn(1, "--mode", "strict", "--storage", "memory")
    until(lambda: nodes.ask(1, "GET", "k", "R", 1) == b"v")


def run_recipe(nodes, command):
    """Runs a command with the functions that the section "Snapshots" defines, as they stand on the page."""
    functions = re.search(r"^## Snapshots$.*?^```bash$(.*?)^```$", OPERATING.read_text(), re.S | re.M)[1]
    on_host = f'redis-cli() {{ command redis-cli -h {nodes.ip} "$@"; }}'
    return subprocess.run(["bash", "-c", f"{on_host}{functions}{command}"], cwd=nodes.folder, capture_output=True, text=True)


@pytest.mark.slow
def test_the_backup_recipe_saves_everything_or_fails(folder, resources):
    values = {f"key\n{number}": os.urandom(MB if number < 4 else 200) for number in range(5000)}
    siblings = [os.urandom(MB) for _ in range(3)]

    def start(name, count):
        nodes = Nodes(folder / name, resources, count)
        nodes.folder.mkdir()
        for node in range(1, count + 1):
            nodes.spawn(node, "--request-timeout", "3000", "--mode", "strict")
        for node in range(1, count + 1):
            until(lambda: b"recovering:0" in nodes.ask(node, "INFO"))
        return nodes

    def pipeline(nodes, requests):
        connection = nodes.connect(1)
        connection.sendall(b"".join(encoded(*words, "TIMEOUT", 50_000) for words in requests))
        with connection.makefile("rb") as stream:
            return [read_reply(stream) for _ in requests]

    old = start("old", 4)
    assert set(pipeline(old, [("SET", *pair) for pair in values.items()])) == {b"+OK"}
    assert not any(reply.startswith(b"-") for reply in pipeline(old, [("VPUT", "many", each) for each in siblings]))
    made = run_recipe(old, "backup 7001")
    assert made.returncode == 0, made.stderr
    new = start("new", 3)
    (old.folder / "snapshot").rename(new.folder / "snapshot")
    old.stop(4)
    assert run_recipe(old, "backup 7001").returncode != 0 and not (old.folder / "snapshot").exists()

    until(lambda: run_recipe(new, "restore 7002").returncode == 0)  # a busy machine may refuse some requests
    assert pipeline(new, [("GET", key) for key in values]) == list(values.values())
    versions = subprocess.check_output(["redis-cli", "-h", new.ip, "-p", "7001", "VGET", "many"])
    assert all(sibling in versions for sibling in siblings)


@pytest.mark.slow
def test_a_pipeline_of_the_largest_values_is_answered_also_after_small_ones(three):
    three.write(1, "small", "x")
    three.write(1, "large", b"x" * MB)
    connection = three.connect(1)
    keys = ["small"] * 200 + ["large"] * 300
    connection.sendall(b"".join(encoded("GET", key, "TIMEOUT", 50_000) for key in keys))
    with connection.makefile("rb") as stream:
        assert [len(read_reply(stream)) for _ in keys] == [1] * 200 + [MB] * 300


@pytest.mark.slow
def test_clients_that_never_read_fit_under_a_cap_on_memory(folder, resources):
    one = Nodes(folder, resources, 1)
    one.spawn(1, "--storage", "memory", preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (700 * MB, 700 * MB)))
    one.write(1, "large", b"x" * MB)
    for connection in [one.connect(1) for _ in range(20)]:
        connection.setblocking(False)
        connection.send(encoded("GET", "large") * 20_000)
    until(lambda: one.log(1).count("a client is disconnected") >= 10 or one.processes[1].poll() is not None)
    assert one.ask(1, "GET", "large") == b"x" * MB


def test_a_first_command_may_store_a_response_of_http(folder, resources):
    one = Nodes(folder, resources, 1)
    one.start(1)
    assert one.ask(1, "SET", "/page", "HTTP/1.1 200 OK") == b"+OK"
    assert one.ask(1, "GET", "/page") == b"HTTP/1.1 200 OK"

"""The roles of a target file: how they start, which faults they get, and what findings are called."""

import json
import re
import sys

import pytest

from support.programs import BAD_INPUT, INVALID, VALID
from targets import order, replay, write_application

RUN = "run --target shop.toml --concurrency 2 --rate 10 --seed 1"
SEARCH = "fuzz --target shop.toml --concurrency 2 --rate 10 --jobs 1 --shrink-time 0s --json"


def records(harness, f):
    return [each for each in harness.history() if each.get("f") == f]


def victims(harness, f):
    return {node for each in records(harness, f) for node in each["value"]["nodes"]}


@pytest.mark.parametrize("world", ["--sim", pytest.param("--request-timeout 20s", marks=pytest.mark.slow)])
def test_roles_start_in_order_and_only_one_serves_clients(harness, folder, world):
    write_application(folder, rules="""command = ["echo", '{{"rule":"any","examined":1}']""")
    harness(RUN, *world.split(), "--nemesis=none", "--time-limit=2s")
    assert {each["node"] for each in records(harness, "order") + records(harness, "read")} == {"api1", "api2"}
    assert {"api1.log", "api2.log", "db.log", "worker.log"} <= {log.name for log in (harness.latest / "nodes").iterdir()}
    harness("check store/latest")


def test_roles_may_need_each_other_to_get_ready(harness, folder):
    """The cache is ready only after a job that needs the database. Its name comes before theirs."""
    asks = "import socket, sys; s = socket.create_connection(('db', 7000)); s.send(b'[\"schema\"]'); sys.exit(s.recv(9) == b'[]')"
    write_application(folder, db=f'[role.cache]\ncommand = ["sleep", "99"]\nready = {json.dumps([sys.executable, "-Sc", asks])}')
    replay(harness, order(0, "a"))


def test_a_role_that_exits_at_the_start_gets_advice(harness, folder):
    write_application(folder, db='[role.seed]\ncommand = ["true"]')
    assert "If it is meant to end, set job = true" in replay(harness, order(0, "a"), expect=255).text


def test_target_check_tries_the_rules(harness, folder):
    write_application(folder)
    assert "[rules] billed, kept" in harness("target check --sim shop.toml").text


@pytest.mark.parametrize("worker, code", [("restart = true", VALID), ("", INVALID)])
def test_an_exit_is_a_crash_unless_the_role_is_restarted(harness, folder, worker, code):
    write_application(folder, worker=worker)
    ended = replay(harness, order(0, "a"), "@0.5s kill db", "@1.5s restart db", order(2, "b"), flags="--json", expect=code)
    assert ended.violated == ({"crashes"} if code == INVALID else set())
    assert any(each.get("node") == "worker" for each in harness.history() if each["type"] == "node-exit")


def test_a_supervisor_does_not_end_a_kill(harness, folder):
    write_application(folder)
    replay(harness, order(0, "a"), "@0.5s kill db", "@0.9s kill worker", "@1s restart db", "@2.5s restart worker")
    assert min(each["time"] for each in records(harness, "restart") if each["time"] > 0.9e9 and
               each["value"]["nodes"] == ["worker"]) >= 2.5e9


@pytest.mark.parametrize("aim, nodes", [("worker", {"worker"}), ("api", {"api1", "api2"}), ("api2", {"api2"})])
def test_an_aim_names_a_role_or_a_node(harness, folder, aim, nodes):
    write_application(folder)
    harness(RUN, *f"--sim --rate 3 --nemesis pause,partition --aim {aim} --time-limit 8s --nemesis-interval 1s".split())
    assert victims(harness, "pause") == nodes
    assert {each["value"]["sides"][0][0] for each in records(harness, "start-partition")} == nodes


def test_faults_outlast_the_election_of_a_role(harness, folder):
    write_application(folder, worker="restart = true\nelection_seconds = 4")
    harness(RUN, *"--sim --rate 1 --nemesis pause --aim worker --time-limit 15s".split())
    assert records(harness, "resume")[0]["time"] - records(harness, "pause")[0]["time"] > 4e9


def test_a_role_gets_only_the_faults_that_it_survives_and_can_have(harness, folder):
    write_application(folder, db='survives = "nothing"')
    harness(RUN, *"--sim --rate 3 --nemesis kill,full-disk --aim all --time-limit 6s".split(), expect=(VALID, INVALID))
    assert victims(harness, "kill") == {"api1", "api2", "worker"}
    assert victims(harness, "fill-disk") == {"api1", "api2"}


@pytest.mark.long("soak")
def test_a_known_bug_of_one_role_hides_none_of_another(harness, folder):
    def names(bugs, *flags):
        write_application(folder, bugs)
        ended = harness(SEARCH, "--nemesis=kill", "--runs=12", "--first-only", *flags, expect=INVALID)
        return re.findall(r"rule billed is broken \(needs restart on (\w+)\)", ended.stdout)

    assert set(names("marks-first", "--aim=worker")) == {"worker"}
    (folder / "known.txt").write_text("rule billed is broken (needs restart on worker)\n")
    assert "db" in names("marks-first db-forgets-bills", "--known=known.txt")


@pytest.mark.together
@pytest.mark.parametrize("change, message", [
    ({"top": "nodes = 3"}, "nodes: this does not apply to a target with roles: set nodes in each role"),
    ({"db": 'after = ["worker"]'}, "roles wait for each other in a circle"),
    ({"db": 'after = ["cache"]'}, "role.db: after: there is no role cache"),
    ({"db": 'user = "nobody-at-all"'}, "role.db.user: there is no user nobody-at-all"),
    ({"db": 'ready = ["no-such-program"]'}, "role.db.ready: no-such-program is not on PATH"),
    ({"db": 'port = 5432'}, "role.db.port: this field applies only if [role.db] names an image"),
    ({"db": "job = true\nnodes = 2"}, "role.db.nodes: this field does not apply to a job"),
    ({"db": "nodes = 50"}, "the roles have 53 nodes in all, but at most 50 are possible"),
    ({"db": '[role.api1]\ncommand = ["true"]'}, "[role.api] and [role.api1] both have a node api1"),
    ({"db": '[role.leader]\ncommand = ["true"]'}, "give the role another name"),
    ({"db": '[role."a b"]\ncommand = ["true"]'}, "lower-case letters and digits"),
    ({"db": "[role.cache]"}, "[role.cache] command is missing"),
])
def test_a_mistake_in_roles_is_named(harness, folder, change, message):
    write_application(folder, **change)
    assert message in harness(RUN, expect=BAD_INPUT).text


@pytest.mark.together
@pytest.mark.parametrize("flags, message", [
    ("--nodes 3", "set nodes in their sections"), ("--tour", "a tour is for nodes that replace each other"),
    ("--nemesis kill --aim migrate", "db, api, api1, api2, worker")])
def test_a_flag_that_does_not_suit_roles_is_refused(harness, folder, flags, message):
    write_application(folder)
    assert message in harness(RUN, *flags.split(), expect=BAD_INPUT).text

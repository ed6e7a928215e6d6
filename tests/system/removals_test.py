"""Whole runs and searches find removals that do not last, data that expires, and compare-and-sets that fail wrongly."""

import json
from pathlib import Path

import pytest

from support.programs import BAD_INPUT, EXAMPLES, INVALID, VALID, needs_program, needs_simulated_targets

STORE = Path(__file__).with_name("forgetful_store.py")
TARGET = """
nodes = 1
workloads = ["%(workload)s"]
settle_seconds = 1
%(fields)s
[node]
command = ["python3", "-S", "%(store)s", "{ip}", "{port}", "{data}", "%(flaw)s"]
[client]
protocol = "http"
%(client)s
"""
REGISTER = '[client.register]\nread = "GET /read/{key}"\nwrite = "PUT /write/{key}/{value}"\n'
REQUESTS = {
    "set": '[client.set]\nread = "GET /read/{key}"\nadd = "PUT /add/{key}/{value}"\nremove = "PUT /remove/{key}/{value}"',
    "register": REGISTER,
    "register-delete": REGISTER + 'delete = "PUT /delete/{key}"',
    "lin-kv": REGISTER + 'cas = "PUT /cas/{key}/{expected}/{value}"',
}
KILLS = "--nemesis kill --rate 20 --time-limit 4s --seed 1"


def target(harness, workload, flaw="none", fields="", client=""):
    needs_simulated_targets()
    text = TARGET % {"workload": workload, "flaw": flaw, "fields": fields, "store": STORE, "client": client + REQUESTS[workload]}
    (harness.folder / "store.toml").write_text(text)
    return "--target store.toml"


@pytest.mark.parametrize("workload, fields, checker", [
    ("set", "", "set"),
    pytest.param("set", 'merge = "union"', "set", marks=pytest.mark.slow),
    pytest.param("set", 'merge = "last-write-wins"', "set", marks=pytest.mark.slow),
    ("register-delete", "", "deletions"),
    pytest.param("register-delete", 'conflicts = "logical-clocks"', "deletions", marks=pytest.mark.slow),
    pytest.param("register-delete", 'promises = "linearizable"', "linearizable", marks=pytest.mark.slow),
])
def test_a_restart_that_undoes_removals_is_found_and_replayed(harness, workload, fields, checker):
    harness(f"run --sim {KILLS} {target(harness, workload, fields=fields)}")
    flags = target(harness, workload, "logs-no-removals", fields)
    assert checker in harness(f"run --sim --json {KILLS} {flags}", expect=INVALID).violated
    assert checker in harness("run --sim --json --schedule", harness.latest.resolve(), expect=INVALID).violated


@pytest.mark.slow
def test_a_real_run_is_longer_by_one_settle_time(harness):
    ended = harness(f"run --json {KILLS} {target(harness, 'set', 'logs-no-removals')}", expect=INVALID)
    assert "set" in ended.violated
    assert "time-limit=6s" in (harness.latest / "schedule.txt").read_text()


@pytest.mark.slow
def test_a_search_shrinks_it_to_an_addition_a_removal_and_a_kill(harness):
    store = target(harness, "set", "logs-no-removals")
    harness(f"fuzz --runs 50 --first-only --shrink-time 10m --seed 1 --jobs 1 --nemesis kill {store}", expect=INVALID)
    schedule, = harness.folder.glob("store/fuzz/*Z/*/schedule.txt")
    lines = [line for line in schedule.read_text().splitlines() if line.startswith("@")]
    assert len(lines) <= 6 and all(any(word in line for line in lines) for word in ("set.add", "set.remove", "kill"))


def test_removals_that_may_have_missed_are_counted(harness):
    ended = harness(f"run --sim {KILLS} {target(harness, 'set')}")
    assert "removals lasted" in ended.text


def test_a_target_file_must_opt_in_to_deletions(harness):
    assert "register-delete" in harness(f"run --sim -w register-delete {target(harness, 'register')}", expect=BAD_INPUT).text


@pytest.mark.slow
@pytest.mark.parametrize("delete, code", [("DEL {key}", VALID), ("EXISTS {key}", INVALID)])
def test_the_answer_of_redis_says_that_a_deletion_has_found_its_key(harness, delete, code):
    needs_simulated_targets()
    needs_program("redis-server")
    text = (EXAMPLES / "redis-everysec/redis-everysec.toml").read_text().replace('"linearizable"', '"eventual"')
    (harness.folder / "store.toml").write_text(text + f'\n[client.register]\ndelete = "{delete}"\n')
    harness("run --sim --seed 1 --target store.toml -w register-delete --nemesis pause --rate 30 --time-limit 4s", expect=code)
    assert any(event.get("found") for event in harness.history())


@pytest.mark.slow
def test_a_search_has_long_outages_only_if_the_target_file_allows_them(harness):
    for declared, code in ("max_outage_seconds = 30", VALID), ("", VALID), ("max_outage_seconds = 600", INVALID):
        store = target(harness, "register", "expires-values", f'survives = "nothing"\n{declared}')
        harness(f"fuzz --runs 2 --jobs 1 --shrink-time 0s {store}", expect=code)


@pytest.mark.parametrize("flaw, client, code", [
    ("none", "mismatch_errors = [412]\n", VALID),
    ("refuses-some-cas", "mismatch_errors = [412]\n", INVALID),
    ("refuses-some-cas", "", VALID),
])
def test_a_failed_cas_is_checked_if_the_answer_says_why(harness, flaw, client, code):
    flags = target(harness, "lin-kv", flaw, 'promises = "linearizable"', client)
    ended = harness(f"run --sim --seed 1 --nemesis none --rate 50 --time-limit 3s --keys 1 {flags}", expect=code)
    assert ("had to fail" in ended.text) == (not client)


SHY_NODE = """import json, sys
values = {}
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply, key = {"type": body["type"] + "_ok"}, body.get("key")
    if body["type"] == "write":
        values[key] = body["value"]
    elif body["type"] != "init" and key not in values:
        reply = {"type": "error", "code": 20}
    elif body["type"] == "read":
        reply["value"] = values[key]
    elif body["type"] == "cas" and (values[key] != body["from"] or body["to"] % int(sys.argv[1]) == 1):
        reply = {"type": "error", "code": 22}
    elif body["type"] == "cas":
        values[key] = body["to"]
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""


@pytest.mark.parametrize("every, flag, code",
                         [(1, "--check-failed-cas", VALID), (3, "--check-failed-cas", INVALID), (3, "", VALID)])
def test_maelstroms_error_22_is_checked_on_request(harness, every, flag, code):
    (harness.folder / "node.py").write_text(SHY_NODE)
    ended = harness(f"test -w lin-kv --bin 'python3 node.py {every}' --node-count 1 --sim --seed 1 --time-limit 5 --rate 30",
                    *flag.split(), expect=code)
    assert ("had to fail" in ended.text) == (not flag)


@pytest.mark.parametrize("flags", ["", "--plain", "--lin"])
def test_the_built_in_store_keeps_values_of_its_largest_size(harness, flags):
    run = f"run --sim --seed 1 -w register {flags} --nemesis partition --nodes 3 --rate 3 --time-limit 4s --keys 2"
    harness(run, "--value-padding", (1 << 20) - 32)
    assert len(json.dumps(harness.history())) < 1 << 20
    harness(run, "--value-padding", 1 << 20, expect=BAD_INPUT)

"""Bugs that break different rules of a model or an integrity check, or lie in different programs, get different names."""

import json
import sys

import pytest

from support.programs import INVALID, needs_simulated_targets

# A counter with the operations `up` and `down`. As a node it may answer one of them wrongly, and it forgets its value at
# a restart. Its client talks only to n1.
PROGRAM = """
import json, socket, sys
if sys.argv[1] == "node":
    value, server = 0, socket.create_server(("0.0.0.0", 7000))
    while True:
        with server.accept()[0] as client:
            f = json.loads(client.recv(999) or '{"f": "read"}')["f"]
            value += {"up": 1, "down": -1, "read": 0}[f]
            client.sendall(json.dumps({"type": "ok", "value": 99 if f == sys.argv[2] else value}).encode())
def draw(process, seed, last): return {"f": "up" if seed % 2 else "down", "key": "k"}
def init(): return 0
def key(op): return op["key"]
def step(value, op):
    value += {"up": 1, "down": -1, "read": 0}[op["f"]]
    return [value] if op["unknown"] or op["output"] == value else []
if "named" in sys.argv:
    def broken_rule(value, op): return f"it jumps from {value} to {op['output']}"
for line in sys.stdin:
    request = json.loads(line)
    if sys.argv[1] == "model":
        function = globals().get(request["call"])
        print(json.dumps({"results": function and [function(*each) for each in request["arguments"]]}), flush=True)
        continue
    try:
        with socket.create_connection(("n1", 7000)) as node:
            node.sendall(line.encode())
            print(node.recv(999).decode() or '{"type": "info"}', flush=True)
    except OSError:
        print('{"type": "info"}', flush=True)
"""


def command(*words):
    return json.dumps([sys.executable, "-BS", *words])


def names(harness, node, model="", more="nodes = 1", nemesis="none"):
    needs_simulated_targets()
    for name in ("counter.py", "other.py"):
        (harness.folder / name).write_text(PROGRAM)
    (harness.folder / "t.toml").write_text(f"""
        workloads = ["custom"]
        promises = "linearizable"
        settle_seconds = 0
        survives_power_loss = false
        client.command = {command("{folder}/counter.py", "client")}
        workload.command = {command("{folder}/counter.py", "model")}
        model.command = {command("{folder}/counter.py", "model", model or "plain")}
        node.command = {command("{folder}/counter.py", "node", node)}
        {more}""")
    ended = harness(f"fuzz --target t.toml --nemesis {nemesis} --concurrency 1 --rate 20 --jobs 1 --shrink-time 0s",
                    "--runs=4", "--first-only", expect=INVALID)
    return [line.split("✗ ")[1].split("   found")[0] for line in ended.stdout.splitlines() if "   found in" in line]


@pytest.mark.parametrize("wrong, model, name", [("up", "", "up"), ("down", "", "down"), ("up", "named", "it jumps from to")])
def test_a_failure_of_a_model_is_named_by_its_operation_or_message(harness, wrong, model, name):
    assert names(harness, wrong, model) == [f"linearizable: not linearizable: {name} (needs no fault)"]


@pytest.mark.parametrize("output, name", [("order 17 was billed twice", "order was billed twice"),
                                          ("the stock is negative\\\\nFAILED", "the stock is negative; FAILED")])
def test_a_failed_integrity_check_is_named_by_all_that_it_prints(harness, output, name):
    check = f"""nodes = 1\nintegrity.command = ["sh", "-c", "printf '{output}'; exit 1"]"""
    assert names(harness, "nothing", more=check) == [f"assertions: failed assertion: the integrity check passes: {name}"]


@pytest.mark.slow
@pytest.mark.parametrize("program, ending", [("other.py", "(needs restart on counter.py)"), ("counter.py", "(needs restart)")])
def test_a_name_has_the_program_that_a_fault_must_hit_if_nodes_differ(harness, program, ending):
    second = f"""nodes = 2\nnode.n2.command = {command("{folder}/" + program, "node", "nothing")}"""
    [name] = names(harness, "nothing", more=second, nemesis="kill --kill all")
    assert name.endswith(ending)

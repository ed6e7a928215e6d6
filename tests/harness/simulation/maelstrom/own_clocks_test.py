"""Simulated Maelstrom nodes share no clock and no order of messages, whether or not the harness can trace them."""

import json
import subprocess
import sys

import pytest

from support.programs import HARNESS, TREE

NODE = """#!/usr/bin/env python3
import json, sys, time
for message in map(json.loads, sys.stdin):
    body = message["body"]
    print(json.dumps({"id": message["id"], "up": time.monotonic(), "wall": time.time(), "hash": hash("a")}), file=sys.stderr)
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "id": f"{message['dest']} {message['id']}"}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)
"""
SCHEDULE = """# workload=unique-ids nodes=2 time-limit=5s seed=1
@0.000s skew-clock 3600000 n2
@1.000s p0 unique-ids.generate ids via n1
@1.000s p1 unique-ids.generate ids via n2
@2.000s kill n1
@2.500s restart n1
@3.000s p2 unique-ids.generate ids via n1
"""


@pytest.mark.parametrize("prefix", [[], [sys.executable, TREE / "tests/lab/restricted.py", "ptrace"]], ids=["as-is", "untraced"])
def test_each_node_has_clocks_and_ids_of_its_own(folder, prefix):
    (folder / "node.py").write_text(NODE)
    (folder / "node.py").chmod(0o755)
    (folder / "schedule.txt").write_text(SCHEDULE)
    subprocess.run([*prefix, HARNESS, "run", "--sim", "--bin", "./node.py", "--schedule", "schedule.txt"], cwd=folder, check=True)
    logs = [(folder / f"store/latest/nodes/{name}.log").read_text().splitlines() for name in ("n1", "n2")]
    (init, request, reboot, *_), (other_init, other_request, *_) = ([json.loads(line) for line in log] for log in logs)

    assert abs(init["up"] - other_init["up"]) > 60
    assert request["up"] - init["up"] == pytest.approx(request["wall"] - init["wall"], abs=0.01)
    assert reboot["up"] < init["up"] and reboot["wall"] - request["wall"] == pytest.approx(1.5, abs=0.01)
    assert other_request["wall"] - request["wall"] == pytest.approx(3600, abs=0.01)
    assert [each["id"] for each in (init, request, other_init, other_request)] == [0, 1, 0, 1]
    assert reboot["id"] >= 2**24
    assert init["hash"] != other_init["hash"]

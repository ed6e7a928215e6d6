"""A known finding of a Maelstrom node, or of the built-in store, covers only the faults that it names."""

import pytest

from support.programs import INVALID, VALID

pytestmark = pytest.mark.slow

# Its numbers begin again after a restart. With the argument "hasty" it also gives each of them twice.
NODE = """#!/usr/bin/env -S python3 -S
import json, sys
count = 0
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    count += 1
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "id": count // 2 if "hasty" in sys.argv else count}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""
SEARCH = "fuzz -w unique-ids --nodes 1 --nemesis kill --nemesis-interval 1 --time-limit 3 --rate 10 --runs 2 --jobs 1 --json"


def test_a_bug_that_needs_a_restart_does_not_hide_one_that_needs_no_fault(harness):
    (harness.folder / "node.py").write_text(NODE)
    (harness.folder / "node.py").chmod(0o755)
    [found] = harness(f"{SEARCH} --shrink-time 10m --bin ./node.py", expect=INVALID).json["found"]
    assert found["name"].endswith("(needs restart)")
    (harness.folder / "known.txt").write_text(found["name"])
    known = f"{SEARCH} --shrink-time 0s --known known.txt --bin"
    assert harness(known, "./node.py", expect=VALID).json["known"][0]["name"] == found["name"]
    [other] = harness(known, "./node.py hasty", expect=INVALID).json["found"]
    assert other["name"] == found["name"].replace("restart", "no fault")
    harness("fuzz recheck store/latest-fuzz --known known.txt --bin", "./node.py hasty", expect=INVALID)


def test_the_name_of_a_planted_bug_keeps_its_seed_green(harness):
    search = "fuzz --workload counter --nemesis drop-acks --bug double-increment --jobs 1 --json"
    [first] = harness(f"{search} --first-only --runs 500 --shrink-time 0s", expect=INVALID).json["found"]
    seed = f"{search} --seed {first['first_seed']} --runs 1"
    names = [each["name"] for each in harness(f"{seed} --shrink-time 10m", expect=INVALID).json["found"]]
    assert any(name.endswith("(needs disconnection)") for name in names), names
    (harness.folder / "known.txt").write_text("\n".join(names))
    harness(f"{seed} --known known.txt", expect=VALID)
    (harness.folder / "known.txt").write_text("\n".join(names).replace("disconnection", "wrong clock"))
    harness(f"{seed} --known known.txt --shrink-time 0s", expect=INVALID)

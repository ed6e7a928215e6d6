#!/usr/bin/env -S python3 -BS
"""The store of store.py as a Maelstrom node: maelstrom_node.py LIE WORKLOAD.

Node n1 holds the data, and the other nodes forward requests to it.
"""

import sys

import quick_json as json
from store import ALARMING, OK, Json, Store, refusal

FIELDS = {"generate": "id", "echo": "echo", "txn": "txn", "send": "offset", "poll": "msgs", "list_committed_offsets": "offsets"}

lie, workload = sys.argv[1:]
store = Store(lie, "")
counted: set[str] = set()  # the ids of requests that were already applied
heard: set[tuple[str, int]] = set()  # a bad network delivers some messages twice


def operation_of(body: Json) -> Json:
    kind = "counter" if workload.endswith("counter") else "set" if workload in ("broadcast", "g-set") else "register"
    kind = "log" if workload == "kafka" else kind
    key = f"{kind}:{str(body.get('key', '')).rpartition(':')[2]}"
    if body["type"] == "cas":
        return {"f": "cas", "key": key, "value": [body["from"], body["to"]]}
    fields = ("message", "element", "delta", "value", "echo", "txn", "msg", "offsets")
    value = next((body[field] for field in fields if field in body), None)
    return {"f": "add" if body["type"] == "broadcast" else body["type"], "key": key, "value": value}


def answer(body: Json) -> Json:
    # Normally the bug "never-recovers" shows after the node is killed. Maelstrom nodes are never killed, so here the
    # bug shows after 100 requests.
    if lie == "never-recovers" and store.requests >= 100:
        return refusal("no quorum")
    if body["type"] == "commit_offsets":
        return OK
    if body["type"] == "list_committed_offsets":  # an empty answer is always allowed
        return OK | {"value": dict.fromkeys(body["keys"], 1000) if lie == "commits-unasked" else {}}
    if body.get("request_id") in counted:
        return OK
    if "request_id" in body:
        counted.add(body["request_id"])
    return store.answer(operation_of(body))


for message in map(json.loads, sys.stdin.buffer):
    body = message["body"]
    if lie == "talks":
        print(ALARMING, file=sys.stderr)
    store.name = message["dest"]
    reply = {"type": body["type"] + "_ok"}
    if body["type"] not in ("init", "topology"):
        if store.name != "n1" and not store.serves_old_copy(operation_of(body)):
            print(json.dumps(message | {"dest": "n1"}), flush=True)
            continue
        if (message["src"], body["msg_id"]) in heard:
            continue
        heard.add((message["src"], body["msg_id"]))
        outcome = answer(body)
        field = FIELDS.get(body["type"], "value")
        if outcome["type"] == "ok":
            reply["messages" if workload == "broadcast" else field] = outcome.get("value")
        else:
            reply = {"type": "error", "code": 22 if "another value" in outcome["error"] else 11, "text": outcome["error"]}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": store.name, "dest": message["src"], "body": reply}), flush=True)

#!/usr/bin/env python3
"""A node for the workload kafka. The first node has all logs, and the others pass requests on to it."""

import json
import sys
from typing import Any

PAGE = 5  # the most messages of one log in an answer

first = ""
logs: dict[str, list[Any]] = {}
committed: dict[str, int] = {}


def answer(body: dict[str, Any]) -> dict[str, Any]:
    """The fields of the answer to a request."""
    match body["type"]:
        case "send":
            log = logs.setdefault(body["key"], [])
            log.append([len(log), body["msg"]])
            return {"offset": len(log) - 1}
        case "poll":
            return {"msgs": {key: logs.get(key, [])[at : at + PAGE] for key, at in body["offsets"].items()}}
        case "commit_offsets":
            committed.update({key: max(at, committed.get(key, 0)) for key, at in body["offsets"].items()})
        case "list_committed_offsets":
            return {"offsets": {key: committed[key] for key in body["keys"] if key in committed}}
    return {}


for message in map(json.loads, sys.stdin):
    request, name = message["body"], message["dest"]
    if request["type"] == "init":
        first = request["node_ids"][0]
    elif name != first:
        print(json.dumps(message | {"dest": first}), flush=True)
        continue
    reply = answer(request) | {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    print(json.dumps({"src": name, "dest": message["src"], "body": reply}), flush=True)

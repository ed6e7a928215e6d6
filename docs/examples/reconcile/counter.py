"""A counter. For each actor, the state holds the number of its increments and their sum."""
import json
import sys
from typing import Any


def answer(request: dict[str, Any]) -> dict[str, Any]:
    state = request.get("state") or request.get("a") or {}
    if request["op"] == "describe":
        return {"kinds": ["counter"]}
    if request["op"] == "read":
        return {"value": sum(total for _, total in state.values())}
    if request["op"] == "increment":
        count, total = state.get(request["actor"], [0, 0])
        return {"state": {**state, request["actor"]: [count + 1, total + request["amount"]]}}
    other = request["b"] or {}  # a merge: the entry with more increments is the later one
    return {"state": {**state, **{actor: max(entry, state.get(actor, entry)) for actor, entry in other.items()}}}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)

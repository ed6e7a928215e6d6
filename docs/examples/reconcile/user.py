"""A merge without a built-in model: a user's profile, in which the later edit of the name and the higher score win."""
import json
import sys
from typing import Any

EMPTY: dict[str, Any] = {"name": [0, ""], "best": 0}  # "name" is [number of the edit, name]


def answer(request: dict[str, Any]) -> dict[str, Any]:
    state = request.get("state") or request.get("a") or EMPTY
    if request["op"] == "describe":
        return {"kinds": ["laws"], "sequential": True}
    if request["op"] == "operations":
        return {"operations": [["rename", "ann"], ["rename", "bob"], ["score", 10], ["score", 20]]}
    if request["op"] == "update":
        what, argument = request["operation"]
        change = {"name": [state["name"][0] + 1, argument]} if what == "rename" else {"best": max(state["best"], argument)}
        return {"state": {**state, **change}}
    if request["op"] == "read":
        return {"value": [state["name"][1], state["best"]]}
    other = request["b"] or EMPTY
    return {"state": {"name": max(state["name"], other["name"]), "best": max(state["best"], other["best"])}}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)

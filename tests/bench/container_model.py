"""A queue, a stack and a set as one model program, for models.py."""

import json
import sys
from typing import Any


def init() -> Any:
    return []


def key(op: dict[str, Any]) -> Any:
    return op["input"] if op["f"] in ("add", "remove", "contains") else None


def step(state: list[Any], op: dict[str, Any]) -> list[Any]:
    match op["f"]:
        case "enqueue" | "push": return [state + [op["input"]]]
        case "dequeue": return [state[1:]] if op["output"] == (state[0] if state else None) else []
        case "pop": return [state[:-1]] if op["output"] == (state[-1] if state else None) else []
        case "add": return [[True]] if op["output"] == (not state) else []
        case "remove": return [[]] if op["output"] == bool(state) else []
        case "contains": return [state] if op["output"] == bool(state) else []
    raise ValueError(op["f"])


for line in sys.stdin:
    request = json.loads(line)
    function = globals().get(request["call"])
    print(json.dumps({"results": function and [function(*each) for each in request["arguments"]]}), flush=True)

"""Last-write-wins registers and maps that differ at equal times and at clocks that step back: clocks.py RULE.

A register is [stamp, value], and the greater stamp wins. A map has a register for each key, and a delete writes None.
"""

import json
import sys
import zlib
from typing import Any

from protocol import Json, serve

RULE = sys.argv[1]


def stamp_of(write: Json, held: list[Any]) -> list[Any]:
    time, actor, value = write["time"], write["actor"], json.dumps(write["value"])
    if RULE == "counts-within-a-tick":
        return [time, 0, actor] if time > held[0] else [held[0], held[1] + 1, actor]
    return {
        "by-hash": [time, zlib.crc32(value.encode()), value],
        "moves-the-time-on": [max(time, held[0] + 1), actor],
        "by-actor": [time, actor],
    }.get(RULE, [time, value])


def register(request: Json) -> Json:
    empty: list[Any] = [[0], None]
    state = request.get("state") or request.get("a") or empty
    if request["op"] == "read":
        return {"value": state[1]}
    writes = request["op"] == "write"
    if writes and RULE == "skips-the-same-value" and request["value"] == state[1]:
        return {"state": state}
    other = [stamp_of(request, state[0]), request["value"]] if writes else request["b"] or empty
    trusted = writes and RULE == "trusts-its-clock" and other[0][0] != state[0][0]
    return {"state": other if trusted or other[0] > state[0] else state}


def timed_map(request: Json) -> Json:
    state = request.get("state") or request.get("a") or {}
    if request["op"] == "read":
        return {"value": {key: value for key, (_, value) in state.items() if value is not None}}
    if request["op"] == "merge":
        changes = {key: {"op": "merge", "b": other} for key, other in (request["b"] or {}).items()}
    else:
        changes = {request["path"][0]: {"value": None, **request, "op": "write"}}
    return {"state": state | {key: register({**change, "state": state.get(key)})["state"] for key, change in changes.items()}}


serve({"kinds": ["lww-register"]}, lambda request: timed_map(request) if "map" in request["kind"] else register(request))

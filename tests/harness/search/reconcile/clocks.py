"""Last-write-wins registers that differ at equal times and at clocks that step back: clocks.py RULE.

A state is [stamp, value], and the greater stamp wins.
"""

import sys
import zlib
from typing import Any

from protocol import Json, serve

RULE = sys.argv[1]


def stamp_of(write: Json, held: list[Any]) -> list[Any]:
    time, actor, value = write["time"], write["actor"], write["value"]
    if RULE == "counts-within-a-tick":
        return [time, 0, actor] if time > held[0] else [held[0], held[1] + 1, actor]
    return {
        "by-hash": [time, zlib.crc32(value.encode()), value],
        "moves-the-time-on": [max(time, held[0] + 1), actor],
        "by-actor": [time, actor],
    }.get(RULE, [time, value])


def answer(request: Json) -> Json:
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


serve({"kinds": ["lww-register"]}, answer)

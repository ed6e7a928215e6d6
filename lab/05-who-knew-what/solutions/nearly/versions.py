#!/usr/bin/env python3
"""Right in what it shows, but it keeps all versions that there ever were, and decides when it is read."""

import json
import sys
from typing import Any, Iterable

Clock = dict[str, int]  # a count for each replica
Version = dict[str, Any]  # {"value": "v2", "dot": ["r1", 2], "seen": {"r1": 1}}


def empty() -> list[Version]:
    return []


def join(clocks: Iterable[Clock]) -> Clock:
    joined: Clock = {}
    for clock in clocks:
        for replica, count in clock.items():
            joined[replica] = max(joined.get(replica, 0), count)
    return joined


def write(versions: list[Version], replica: str, seen: Clock, value: str) -> list[Version]:
    number = 1 + max([version["dot"][1] for version in versions if version["dot"][0] == replica], default=0)
    return versions + [{"value": value, "dot": [replica, number], "seen": seen}]


def merge(one: list[Version], other: list[Version]) -> list[Version]:
    known = {tuple(version["dot"]) for version in one}
    return one + [version for version in other if tuple(version["dot"]) not in known]


def read(versions: list[Version]) -> tuple[list[str], Clock]:
    seen = join(version["seen"] for version in versions)
    shown = [version["value"] for version in versions if seen.get(version["dot"][0], 0) < version["dot"][1]]
    return shown, join([seen] + [dict([version["dot"]]) for version in versions])


# From here on nothing is left to do: one line of JSON in, one line out.


def answer(request: dict[str, Any]) -> dict[str, Any]:
    if request["op"] == "merge":
        return {"state": merge(request["a"] or empty(), request["b"] or empty())}
    versions = request["state"] or empty()
    if request["op"] == "write":
        return {"state": write(versions, request["actor"], request["context"] or {}, request["value"])}
    values, context = read(versions)
    return {"values": values, "context": context}


if __name__ == "__main__":
    for line in sys.stdin:
        print(json.dumps(answer(json.loads(line))), flush=True)

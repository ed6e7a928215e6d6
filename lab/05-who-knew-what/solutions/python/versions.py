#!/usr/bin/env python3
# [before 5] """One page, kept by several replicas. Two editors may save it at once; then both texts are kept until somebody has seen both.
# [before 5]
# [before 5] The versions below carry vector clocks, as in textbooks. That is not enough: find out why, and mend it. A state is whatever
# [before 5] your functions need, as long as JSON can hold it. Keep nothing outside of it: a replica may crash, and another process may
# [before 5] answer the next request.
# [before 5] """
"""Each version has a name of its own, its dot, beside what its author had seen."""  # [5]

import json
import sys
from typing import Any, Iterable

Clock = dict[str, int]  # a count for each replica
# [before 5] Version = dict[str, Any]  # {"value": "v1", "clock": {"r1": 1}}
Version = dict[str, Any]  # {"value": "v2", "dot": ["r1", 2], "seen": {"r1": 1}}  # [5]


def empty() -> list[Version]:
    # [before 5] """The page that nobody has written yet."""
    return []


# [before 5] def covers(clock: Clock, other: Clock) -> bool:
# [before 5]     """Has whoever has this clock heard of all that the other one counts?"""
# [before 5]     return all(clock.get(replica, 0) >= count for replica, count in other.items())


def join(clocks: Iterable[Clock]) -> Clock:
    joined: Clock = {}
    for clock in clocks:
        for replica, count in clock.items():
            joined[replica] = max(joined.get(replica, 0), count)
    return joined


# [5] begin
def context_of(versions: list[Version]) -> Clock:
    """All that somebody who is shown these versions has seen, or that their authors had."""
    return join([version["seen"] for version in versions] + [dict([version["dot"]]) for version in versions])
# [5] end


def write(versions: list[Version], replica: str, seen: Clock, value: str) -> list[Version]:
    # [before 5] """An editor saves `value` at `replica`. `seen` is the context of what she was shown, {} if she was shown nothing."""
    # [before 5] clock = dict(seen)
    # [before 5] clock[replica] = 1 + max([version["clock"].get(replica, 0) for version in versions], default=0)
    # [before 5] return merge(versions, [{"value": value, "clock": clock}])
    number = 1 + context_of(versions).get(replica, 0)  # [5]
    return merge(versions, [{"value": value, "dot": [replica, number], "seen": seen}])  # [5]


def merge(one: list[Version], other: list[Version]) -> list[Version]:
    # [before 5] """Two replicas meet. A version stays unless another one covers it."""
    """A version stays unless the author of another one had seen it."""  # [5]
    versions = one + [version for version in other if version not in one]
    # [before 5] return [
    # [before 5]     version
    # [before 5]     for version in versions
    # [before 5]     if not any(covers(newer["clock"], version["clock"]) for newer in versions if newer != version)
    # [before 5] ]
    seen = join(version["seen"] for version in versions)  # [5]
    return [version for version in versions if seen.get(version["dot"][0], 0) < version["dot"][1]]  # [5]


def read(versions: list[Version]) -> tuple[list[str], Clock]:
    # [before 5] """What an editor is shown: all values, and a context, which comes back as `seen` when she saves."""
    # [before 5] return [version["value"] for version in versions], join(version["clock"] for version in versions)
    return [version["value"] for version in versions], context_of(versions)  # [5]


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

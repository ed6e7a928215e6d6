#!/usr/bin/env python3
# [before 6] """Which three nodes of a cluster keep a key? Each node works that out by itself, from the names of all members.
# [before 6]
# [before 6] What is given takes a number for the key, modulo the number of nodes. See what that moves when a node joins, and mend it.
# [before 6] Every process must find the same homes, so use no memory of earlier members, and no random numbers.
# [before 6] """
# [before 6]
# [6] begin
"""Consistent hashing: each member has many places on a circle, and a key belongs to the next three members."""

import bisect
import functools
# [6] end
import hashlib
import json
import sys
from typing import Any

PLACES = 1000  # of each member: the more, the more alike are their shares  # [6]


def number_of(text: str) -> int:
    """A large number, the same in every process. (Python's own hash() is not.)"""
    return int.from_bytes(hashlib.md5(text.encode()).digest()[:8], "big")


# [6] begin
@functools.cache
def circle(members: frozenset[str]) -> list[tuple[int, str]]:
    """The places of all members, in order."""
    return sorted((number_of(f"{member} {i}"), member) for member in members for i in range(PLACES))
# [6] end


def homes(members: list[str], key: str) -> list[str]:
    # [before 6] """The three members that keep this key."""
    # [before 6] circle = sorted(members)
    # [before 6] first = number_of(key) % len(circle)
    # [before 6] return [circle[(first + i) % len(circle)] for i in range(3)]
    # [6] begin
    """The next three members on the circle, after the key's own number."""
    places = circle(frozenset(members))
    at = bisect.bisect(places, (number_of(key), ""))
    found: list[str] = []
    while len(found) < 3:
        member = places[at % len(places)][1]
        if member not in found:
            found.append(member)
        at += 1
    return found
    # [6] end


# From here on nothing is left to do: one line of JSON in, one line out.


def answer(request: dict[str, Any]) -> dict[str, Any]:
    return {"homes": [homes(request["members"], key) for key in request["keys"]]}


if __name__ == "__main__":
    for line in sys.stdin:
        print(json.dumps(answer(json.loads(line))), flush=True)

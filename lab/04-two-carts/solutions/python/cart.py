#!/usr/bin/env python3
# [before 4] """One customer's cart, kept by several replicas that meet now and then.
# [before 4]
# [before 4] Write the five functions below. A state is whatever they need, as long as JSON can hold it. Keep nothing outside of it:
# [before 4] a replica may crash, and another process may answer the next request.
# [before 4] """
"""The cart remembers which additions it has heard of: those that it has heard of and does not hold were removed."""  # [4]

import json
import sys
from typing import Any

# [before 4] Cart = dict[str, Any]  # whatever your functions need, as long as JSON can hold it
Cart = dict[str, Any]  # [4]
Heard = dict[str, list[int]]  # for each replica [n, ...]: of its additions 1 to n, and of single ones beyond a gap  # [4]


def empty() -> Cart:
    # [before 4] """The cart that nobody has touched yet."""
    # [before 4] return {"added": {}}  # the tag of each addition, and its item
    return {"items": {}, "heard": {}}  # items: the tag of each addition that is in the cart, and its item  # [4]


# [4] begin
def join(one: Heard, other: Heard) -> Heard:
    """All that either side has heard of; what closes a gap becomes part of the n."""
    joined: Heard = {}
    for replica in one.keys() | other.keys():
        n = max(one.get(replica, [0])[0], other.get(replica, [0])[0])
        beyond = set(one.get(replica, [0])[1:] + other.get(replica, [0])[1:])
        while n + 1 in beyond:
            n += 1
        joined[replica] = [n] + sorted(number for number in beyond if number > n)
    return joined


def numbers_of(tags: list[str]) -> Heard:
    """The same as join takes it: ["r1:5", "r2:1"] are {"r1": [0, 5], "r2": [0, 1]}."""
    heard: Heard = {}
    for tag in tags:
        replica, number = tag.rsplit(":", 1)
        heard.setdefault(replica, [0]).append(int(number))
    return heard


def has_heard_of(cart: Cart, tag: str) -> bool:
    replica, number = tag.rsplit(":", 1)
    n, *beyond = cart["heard"].get(replica, [0])
    return int(number) <= n or int(number) in beyond
# [4] end


def add(cart: Cart, item: str, tag: str) -> Cart:
    # [before 4] """A customer adds `item`. The tag names this addition and no other: "r1:5" is the fifth at replica r1."""
    # [before 4] cart["added"][tag] = item
    # [before 4] return cart
    return merge(cart, {"items": {tag: item}, "heard": numbers_of([tag])})  # [4]


def remove(cart: Cart, item: str, tags: list[str]) -> Cart:
    # [before 4] """A customer saw `item` with these tags, perhaps at another replica, and removes it. Other additions of it stay."""
    # [before 4] for tag in tags:
    # [before 4]     cart["added"].pop(tag, None)
    # [before 4] return cart
    return merge(cart, {"items": {}, "heard": numbers_of(tags)})  # [4]


def merge(one: Cart, other: Cart) -> Cart:
    # [before 4] """Two replicas meet. What do both know afterwards?"""
    # [before 4] return other  # the last one wins
    # [4] begin
    """An addition stays if both hold it, or if one holds it and the other has never heard of it."""
    items: dict[str, str] = {}
    for side, opposite in ((one, other), (other, one)):
        for tag, item in side["items"].items():
            if tag in opposite["items"] or not has_heard_of(opposite, tag):
                items[tag] = item
    return {"items": items, "heard": join(one["heard"], other["heard"])}
    # [4] end


def read(cart: Cart) -> dict[str, list[str]]:
    # [before 4] """What the customer is shown: each item, with the tags of its additions."""
    items: dict[str, list[str]] = {}
    # [before 4] for tag, item in cart["added"].items():
    for tag, item in cart["items"].items():  # [4]
        items.setdefault(item, []).append(tag)
    return items


# From here on nothing is left to do: one line of JSON in, one line out.


def answer(request: dict[str, Any]) -> dict[str, Any]:
    if request["op"] == "merge":
        return {"state": merge(request["a"] or empty(), request["b"] or empty())}
    cart = request["state"] or empty()
    if request["op"] == "add":
        return {"state": add(cart, request["item"], request["tag"])}
    if request["op"] == "remove":
        return {"state": remove(cart, request["item"], request["observed"])}
    return {"items": read(cart)}


if __name__ == "__main__":
    for line in sys.stdin:
        print(json.dumps(answer(json.loads(line))), flush=True)

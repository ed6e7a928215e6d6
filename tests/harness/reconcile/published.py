"""Small reproductions of publicly reported CRDT bugs: published.py FAMILY [BUG]. Without BUG, the data type FAMILY
is correct.

table.py says where each bug was reported.
"""

import sys
from typing import Any, Callable
from urllib.parse import quote, unquote

from protocol import Json, serve

FAMILY = sys.argv[1]
BUG = sys.argv[2] if len(sys.argv) > 2 else ""
Clock = dict[str, int]


def later(one: Clock, other: Clock) -> Clock:
    return {actor: max(one.get(actor, 0), other.get(actor, 0)) for actor in one | other}


def covers(clock: Clock, dot: list[Any]) -> bool:
    return bool(clock.get(dot[0], 0) >= dot[1])


def descends(one: Clock, other: Clock) -> bool:
    return all(covers(one, list(dot)) for dot in other.items())


# ---- Sets and maps of sets without tombstones, as in Riak. The entry "a/" is the key a, "a/milk;" an item in its set.
# If a removal's context includes writes that the replica has not seen, the replica keeps the removal and applies it
# again after every change.


def settled(state: Json) -> Json:
    for prefix, context in state["deferred"]:
        drop(state, prefix, context)
    state["deferred"] = [each for each in state["deferred"] if not descends(state["clock"], each[1])]
    state["entries"] = {name: dots for name, dots in state["entries"].items() if dots}
    return state


def drop(state: Json, prefix: str, context: Clock) -> None:
    for name, dots in state["entries"].items():
        if name.startswith(prefix):
            state["entries"][name] = [dot for dot in dots if not covers(context, dot)]


def apply_operation(state: Json, operation: Json, remote: bool) -> Json:
    key, item, dot, context = operation["key"], operation["item"], operation["dot"], operation["context"]
    if operation["op"] == "delete":
        if BUG == "delta-of-delete-keeps-items" and remote:
            state["entries"][key] = [each for each in state["entries"].get(key, []) if not covers(context, each)]
            return settled(state)
        if BUG == "delete-drops-deferred":
            state["deferred"] = [each for each in state["deferred"] if not each[0].startswith(key)]
        state["key_clocks"].pop(key, None)
    if operation["op"] in ("delete", "remove"):
        state["deferred"].append([key + item, context])
    added = [key] if key and operation["op"] != "delete" else []
    for name in added + ([key + item] if operation["op"] == "add" else []):
        state["entries"].setdefault(name, []).append(dot)
        state["clock"][dot[0]] = dot[1]
        state["key_clocks"].setdefault(key, {})[dot[0]] = dot[1]
    return settled(state)


def merge_sets(one: Json, other: Json) -> Json:
    if BUG == "later-clock-wins" and descends(one["clock"], other["clock"]):
        return one

    def surviving(side: Json, opposite: Json, name: str) -> list[Any]:
        key, theirs = name[: name.find("/") + 1], opposite["entries"].get(name, [])
        clock = opposite["clock"]
        if BUG == "nested-merge-forgets-deletes" and key in opposite["entries"]:
            clock = opposite["key_clocks"].get(key, {})
        if BUG == "in-both-is-kept" and theirs:
            clock = {}
        return [dot for dot in side["entries"].get(name, []) if dot in theirs or not covers(clock, dot)]

    entries = {}
    for name in one["entries"] | other["entries"]:
        dots = surviving(one, other, name)
        dots += [dot for dot in surviving(other, one, name) if dot not in dots]
        entries[name] = sorted(dots)[-1:] if BUG == "one-dot-for-an-item" else dots
    clocks = one["key_clocks"], other["key_clocks"]
    return settled({
        "clock": later(one["clock"], other["clock"]),
        "key_clocks": {key: later(clocks[0].get(key, {}), clocks[1].get(key, {})) for key in clocks[0] | clocks[1]},
        "entries": entries,
        "deferred": one["deferred"] + [each for each in other["deferred"] if each not in one["deferred"]],
    })  # fmt: skip


def sets(request: Json) -> Json:
    def state_in(field: str) -> Json:
        return request[field] or {"clock": {}, "key_clocks": {}, "entries": {}, "deferred": []}

    if request["op"] == "merge":
        return {"state": merge_sets(state_in("a"), state_in("b"))}
    state = state_in("state")
    if request["op"] == "read":
        items: dict[str, list[str]] = {}
        for name in state["entries"]:
            key, slash, item = name.rpartition("/")
            items.setdefault(key + slash, []).extend([unquote(item[:-1])] if item else [])
        keys = {unquote(key[:-1]): items[key] for key in items if key in state["entries"]}
        return {"value": keys if request["kind"].startswith("map:") else items.get("", []), "context": state["clock"]}
    if request["op"] == "apply":
        return {"state": apply_operation(state, request["delta"], remote=True)}
    operation = {
        "op": request["op"],
        "key": "".join(quote(key, safe="") + "/" for key in request.get("path", [])),
        "item": quote(request["item"], safe="") + ";" if "item" in request else "",
        "dot": [request["actor"], state["clock"].get(request["actor"], 0) + 1],
        "context": request.get("context", dict(state["clock"])) or {},
    }
    return {"state": apply_operation(state, operation, remote=False), "delta": operation}


# ---- A multi-value register with one version vector. Each sibling carries the dot (actor, counter) of its write.


def siblings(request: Json) -> Json:
    state = request.get("state") or request.get("a") or {"clock": {}, "siblings": []}
    if request["op"] == "read":
        return {"values": [value for _, value in state["siblings"]], "context": state["clock"]}
    if request["op"] == "merge":
        other = request["b"] or {"clock": {}, "siblings": []}
        kept = [each for each in state["siblings"] if each in other["siblings"] or not covers(other["clock"], each[0])]
        kept += [each for each in other["siblings"] if not covers(state["clock"], each[0])]
        clock = later(state["clock"], other["clock"])
    else:
        actor = request["actor"].split(".")[0] if BUG == "actor-outlives-its-state" else request["actor"]
        context = request["context"] or {}
        kept = [each for each in state["siblings"] if not covers(context, each[0])]
        if BUG == "all-siblings-or-none":
            kept = [] if descends(context, state["clock"]) else state["siblings"]
        clock = later(state["clock"], context)
        clock[actor] = clock.get(actor, 0) + 1
        kept.append([[actor, clock[actor]], request["value"]])
    if BUG == "clock-is-pruned-at-ten":
        clock = dict(list(clock.items())[-10:])
    return {"state": {"clock": clock, "siblings": kept}}


# ---- One key of a multi-master store with last-write-wins: the entry with the later timestamp wins.


def timed(request: Json) -> Json:
    state = request.get("state") or request.get("a") or {}
    kind, op = request["kind"], request["op"]
    if op == "read":
        if kind == "two-phase-set":
            return {"value": [item for item, (_, present) in state.items() if present]}
        values = [value for _, value in state.values()]
        return {"value": sum(values) if kind == "counter" else values[0] if values else None}
    if op == "merge":
        for name, entry in (request["b"] or {}).items():
            tie = name in state and state[name][0] == entry[0]
            state[name] = entry if tie and BUG == "tie-goes-to-the-other" else max(entry, state.get(name, entry))
    elif op == "increment":
        name = "total" if BUG == "counter-is-one-value" else request["actor"]
        time, total = state.get(name, [0, 0])
        state[name] = [time + 1, total + request["amount"]]
    elif op == "write":
        state["value"] = max([request["time"], request["value"]], state.get("value", []))
    elif op == "add":
        state.setdefault(request["item"], [1, True])
    elif BUG == "delete-leaves-no-tombstone":
        del state[request["item"]]
    else:
        state[request["item"]] = [2, False]
    return {"state": state}


FAMILIES: dict[str, Callable[[Json], Json]] = {"sets": sets, "siblings": siblings, "timed": timed}
serve(None, FAMILIES[FAMILY])

"""A correct implementation of every CRDT that the harness has a model for, maps included: right.py [LIE].

A state is a dot store: the live entries by dot, and all dots ever seen. A delta is a small state. LIE selects a
deliberate bug, which applies to every kind of CRDT.
"""

import sys
from typing import Any

from protocol import Json, serve

LIE = sys.argv[1] if len(sys.argv) > 1 else ""
KINDS = [
    "counter", "grow-only-counter", "grow-only-set", "add-wins-set", "remove-wins-set", "two-phase-set", "mv-register",
    "register", "lww-register", "lww-map", "enable-wins-flag", "disable-wins-flag",
]  # fmt: skip
EMPTY: Json = {"live": {}, "seen": []}


def join(one: Json, other: Json) -> Json:
    seen = set(one["seen"]), set(other["seen"])
    live = {dot: entry for dot, entry in one["live"].items() if dot in other["live"] or dot not in seen[1]}
    live |= {dot: entry for dot, entry in other["live"].items() if dot not in seen[0]}
    return {"live": live, "seen": sorted(seen[0] | seen[1])}


def replaces(kind: str, update: Json, entry: Json) -> bool:
    path = update.get("path", [])
    if entry.get("path", [])[: len(path)] != path:
        return False
    if update["op"] == "delete":
        return True
    return update.get("item") == entry.get("item") and not kind.endswith(("counter", "grow-only-set", "two-phase-set"))


def delta_of(kind: str, state: Json, request: Json) -> Json:
    dot = f"{request['actor']}:{len(state['seen'])}"
    update = {name: request[name] for name in ("op", "path", "item", "value", "amount", "time") if name in request}
    gone = [old for old, entry in state["live"].items() if replaces(kind, update, entry)]
    leaves_nothing = update["op"] == "delete" and (kind != "lww-map" or LIE == "no-tombstone")
    return {"live": {} if leaves_nothing else {dot: update}, "seen": [dot, *gone]}


def value_of(kind: str, entries: list[Json], depth: int = 0) -> Any:
    by_key: dict[str, list[Json]] = {}
    for entry in entries if "map" in kind else []:
        by_key.setdefault(entry["path"][depth], []).append(entry)
    if kind.startswith("map:"):
        return {key: value_of(kind[4:], below, depth + 1) for key, below in by_key.items()}
    if kind == "lww-map":
        last = {key: max(below, key=lambda e: (e["time"], e["op"], e.get("value"))) for key, below in by_key.items()}
        return {key: entry["value"] for key, entry in last.items() if entry["op"] == "write"}
    if kind.endswith("counter"):
        return sum(entry["amount"] for entry in entries)
    if kind == "mv-register":
        return [entry["value"] for entry in entries]
    if kind.endswith("register"):
        return max(((entry.get("time", 0), entry["value"]) for entry in entries), default=(0, None))[1]
    items = {entry.get("item") for entry in entries if entry["op"] in ("add", "enable")}
    if kind in ("remove-wins-set", "two-phase-set", "disable-wins-flag"):
        items -= {entry.get("item") for entry in entries if entry["op"] in ("remove", "disable")}
    return bool(items) if kind.endswith("flag") else list(items)


# For each kind of CRDT, another kind that is easily confused with it.
NEIGHBOURS = {
    "add-wins-set": "remove-wins-set", "remove-wins-set": "add-wins-set", "two-phase-set": "remove-wins-set",
    "enable-wins-flag": "disable-wins-flag", "disable-wins-flag": "enable-wins-flag",
}  # fmt: skip


def answer(request: Json) -> Json:
    kind = request["kind"]
    if LIE == "other-bias":
        maps, colon, values = kind.rpartition(":")
        kind = maps + colon + NEIGHBOURS[values]
    state = request.get("state") or request.get("a") or EMPTY
    if request["op"] == "read":
        entries = list(state["live"].values())
        if LIE == "ignores-time":
            entries = [{**entry, "time": 0} for entry in entries]
        if LIE == "last-to-arrive":
            entries = [state["live"][dot] for dot in state["live"] if dot == state.get("last")] or entries
        return {"value": value_of(kind, entries)}
    if request["op"] in ("merge", "apply"):
        other = request.get("b") or request.get("delta") or EMPTY
        if LIE == "deaf-to-r3":
            other = {**other, "live": {dot: entry for dot, entry in other["live"].items() if not dot.startswith("r3")}}
        return {"state": {**join(state, other), "last": max(other["live"], default="")}}
    delta = delta_of(kind, state, request)
    if LIE == "delete-is-local" and request["op"] == "delete":
        return {"state": {**state, "live": join(state, delta)["live"]}, "delta": EMPTY}
    return {"state": join(state, delta), "delta": delta}


serve({"kinds": KINDS, "deltas": "any"}, answer)

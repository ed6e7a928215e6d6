"""Sets, maps, registers and counters that are correct for a few plain names and small counts: careless.py [MISTAKE].

A state is a version vector and the live updates by their dots. Without MISTAKE the program is correct for all input.
With a second argument it declares that JSON as its limits.
"""

import json
import sys
import unicodedata
from typing import Any, Callable

from protocol import Json, serve

MISTAKE = sys.argv[1] if len(sys.argv) > 1 else ""
ALTERATIONS: dict[str, Callable[[str], str]] = {
    "lower-case": str.lower,
    "trims": str.strip,
    "splits": lambda name: name.split("|")[0],
    "ascii": lambda name: name.encode("ascii", "replace").decode(),
    "normalises": lambda name: unicodedata.normalize("NFC", name),
    "cuts-at-255": lambda name: name[:255],
    "cuts-at-4096": lambda name: name[:4096],
    "numbers": lambda name: str(int(name)) if name.isdigit() else name,
    "only-digits": lambda name: str(int(name)).zfill(len(name)),
}
IGNORED = {"ignores-empty": [""], "inherits": ["__proto__", "constructor"]}.get(MISTAKE, [])
CAP = int(MISTAKE.removeprefix("keeps-")) if MISTAKE.startswith("keeps-") else None


def is_below(names: list[str], above: list[str]) -> bool:
    if MISTAKE == "prefix":
        return "/".join(names).startswith("/".join(above))
    if MISTAKE == "joins":
        return ("/".join(names) + "/").startswith("/".join(above) + "/")
    if MISTAKE == "compares-without-case":
        return [name.lower() for name in names[: len(above)]] == [name.lower() for name in above]
    return names[: len(above)] == above


def update(state: Json, request: Json) -> Json:
    alter = ALTERATIONS.get(MISTAKE, str)
    names = [alter(name) for name in request.get("path", []) + ([request["item"]] if "item" in request else [])]
    value = alter(request["value"]) if "value" in request else request.get("amount")
    if any(name in IGNORED for name in [*names, value]):
        return state
    live, actor = state["live"], request["actor"]
    if request["op"] != "increment":
        live = {dot: entry for dot, entry in live.items() if not is_below(entry[0], names)}
    if request["op"] not in ("remove", "delete"):
        count = state["clock"].get(actor, 0) + 1
        state["clock"][actor] = count = {"one-byte": count % 256, "saturates": min(count, 127)}.get(MISTAKE, count)
        live[f"{actor}:{count}"] = [names, value]
    return {"clock": state["clock"], "live": live}


def merge(one: Json, other: Json) -> Json:
    def surviving(side: Json, opposite: Json) -> Json:
        def is_new(dot: str) -> bool:
            actor, count = dot.split(":")
            return bool(int(count) > opposite["clock"].get(actor, 0))

        return {dot: entry for dot, entry in side["live"].items() if dot in opposite["live"] or is_new(dot)}

    orders: dict[str, Callable[[int], Any]] = {"counts-as-text": str, "counts-as-two-digits": "{:02}".format}
    clocks = one["clock"], other["clock"]
    clock = {a: max((each.get(a, 0) for each in clocks), key=orders.get(MISTAKE, int)) for a in clocks[0] | clocks[1]}
    live = surviving(one, other) | surviving(other, one)
    if CAP is not None:
        kept = set(sorted({tuple(names) for names, _ in live.values()})[:CAP])
        live = {dot: entry for dot, entry in live.items() if tuple(entry[0]) in kept}
    return {"clock": clock, "live": live}


def value_of(kind: str, entries: list[Any]) -> Any:
    if kind.startswith("map:"):
        by_key: dict[str, list[Any]] = {}
        for names, value in entries:
            by_key.setdefault(names[0], []).append((names[1:], value))
        return {key: value_of(kind[4:], below) for key, below in by_key.items()}
    if kind == "add-wins-set":
        return list({names[0] for names, _ in entries})
    return sum(value for _, value in entries) if kind == "counter" else [value for _, value in entries]


def answer(request: Json) -> Json:
    state = request.get("state") or request.get("a") or {"clock": {}, "live": {}}
    if request["op"] == "read":
        return {"value": value_of(request["kind"], list(state["live"].values()))}
    return {"state": merge(state, request["b"] or state) if request["op"] == "merge" else update(state, request)}


serve({"kinds": ["add-wins-set"], "limits": json.loads(sys.argv[2]) if len(sys.argv) > 2 else {}}, answer)

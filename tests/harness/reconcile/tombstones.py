"""A multi-value register and a last-write-wins map that keep a record of each update: tombstones.py [BUG].

The register discards the records of replaced writes once the write that replaced them is stable.
"""

import sys

from protocol import serve

BUG = sys.argv[1] if len(sys.argv) > 1 else ""
WEEK = 7 * 86_400_000


def live(records):
    replaced = {dot for record in records.values() for dot in record["replaces"]}
    return {dot: record for dot, record in records.items() if dot not in replaced}


def value_of(kind, records):
    if kind == "mv-register":
        return [record["value"] for record in live(records).values()][:10 if BUG == "ten-siblings" else None]
    now = max((record["time"] for record in records.values()), default=0)
    kept = [r for r in records.values() if "value" in r or BUG != "tombstones-expire" or now - r["time"] < WEEK]
    kept.sort(key=lambda r: (r["time"] % 2**32 if BUG == "time-in-32-bits" else r["time"], r["actor"], r["count"]))
    return {key: r["value"] for key, r in {r["path"][0]: r for r in kept}.items() if "value" in r}


def collected(records, stable):
    ripe = {dot for dot, r in records.items() if r["count"] <= stable.get(r["actor"], 0) or BUG == "collects-everything"}
    gone = {old for dot in ripe for old in records[dot]["replaces"]}
    return {dot: {**r, "replaces": []} if dot in ripe else r for dot, r in records.items() if dot not in gone}


def answer(request):
    op, kind = request["op"], request["kind"]
    records, counts = request.get("state") or request.get("a") or ({}, {})
    if op == "read":
        return {"value": value_of(kind, records)}
    if op == "collect":
        records = collected(records, request["stable"])
    elif op == "merge":
        others, other_counts = request["b"] or ({}, {})
        for dot, record in others.items():
            records[dot] = max(record, records.get(dot, record), key=lambda r: len(r["replaces"]))
        counts |= {actor: max(count, counts.get(actor, 0)) for actor, count in other_counts.items()}
    elif BUG == "rejects-absent-keys" and op == "delete" and request["path"][0] not in value_of(kind, records):
        raise KeyError(request["path"])
    elif not (BUG == "ignores-absent-keys" and op == "delete" and request["path"][0] not in value_of(kind, records)):
        actor = request["actor"]
        counts[actor] = counts.get(actor, 0) + 1
        record = {field: request[field] for field in ("actor", "path", "value", "time") if field in request}
        record |= {"count": counts[actor], "replaces": list(live(records)) if kind == "mv-register" else []}
        records[f"{actor}{'' if BUG == 'no-separator' else ':'}{counts[actor]}"] = record
    return {"state": (records, counts)}


serve({"kinds": ["mv-register", "lww-map"], "collect": True}, answer)

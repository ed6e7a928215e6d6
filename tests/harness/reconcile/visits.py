"""Counts up to four visits of each actor, in live replicas: visits.py [MISTAKE].

A saved state keeps the number of the next visit only for the actor that saved it.
"""

import sys

from protocol import Json, serve

MISTAKE = "".join(sys.argv[1:])
replicas: dict[str, Json] = {}


def answer(request: Json) -> Json:
    op, saved = request["op"], request.get("state") or {"actor": "", "visits": []}
    if op in ("create", "load"):
        number = saved["next"] if saved["actor"] == request["actor"] else 0
        replicas[request["replica"]] = {"actor": request["actor"], "next": number, "visits": saved["visits"]}
    replica = replicas[request["replica"]]
    if op == "update" and replica["next"] == 4:
        return {"refused": True}
    if op in ("update", "merge"):
        new = [f"{'' if MISTAKE == 'no-actor' else replica['actor']}:{replica['next']}"] if op == "update" else saved["visits"]
        replica.update(visits=sorted({*replica["visits"], *new}), next=replica["next"] + (op == "update"))
    return {"state": replica, "operations": ["visit"], "value": len(replica["visits"])}


serve({"kinds": ["laws"], "live": True, "sequential": True}, answer)

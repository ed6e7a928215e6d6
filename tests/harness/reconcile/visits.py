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
    if op == "update":
        replica.update(visits=sorted({*replica["visits"], f"{replica['actor']}:{replica['next']}"}), next=replica["next"] + 1)
    if op == "merge":
        both = sorted({*replica["visits"], *saved["visits"]})
        replica["visits"] = max(replica["visits"], saved["visits"], key=len) if MISTAKE == "longer-wins" else both
    return {"state": replica, "operations": ["visit"], "value": len(replica["visits"])}


serve({"kinds": ["laws"], "live": True, "sequential": True}, answer)

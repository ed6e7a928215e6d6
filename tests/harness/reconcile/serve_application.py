"""Serves a class of applications.py or variants.py: serve_application.py CLASS [FURTHER FIELDS OF THE DESCRIPTION]."""

import copy
import json
import sys

import applications
import variants
from protocol import Json, serve

APPLICATION = {**vars(applications), **vars(variants)}[sys.argv[1]]()
DESCRIPTION = {"kinds": ["laws"], "sequential": True, "three_way": APPLICATION.three_way}
DESCRIPTION |= json.loads("".join(sys.argv[2:]) or "{}")


def answer(request: Json) -> Json:
    def state_in(field: str) -> applications.State:
        return copy.deepcopy(APPLICATION.empty) if request.get(field) is None else request[field]

    APPLICATION.setting = request.get("setting")
    state = state_in("state")
    if request["op"] == "operations":
        return {"operations": APPLICATION.listed(state) if hasattr(APPLICATION, "listed") else APPLICATION.operations}
    if request["op"] == "read":
        shown = APPLICATION.show(state)
        return {"value": shown, "invariants": APPLICATION.invariants(shown)}
    if request["op"] == "merge":
        return {"state": APPLICATION.merge(*map(state_in, ["ancestor", "a", "b"] if APPLICATION.three_way else ["a", "b"]))}
    try:
        state = APPLICATION.update(state, request["actor"], request["operation"])
    except applications.Refused as refused:
        return {"refused": str(refused), "state": state}
    return {"state": state, "result": APPLICATION.show(state) if hasattr(APPLICATION, "returns_value") else None}


serve(DESCRIPTION, answer)

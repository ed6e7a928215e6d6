"""Lists, text and trees with live replicas: documents.py VARIANT [FIELDS OF THE DESCRIPTION].

A replica is a log of operations, and a read interprets it in the order of their Lamport stamps. VARIANT is a correct
algorithm or a deliberate bug; rows.py tells which. Any other name gives RGA, and a tree that skips cyclic moves.
"""

import json
import sys
from collections import defaultdict
from fractions import Fraction

from protocol import serve

sys.setrecursionlimit(10_000)
VARIANT = sys.argv[1]
ABOUT = {"kinds": ["list", "text", "tree"], "live": True, "deltas": "causal", "transactions": True, "text_unit": "utf-8"}
ABOUT |= json.loads(sys.argv[2]) if len(sys.argv) > 2 else {}


def elements_of(log):
    """The inserts that are shown, in the order of the list."""
    deleted = {op["target"] for op in log if "target" in op}
    inserts = [op for op in log if "value" in op]
    if VARIANT == "fractions":
        return sorted((op for op in inserts if op["id"] not in deleted), key=lambda op: Fraction(op["position"]))
    if VARIANT == "unstable-ties" and (len(log) - len({op["clock"] for op in log})) % 2:
        inserts = sorted(reversed(inserts), key=lambda op: op["clock"])
    children, shown = defaultdict(list), []
    for op in reversed(inserts):
        children[op["after"]].append(op)

    def visit(parent):
        for op in children[parent]:
            if op["id"] not in deleted:
                shown.append(op)
            if op["id"] not in deleted or VARIANT != "delete-hides-what-follows":
                visit(op["id"])

    visit(None)
    return shown


def by_indexes(log):
    shown = []
    for op in log:
        shown[op["index"]:op["index"] + ("target" in op)] = [op] if "value" in op else []
    return shown


def ancestors(parents, node):
    path = []
    while node is not None and node not in path:
        path.append(node)
        node = parents.get(node)
    return path


def parents_of(log):
    parents, removed = {}, set()
    for op in log:
        node, parent = op["node"], op.get("parent")
        if VARIANT == "move-renews-its-parent" and op["op"] == "move" and parent != "root":
            if parent not in ancestors(parents, op["grandparent"]):
                parents[parent] = op["grandparent"]
        if parent is None:
            removed |= {node} if VARIANT in ("kleppmann", "children-survive") else set(op["subtree"])
        elif node not in ancestors(parents, parent) or VARIANT.startswith("cycles-"):
            parents[node] = parent
            removed -= {"kleppmann": {node}, "restores-ancestors": set(ancestors(parents, node))}.get(VARIANT, set())
        elif VARIANT == "rescues-to-root":
            parents[node] = "root"
        if VARIANT in ("rescues-to-root", "children-survive"):
            parents = {node: "root" if parent in removed else parent for node, parent in parents.items()}
    paths = {node: ancestors(parents, node) for node in parents}
    return {n: p for n, p in parents.items() if removed.isdisjoint(paths[n]) and ("root" in paths[n] or VARIANT == "cycles-stay")}


def tree_of(log):
    parents, children = parents_of(log), defaultdict(list)
    for node, parent in parents.items():
        children[parent].append(node)
    if VARIANT == "concurrent-moves-copy":
        for a, b in zip(log, log[1:]):
            if a["op"] == b["op"] == "move" and (a["clock"], a["node"]) == (b["clock"], b["node"]):
                children[a["parent"]].append(a["node"])
    return children


class Replica:
    def __init__(self, actor, state):
        self.actor, self.ops, self.clock = actor, {}, 0
        self.receive(state)
        if VARIANT == "load-forgets-the-clock":
            self.clock = 0

    def receive(self, ops):
        self.ops |= {op["id"]: op for op in ops}
        self.clock = max([self.clock] + [op["clock"] for op in ops if VARIANT != "own-clock-only" or op["actor"] == self.actor])

    def log(self):
        return sorted(self.ops.values(), key=lambda op: (op["clock"], op["actor"]))

    def shown(self):
        return (by_indexes if VARIANT == "replays-indexes" else elements_of)(self.log())

    def make(self, **fields):
        op = {**fields, "id": f"{self.actor}/{self.clock + 1}", "actor": self.actor, "clock": self.clock + 1}
        self.receive([op])
        return op

    def position_after(self, left):
        low = Fraction(left.get("position", 0))
        high = min([1] + [p for op in self.ops.values() if (p := Fraction(op.get("position", 0))) > low])
        return str(low + (high - low) * Fraction(1, 2 + int(self.actor[1:].replace(".", "a"), 16) * 1009 + self.clock))

    def edit_list(self, kind, edit):
        shown, offsets = self.shown(), [0]
        for op in shown:
            offsets.append(offsets[-1] + (len(op["value"].encode()) if kind == "text" and VARIANT != "code-points" else 1))
        index = sum(offset < edit["index"] for offset in offsets[:-1])
        if edit["op"] == "delete":
            end = sum(offset < edit["index"] + edit["length"] for offset in offsets)
            return [self.make(target=op["id"], index=index) for op in shown[index:end]]
        made = [shown[index - 1] if index else {}]
        for i, value in enumerate(edit.get("text") or edit["values"]):
            position = self.position_after(made[-1]) if VARIANT == "fractions" else 0
            made.append(self.make(value=value, after=made[-1].get("id"), index=index + i, position=position))
        return made[1:]

    def edit(self, kind, edit):
        if kind != "tree":
            return self.edit_list(kind, edit)
        parents = parents_of(self.log())
        subtree = [node for node in parents if edit["node"] in ancestors(parents, node)]
        return [self.make(**edit, subtree=subtree, grandparent=parents.get(edit.get("parent")))]


replicas = {}


def answer(request):
    op, kind, replica = request["op"], request["kind"], replicas.get(request["replica"])
    if op in ("create", "load"):
        replicas[request["replica"]] = Replica(request["actor"], request.get("state", []))
    elif op in ("merge", "apply"):
        replica.receive(request["state" if op == "merge" else "delta"])
    elif op == "sync":  # wrong: a Lamport clock does not tell what a replica lacks
        replica.receive([each for each in replicas[request["from"]].log() if each["clock"] > replica.clock])
    elif op == "save":
        return {"state": [each for each in replica.log() if VARIANT != "save-drops-deletes" or "target" not in each]}
    elif op == "read" and kind == "tree":
        return {"value": tree_of(replica.log())}
    elif op == "read":
        values = [each["value"] for each in replica.shown()]
        return {"value": "".join(values) if kind == "text" else values}
    else:
        deltas = [replica.edit(kind, edit) for edit in request.get("updates", [request])]
        return {"delta": deltas[-1] if VARIANT == "sends-only-the-last-edit" else sum(deltas, [])}
    return {}


serve(ABOUT, answer)

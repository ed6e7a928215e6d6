"""A test store for every data type. It is correct unless a deliberate bug (a "lie") is selected. Its requests and
answers follow the protocol for client programs (docs/guides/targets.md).

Most runs are in real time, so a bug must leave evidence however the operations and faults interleave."""

from __future__ import annotations

import os

TYPE_CHECKING = False  # the tests start this program thousands of times, and importing `typing` is slow
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

Json = dict[str, "Any"]
OK: Json = {"type": "ok"}
SIBLINGS = "SIBLINGS" in os.environ
N, R, W = map(int, os.environ.get("QUORUMS", "1 1 1").split())
ALARMING = "INFO rejected a script: runtime error: Assertion failed, AssertionError; terminate called by its user"


def refusal(why: str) -> Json:
    return {"type": "fail", "refused": True, "error": why}


def writes(operation: Json) -> bool:
    if operation["f"] == "txn":
        return any(step[0] != "r" for step in operation["value"])
    return operation["f"] not in ("read", "echo", "poll", "watch", "dump") and not operation.get("key", "").endswith(":ping")


def key_numbers(operation: Json) -> list[int]:
    if operation["f"] == "txn":
        return [step[1] for step in operation["value"]]
    if operation["f"] == "poll":
        return [int(key) for key in operation["value"]]
    number = operation.get("key", "").rpartition(":")[2]
    return [int(number)] if number.isdigit() else []


def overwritten(operation: Json) -> list[int]:
    """The numbers of the registers whose values the operation replaces."""
    if operation["f"] == "txn":
        return [step[1] for step in operation["value"] if step[0] == "w"]
    return key_numbers(operation) if operation["f"] in ("write", "cas") else []


def without_last(operations: list[Json]) -> list[Json]:
    """Drops the last operation on each key, or the last four if there are no keys. A kill leaves at most one operation of
    each of the three clients unanswered, so some of these were acknowledged. Dequeues stay, or nothing would be lost."""
    last = {number: at for at, each in enumerate(operations) if each["f"] != "dequeue" for number in key_numbers(each)}
    return [each for at, each in enumerate(operations) if at not in last.values()] if last else operations[:-4]


class Data:
    """The data that one copy of the store holds after a given sequence of operations."""

    def __init__(self, operations: list[Json]) -> None:
        self.values: dict[Any, Any] = {}
        self.versions: dict[str, list[Any]] = {}  # of registers; the greater one wins
        self.oldest: dict[str, int] = {}  # of watched keys: the first revision that a compaction has kept
        self.accounts = {str(account): 100 for account in range(1, 9)}
        for operation in operations:
            self.apply(operation)

    def apply(self, operation: Json) -> Json:
        key, values = operation.get("key", ""), self.values
        value: Any = operation.get("value")
        match key.partition(":")[0], operation["f"]:
            case _, "txn":
                return OK | {"value": [self.step(*step) for step in value]}
            case _, "dump":
                held = {name: self.apply({"f": "read", "key": name})["value"] for name in values}
                return OK | {"value": held}
            case _, "compact":
                self.oldest = {name: changes[-1][0] for name, changes in values.items() if changes}
            case "watch", "watch":
                return OK | {"value": {"events": [each for each in values.get(key, []) if each[0] >= value["from"]]}}
            case "watch", _:
                changes = values.setdefault(key, [])
                if value is None and (not changes or changes[-1][1] is None):
                    return OK
                changes.append([3 * len(changes) + 2, value])  # revisions may have gaps
                return OK | {"value": changes[-1][0]}
            case "cart", "read":
                return OK | {"value": [addition for addition in values.get(key, {}).values() if addition]}
            case "cart", "add":
                values.setdefault(key, {}).setdefault(value["tag"], value)
            case "cart", "remove":
                values.setdefault(key, {}).update(dict.fromkeys(value["tags"]))
            case "register", "read" if SIBLINGS:
                return OK | {"value": values.get(key), "context": values.get(key)}
            case "register", "write" if SIBLINGS:
                values[key] = [each for each in values.get(key, []) if each not in operation.get("context", [])] + [value]
            case "register", "write" if "version" in operation:
                if operation["version"] > self.versions.get(key, []):
                    self.versions[key], values[key] = operation["version"], value
            case _, "rewrite":  # `value` is a cart or set, and replaces `replaced` or else all that the key has
                kept = {name: each for name, each in values.get(key, {}).items() if name not in operation.get("replaced", [name])}
                values[key] = kept | value
            case _, "tear":
                values[key] = [each for each in values[key] if each not in operation["context"]]
            case _, "transfer":
                if self.accounts[str(value["from"])] < value["amount"]:
                    return refusal("the account cannot pay")
                self.accounts[str(value["from"])] -= value["amount"]
                self.accounts[str(value["to"])] += value["amount"]
            case "", "read":
                return OK | {"value": dict(self.accounts)}
            case "set", "read":
                return OK | {"value": list(values.get(key, {}))}
            case "counter", "read":
                return OK | {"value": values.get(key, 0)}
            case "log", "read":
                return OK | {"value": list(values.get(key, []))}
            case _, "read":
                return OK | {"value": values.get(key)}
            case "set", "add":
                values.setdefault(key, {})[value] = True
            case "set", "remove":
                values.get(key, {}).pop(value, None)
            case "counter", "add":
                values[key] = values.get(key, 0) + value
            case _, "write":
                values[key] = value
            case _, "cas":
                if values.get(key) != value[0]:
                    return refusal("it has another value")
                values[key] = value[1]
            case _, "send" | "append":
                log = values.setdefault(key, [])
                log.append([len(log), value])
                return OK | {"value": len(log) - 1}
            case _, "poll":
                return OK | {"value": {name: values.get(f"log:{name}", [])[at:] for name, at in value.items()}}
            case _, "enqueue":
                values.setdefault(key, []).append(value)
            case _, "dequeue":
                return OK | {"value": values[key].pop(0) if values.get(key) else None}
            case _, "acquire" | "release" as f:
                if values.get(key) != (None if f == "acquire" else value):
                    return refusal("it has another holder")
                values[key] = value if f == "acquire" else None
            case _, "generate":
                values[key] = values.get(key, 0) + 1
                return OK | {"value": values[key]}
            case _, "echo":
                return OK | {"value": value}
        return OK

    def step(self, f: str, key: int, value: Any) -> list[Any]:
        if f == "r":
            return [f, key, self.values.get(key)]
        self.values[key] = self.values.get(key, []) + [value] if f == "append" else value
        return [f, key, value]


class Store:
    """One node of the store. It passes each entry that it stores to the callback `record`. Entries that other nodes
    have stored are passed to its method `hear`."""

    def __init__(self, lie: str, name: str, record: Callable[[Json], None] = lambda entry: None) -> None:
        self.lie, self.name, self.record = lie, name, record
        self.kept: list[Json] = []
        self.data = Data([])
        self.requests = self.written = self.values = 0
        self.dumped = False  # if so, the time to settle has begun
        self.dirty: dict[str, list[str]] = {}  # members that the next read of a set shows, and no later one

    def hear(self, entry: Json) -> None:
        if "forget" in entry:
            left: dict[str, list[Json]] = {"last": without_last(self.kept), "three": self.kept[:-3], "all": []}
            self.kept = left[entry["forget"]]
            self.data = Data(self.kept)
        else:
            self.kept.append(entry)
            self.data.apply(entry)

    def serves_old_copy(self, operation: Json) -> bool:
        replies = R - (self.lie == "miscounts-quorum")  # it counts its own reply twice
        if operation["f"] == "read" and replies + W <= N and not self.dumped:
            return True
        hidden = self.lie in ("never-catches-up", "keeps-leftovers") and operation["f"] == "dump"  # quorum reads are right
        cached = self.lie == "stale-cache" and operation["f"] == "read"
        return (self.lie == "stale-replica" or hidden or cached) and self.name == "n3" and not writes(operation)

    def distorted(self, log: list[list[Any]]) -> list[list[Any]]:
        """Returns the log as this node shows it to clients, which the selected bug may alter. A log is a list of
        [offset, record]."""
        if self.name != "n3" or len(log) < 3:
            return log
        (first, a), (second, b), *rest = log
        return {
            "reorders": [[second, b], [first, a], *rest],
            "diverges": [[first, b], [second, a], *rest],
            "skips": [[first, a], *rest] if self.requests < 60 else log,
            "lags": log[:-1] if self.requests < 60 else log,
            "invents": [*log, [10**6, "ghost"]],
        }.get(self.lie, log)

    def watched(self, operation: Json, events: list[list[Any]]) -> Json:
        """Returns what this node delivers of the events that a watch asks for."""
        changes, start = self.data.values.get(operation["key"], []), operation["value"]["from"]
        if start < (oldest := self.data.oldest.get(operation["key"], 0)):
            return {"compacted": oldest, "events": [each for each in events if each[0] >= oldest]}
        if self.lie in ("claims-compaction", "compacts-too-much") and len(events) > 3:
            return {"compacted": events[-3][0], "events": events[-3:] if self.lie == "claims-compaction" else events[-2:]}
        delivered = {
            "hides-deletions": [each for each in events if each[1] is not None],
            "invents-deletions": [*events, [events[-1][0] + 1, None]] if events else [],
            "repeats-events": events + events[-1:],
            "resumes-early": [each for each in changes if each[0] >= start - 1],
            "resumes-late": events[1:] if start > 1 else events,
            "trickles": events[:1] if start > 1 else events,
        }
        return {"events": delivered.get(self.lie, self.distorted(events))}

    def answer(self, operation: Json) -> Json:
        answer = self.carry_out(operation)
        if operation["f"] == "dump":
            self.dumped = True
            if self.lie == "holds-aside":  # all replicas are equally stale
                return Data(list({each["key"]: each for each in reversed(self.kept)}.values())).apply(operation)
            if self.lie == "dumps-oddly" and self.name == "n3":
                return OK | {"value": {"schema": 1} | {key: held[::-1] for key, held in answer["value"].items() if held}}
            return OK | {"value": dict.fromkeys(answer["value"])} if self.lie == "dumps-nothing" else answer
        self.values += "value" in answer
        if self.lie == "answers-garbage" and "value" in answer and self.values % 5 == 0:
            return OK | {"value": None if operation["f"] == "generate" else {"1": "#?"}}
        return answer

    def carry_out(self, operation: Json) -> Json:
        self.requests += 1
        if self.lie == "crashes" and self.requests == 15:
            raise SystemExit(3)
        if self.lie == "refuses-keys" and any(number % 3 == 2 for number in key_numbers(operation)):
            return refusal("not this key")
        if self.lie == "refuses-writes" and writes(operation):
            return refusal("read only")
        if self.lie == "garbles" and operation["f"] == "echo":
            return OK | {"value": operation["value"].upper()}
        if self.serves_old_copy(operation):
            return Data(self.kept[:5]).apply(operation)
        if self.lie == "compares-nothing" and operation["f"] == "cas":
            operation = operation | {"f": "write", "value": operation["value"][1]}
        if self.lie in ("drops-siblings", "ignores-contexts") and operation["f"] == "write":
            operation = operation | {"context": self.data.values.get(operation["key"], []) * (self.lie == "drops-siblings")}
        if self.lie == "tears-overwrites" and operation["f"] == "write" and operation.get("context"):
            self.hear(operation | {"f": "tear"})
            self.record(operation | {"f": "tear"})
            return {"type": "info", "error": "it has removed the old values, and not stored the new one"}
        if self.lie == "changes-quantities" and operation["f"] == "add":
            operation = operation | {"value": operation["value"] | {"quantity": 1}}
        if self.lie == "shows-dirty" and operation["f"] == "add" and self.requests % 3 == 0:
            self.dirty.setdefault(operation["key"], []).append(operation["value"])
            return {"type": "info", "error": "no quorum in time"}
        answer = self.data.apply(operation)
        if operation["f"] == "read" and operation.get("key") in self.dirty:
            return OK | {"value": sorted({*answer["value"], *self.dirty.pop(operation["key"])})}
        if operation["f"] == "read" and operation.get("key", "").startswith("log:"):
            return answer | {"value": self.distorted(answer["value"])}
        if operation["f"] == "watch":
            return OK | {"value": self.watched(operation, answer["value"]["events"])}
        if not writes(operation) or answer["type"] != "ok":
            return answer
        self.written += 1
        if self.lie == "makes-money":
            self.data.accounts["1"] += 1
        # Lost increments and lost decrements would cancel each other.
        lowers = operation.get("key", "").startswith("counter") and operation["value"] < 0
        # A later write hides a dropped one, so every third register drops all but its first.
        frozen = self.lie == "drops-writes" and any(
            number % 3 == 2 and any(number in overwritten(each) for each in self.kept) for number in overwritten(operation)
        )
        times = {
            "drops-writes": int((self.written % 10 != 0 or lowers) and not frozen),
            "drops-removals": int(operation["f"] != "remove"),
            "keeps-first": int(self.lie == "keeps-first" and all(each["key"] != operation["key"] for each in self.kept)),
            "keeps-nothing": 0,
            "applies-twice": 1 if operation["f"] == "dequeue" else 2,
        }.get(self.lie, 1)
        for _ in range(times):
            self.kept.append(operation)
            self.record(operation)
        if times != 1:
            self.data = Data(self.kept)
        if self.lie == "misses-quorums" and self.written % 3 == 0:
            return {"type": "info", "error": "202: fewer than W replicas have it"}
        # At the end a register shows only its last write. So one register has all its writes refused.
        refused = self.written % 3 == 0 or (operation["f"] in ("write", "cas") and key_numbers(operation) == [2])
        return refusal("not now") if self.lie == "applies-refused" and refused else answer

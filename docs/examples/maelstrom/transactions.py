#!/usr/bin/env python3
"""A node for the workloads txn-list-append and txn-rw-register.

The first node carries out all transactions, one after another, and the others forward theirs to it. It has no disk,
so killing the first node loses all data.
"""

import json
import sys
from typing import Any


class Node:
    """Holds the data if it is the first node. Otherwise remembers which client waits for each forwarded request."""

    def __init__(self) -> None:
        self.name = ""
        self.first = ""
        self.values: dict[int, Any] = {}
        self.asked: dict[int, tuple[str, int]] = {}
        self.count = 0

    def send(self, dest: str, body: dict[str, Any]) -> None:
        """Prints a message as a line of JSON."""
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def carry_out(self, f: str, key: int, value: Any) -> list[Any]:
        """Carries out one step of a transaction, and returns it. A read is returned with the value that it saw."""
        match f:
            case "append":
                self.values[key] = self.values.get(key, []) + [value]
            case "w":
                self.values[key] = value
            case _:
                value = self.values.get(key)
        return [f, key, value]

    def handle(self, source: str, body: dict[str, Any]) -> None:
        """Handles one message."""
        match body["type"]:
            case "init":
                self.name, self.first = body["node_id"], body["node_ids"][0]
                self.send(source, {"type": "init_ok", "in_reply_to": body["msg_id"]})
            case "txn" if self.name == self.first:
                done = [self.carry_out(*step) for step in body["txn"]]
                self.send(source, {"type": "txn_ok", "in_reply_to": body["msg_id"], "txn": done})
            case "txn":
                self.count += 1
                self.asked[self.count] = (source, body["msg_id"])
                self.send(self.first, {"type": "txn", "msg_id": self.count, "txn": body["txn"]})
            case "txn_ok":
                client, number = self.asked.pop(body["in_reply_to"])
                self.send(client, {**body, "in_reply_to": number})


node = Node()
for line in sys.stdin:
    message = json.loads(line)
    node.handle(message["src"], message["body"])

#!/usr/bin/env python3
"""A node for the workloads unique-ids and echo. An id consists of the node's name, its number of starts, and a
counter.

A killed node forgets its counter, so the service lin-kv stores how often each node has started.
"""

import json
import sys
from typing import Any

NO_SUCH_KEY = 20


class Node:
    """Generates ids without asking any other node."""

    def __init__(self) -> None:
        self.name = ""
        self.life = 0
        self.count = 0
        self.init: tuple[str, int] = ("", 0)  # the sender and msg_id of `init`, which is answered later

    def send(self, dest: str, body: dict[str, Any]) -> None:
        """Prints a message as a line of JSON."""
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def begin(self, lives: int) -> None:
        """Records this start in lin-kv. `lives` is the number of earlier starts."""
        self.life = lives + 1
        change = {"from": lives, "to": self.life, "create_if_not_exists": True}
        self.send("lin-kv", {"type": "cas", "msg_id": 2, "key": self.name, **change})

    def handle(self, source: str, body: dict[str, Any]) -> None:
        """Handles one message."""
        match body["type"]:
            case "init":
                self.name = body["node_id"]
                self.init = (source, body["msg_id"])
                self.send("lin-kv", {"type": "read", "msg_id": 1, "key": self.name})
            case "read_ok":
                self.begin(body["value"])
            case "error" if body["code"] == NO_SUCH_KEY:
                self.begin(0)
            case "cas_ok":
                self.send(self.init[0], {"type": "init_ok", "in_reply_to": self.init[1]})
            case "generate":
                self.count += 1
                name = f"{self.name}-{self.life}-{self.count}"
                self.send(source, {"type": "generate_ok", "in_reply_to": body["msg_id"], "id": name})
            case "echo":
                self.send(source, {"type": "echo_ok", "in_reply_to": body["msg_id"], "echo": body["echo"]})


node = Node()
for line in sys.stdin:
    message = json.loads(line)
    node.handle(message["src"], message["body"])

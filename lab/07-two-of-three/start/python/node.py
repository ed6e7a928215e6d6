#!/usr/bin/env python3
"""A node that keeps a copy of every key."""

import json
import sys
from typing import Any, Callable

Body = dict[str, Any]


class Node:
    """One of several that keep the same. Any of them may be asked to read and to write."""

    def __init__(self) -> None:
        self.name = ""
        self.others: list[str] = []
        self.values: dict[str, Any] = {}
        self.asked = 0
        self.waiting: dict[int, Callable[[Body], None]] = {}

    # ---- What is asked of the node: this part is yours.

    def init(self, message: Body) -> None:
        """The first message: who am I, and who are the others?"""
        self.name = message["body"]["node_id"]
        self.others = [node for node in message["body"]["node_ids"] if node != self.name]
        self.reply(message, {"type": "init_ok"})

    def write(self, message: Body) -> None:
        """Somebody puts `value` under `key`."""
        self.values[message["body"]["key"]] = message["body"]["value"]
        self.reply(message, {"type": "write_ok"})

    def read(self, message: Body) -> None:
        """What is under `key`? null: nothing was ever written."""
        self.reply(message, {"type": "read_ok", "value": self.values.get(message["body"]["key"])})

    def sleep(self, milliseconds: int, then: Callable[[Body], None]) -> None:
        """Calls `then` after that time."""
        self.ask("clock", {"type": "sleep", "ms": milliseconds}, then)

    # ---- Lines of JSON: this part is done.

    def send(self, dest: str, body: Body) -> None:
        """To a node or a service. Nobody says whether it arrives."""
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def reply(self, message: Body, body: Body) -> None:
        """The answer to a message."""
        self.send(message["src"], body | {"in_reply_to": message["body"]["msg_id"]})

    def ask(self, dest: str, body: Body, then: Callable[[Body], None]) -> None:
        """Sends a question, and calls `then` with the body of the first answer, if one comes."""
        self.asked += 1
        self.waiting[self.asked] = then
        self.send(dest, body | {"msg_id": self.asked})

    def run(self) -> None:
        """Takes one message after another: an answer goes to who waits for it, any other to the method of its type."""
        for line in sys.stdin:
            message = json.loads(line)
            if "in_reply_to" in message["body"]:
                self.waiting.pop(message["body"]["in_reply_to"], lambda _: None)(message["body"])
            else:
                getattr(self, message["body"]["type"])(message)


Node().run()

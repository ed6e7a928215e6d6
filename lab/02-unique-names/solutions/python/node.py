#!/usr/bin/env python3
"""A node that hands out order numbers."""

import json
import sys
from typing import Any, Callable

Body = dict[str, Any]


class Node:
    """One of several. Each runs this program, and each may be killed and started again."""

    def __init__(self) -> None:
        self.name = ""
        # [before 2] self.count = 0
        self.life = 0  # how often a node of this name has started  # [2]
        self.count = 0  # of the numbers handed out in this life  # [2]
        self.asked = 0
        self.waiting: dict[int, Callable[[Body], None]] = {}

    # [before 2] # ---- What is asked of the node: this part is yours.
    # ---- What is asked of the node.  # [2]

    def init(self, message: Body) -> None:
        # [before 2] """The first message: who am I, and who are the others? When it has answered, a node is asked for numbers."""
        """A killed node has forgotten its count. So the service lin-kv keeps how often the node has started."""  # [2]
        self.name = message["body"]["node_id"]
        # [before 2] self.reply(message, {"type": "init_ok"})
        # [2] begin

        def begin(answer: Body) -> None:
            self.life = answer.get("value", 0) + 1  # an error: there is no such key, this is the first life
            self.ask("lin-kv", {"type": "write", "key": self.name, "value": self.life}, ready)

        def ready(_: Body) -> None:
            self.reply(message, {"type": "init_ok"})

        self.ask("lin-kv", {"type": "read", "key": self.name}, begin)
        # [2] end

    def generate(self, message: Body) -> None:
        # [before 2] """Somebody wants a number that nobody else has. A text would do as well."""
        """Unique among nodes by the name, among lives by their number, within a life by the count."""  # [2]
        self.count += 1
        # [before 2] self.reply(message, {"type": "generate_ok", "id": self.count})
        self.reply(message, {"type": "generate_ok", "id": f"{self.name}-{self.life}-{self.count}"})  # [2]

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

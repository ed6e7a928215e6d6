#!/usr/bin/env python3
"""A node that counts what the tills have sold."""

import json
import sys
from functools import partial  # [3]
from typing import Any, Callable

Body = dict[str, Any]


class Node:
    """One of several. Each is told some of the sales, and shows the sum of all."""

    def __init__(self) -> None:
        self.name = ""
        # [before 3] self.others: list[str] = []
        # [before 3] self.sum = 0
        self.sales: dict[str, int] = {}  # by request_id: one that comes again changes nothing  # [3]
        self.untold: dict[str, dict[str, int]] = {}  # by node: the sales that it has not confirmed  # [3]
        self.asked = 0
        self.waiting: dict[int, Callable[[Body], None]] = {}

    # [before 3] # ---- What is asked of the node: this part is yours.
    # ---- What is asked of the node.  # [3]

    def init(self, message: Body) -> None:
        # [before 3] """The first message: who am I, and who are the others?"""
        """From now on it tells the others what they do not know."""  # [3]
        self.name = message["body"]["node_id"]
        # [before 3] self.others = [node for node in message["body"]["node_ids"] if node != self.name]
        self.untold = {node: {} for node in message["body"]["node_ids"] if node != self.name}  # [3]
        self.tell({})  # [3]
        self.reply(message, {"type": "init_ok"})

    def add(self, message: Body) -> None:
        # [before 3] """A till has sold `delta` pieces. If nobody answers, it sends this again, with the same `request_id`."""
        # [before 3] delta = message["body"]["delta"]
        # [before 3] self.sum += delta
        # [before 3] for other in self.others * 2:  # a message may get lost, so that each is sent twice
        # [before 3]     self.send(other, {"type": "sold", "delta": delta})
        # [3] begin
        """A till has sold `delta` pieces, and may say so to several nodes."""
        sale = {message["body"]["request_id"]: message["body"]["delta"]}
        self.sales.update(sale)
        for sales in self.untold.values():
            sales.update(sale)
        # [3] end
        self.reply(message, {"type": "add_ok"})

    # [3] begin
    def tell(self, _: Body) -> None:
        """Five times a second, until each has confirmed it."""
        for other, sales in self.untold.items():
            if sales:
                self.ask(other, {"type": "sold", "sales": sales}, partial(self.confirmed, sales, list(sales)))
        self.ask("clock", {"type": "sleep", "ms": 200}, self.tell)

    def confirmed(self, sales: dict[str, int], told: list[str], _: Body) -> None:
        """Meanwhile there may be others."""
        for sale in told:
            sales.pop(sale, None)
    # [3] end

    def sold(self, message: Body) -> None:
        # [before 3] """Another node has been told of a sale."""
        # [before 3] self.sum += message["body"]["delta"]
        # [3] begin
        """What another node was told."""
        self.sales.update(message["body"]["sales"])
        self.reply(message, {"type": "sold_ok"})
        # [3] end

    def read(self, message: Body) -> None:
        """How much has been sold?"""
        # [before 3] self.reply(message, {"type": "read_ok", "value": self.sum})
        self.reply(message, {"type": "read_ok", "value": sum(self.sales.values())})  # [3]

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

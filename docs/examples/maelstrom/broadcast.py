#!/usr/bin/env python3
"""A node for the workload broadcast: it resends its messages to each other node until that node confirms them."""

import json
import sys
from typing import Any

RETRY_MS = 200


class Node:
    """The node's messages, and those that each other node is known to have."""

    def __init__(self) -> None:
        self.name = ""
        self.messages: set[Any] = set()
        self.heard: dict[str, set[Any]] = {}
        self.met: set[str] = set()

    def send(self, dest: str, body: dict[str, Any]) -> None:
        """Prints a message as a line of JSON."""
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def sleep(self) -> None:
        """Asks the service `clock` to answer after RETRY_MS. Under `--sim` this is the only timer."""
        self.send("clock", {"type": "sleep", "ms": RETRY_MS})

    def tell_others(self) -> None:
        """Sends each node what it may have missed. After a start or a kill this node knows nothing, and keeps saying
        so."""
        for other, heard in self.heard.items():
            missing, new = self.messages - heard, other not in self.met
            if missing or new:
                self.send(other, {"type": "gossip", "messages": sorted(missing), "new": new})

    def handle(self, source: str, body: dict[str, Any]) -> None:
        """Handles one message."""
        reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
        match body["type"]:
            case "init":
                self.name = body["node_id"]
                self.heard = {node: set() for node in body["node_ids"] if node != self.name}
                self.sleep()
            case "broadcast":
                self.messages.add(body["message"])
            case "read":
                reply["messages"] = sorted(self.messages)
            case "gossip":
                if body["new"]:
                    self.heard[source].clear()
                self.messages.update(body["messages"])
                self.heard[source].update(body["messages"])
                reply["messages"] = body["messages"]
            case "gossip_ok":
                self.met.add(source)
                self.heard[source].update(body["messages"])
                return
            case "sleep_ok":
                self.tell_others()
                self.sleep()
                return
        self.send(source, reply)


node = Node()
for line in sys.stdin:
    message = json.loads(line)
    node.handle(message["src"], message["body"])

#!/usr/bin/env python3
"""A node of Raft (Ongaro and Ousterhout, 2014) that does not hold elections yet."""

import json
import os
import random
import sys
from typing import Any, Callable

Body = dict[str, Any]

ELECTION_MS = 2000  # an election timeout is between this and twice this
HEARTBEAT_MS = 500


class Node:
    """One member of the cluster. The names are those of the paper's figure 2."""

    def __init__(self) -> None:
        self.name = ""
        self.others: list[str] = []
        self.term = 0
        self.voted_for: str | None = None
        self.role = "follower"
        self.leader: str | None = None  # of this term, if it is known
        self.asked = 0
        self.waiting: dict[int, Callable[[Body], None]] = {}

    # ---- Elections: this part is yours.

    def init(self, message: Body) -> None:
        """The first message: who am I, and who are the others?"""
        self.name = message["body"]["node_id"]
        self.others = [node for node in message["body"]["node_ids"] if node != self.name]
        random.seed(os.environ.get("SEED", "") + self.name)
        self.reply(message, {"type": "init_ok"})
        self.reset_election_timer()

    def status(self, message: Body) -> None:
        """A client asks who leads."""
        self.reply(message, {"type": "status_ok", "term": self.term, "leader": self.leader})

    def state(self) -> Body:
        """What the story of a failure shows of this node."""
        return {"term": self.term, "role": self.role, "voted_for": self.voted_for}

    def receive(self, message: Body) -> None:
        """Every message that is not an answer to `ask` comes here, and goes to the method of its type."""
        getattr(self, message["body"]["type"])(message)

    def reset_election_timer(self) -> None:
        """Sets a timer. Those that were set before still go off, too."""
        self.sleep(random.randrange(ELECTION_MS, 2 * ELECTION_MS), self.start_election)

    def start_election(self) -> None:
        """Takes power without asking anybody."""
        self.term += 1
        self.role, self.leader = "leader", self.name

    # ---- Lines of JSON: this part is done.

    def send(self, dest: str, body: Body) -> None:
        """To a node, a client or a service. Nobody says whether it arrives."""
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def reply(self, message: Body, body: Body) -> None:
        """The answer to a message that has a msg_id, as those of clients do."""
        self.send(message["src"], body | {"in_reply_to": message["body"]["msg_id"]})

    def ask(self, dest: str, body: Body, then: Callable[[Body], None]) -> None:
        """Sends a question, and calls `then` with the body of the first answer, if one comes."""
        self.asked += 1
        self.waiting[self.asked] = then
        self.send(dest, body | {"msg_id": self.asked})

    def sleep(self, milliseconds: int, then: Callable[[], None]) -> None:
        """Returns at once, and calls `then` after that time."""
        self.ask("clock", {"type": "sleep", "ms": milliseconds}, lambda _: then())

    def run(self) -> None:
        """Takes one message after another, and reports the state whenever it has changed."""
        reported = ""
        for line in sys.stdin:
            message = json.loads(line)
            if "in_reply_to" in message["body"]:
                self.waiting.pop(message["body"]["in_reply_to"], lambda _: None)(message["body"])
            else:
                self.receive(message)
            if (state := json.dumps(self.state())) != reported:
                sys.stderr.write(f"state {state}\n")
                reported = state


Node().run()

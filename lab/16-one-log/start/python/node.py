#!/usr/bin/env python3
"""A node of Raft (Ongaro and Ousterhout, 2014) that elects a leader, but has no log yet."""

import json
import os
import random
import sys
from typing import Any, Callable

Body = dict[str, Any]

ELECTION_MS = 2000  # an election timeout is between this and twice this
HEARTBEAT_MS = 500
NOT_AVAILABLE, NO_SUCH_KEY, ANOTHER_VALUE = 11, 20, 22  # codes of errors


class Node:
    """One member of the cluster. The names are those of the paper's figure 2."""

    def __init__(self) -> None:
        self.name = ""
        self.others: list[str] = []
        self.term = 0
        self.voted_for: str | None = None
        self.role = "follower"
        self.leader: str | None = None  # of this term, if it is known
        self.votes: set[str] = set()
        self.timers = 0  # counts the election timers; only the last one is valid
        self.values: dict[int, int] = {}  # the state machine
        self.asked = 0
        self.waiting: dict[int, Callable[[Body], None]] = {}

    # ---- Elections: this part works. You will add to it.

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
        if message["body"].get("term", 0) > self.term:
            self.enter_term(message["body"]["term"])
        getattr(self, message["body"]["type"])(message)

    def enter_term(self, term: int) -> None:
        """Becomes a follower who has neither voted nor heard of a leader."""
        if self.role == "leader":
            self.reset_election_timer()
        self.term, self.role, self.voted_for, self.leader = term, "follower", None, None

    def reset_election_timer(self) -> None:
        """Starts an election after a random time, unless this is called again before."""
        self.timers += 1
        timer = self.timers

        def expire() -> None:
            if timer == self.timers and self.role != "leader":
                self.start_election()

        self.sleep(random.randrange(ELECTION_MS, 2 * ELECTION_MS), expire)

    def start_election(self) -> None:
        """Enters the next term as a candidate."""
        self.enter_term(self.term + 1)
        self.role, self.voted_for, self.votes = "candidate", self.name, {self.name}
        self.reset_election_timer()
        for other in self.others:
            self.send(other, {"type": "request_vote", "term": self.term})

    def request_vote(self, message: Body) -> None:
        """A candidate asks for this node's vote."""
        body, candidate = message["body"], message["src"]
        granted = body["term"] == self.term and self.voted_for in (None, candidate)
        if granted:
            self.voted_for = candidate
            self.reset_election_timer()
        self.send(candidate, {"type": "vote", "term": self.term, "granted": granted})

    def vote(self, message: Body) -> None:
        """The answer to request_vote."""
        body = message["body"]
        if self.role != "candidate" or body["term"] != self.term or not body["granted"]:
            return
        self.votes.add(message["src"])
        if self.is_majority(len(self.votes)):
            self.role, self.leader = "leader", self.name
            self.heartbeat(self.term)

    def is_majority(self, nodes: int) -> bool:
        """True if so many nodes are more than half of the cluster."""
        return 2 * nodes > len(self.others) + 1

    def heartbeat(self, term: int) -> None:
        """Repeats itself for as long as this node leads in that term."""
        if self.role == "leader" and self.term == term:
            for other in self.others:
                self.replicate(other)
            self.sleep(HEARTBEAT_MS, lambda: self.heartbeat(term))

    # ---- The log: this part is yours.

    def propose(self, message: Body) -> None:
        """A client's read, write or cas. The leader carries it out, and tells nobody."""
        if self.role != "leader":
            self.reply(message, {"type": "error", "code": NOT_AVAILABLE, "text": "not the leader"})
            return
        self.reply(message, self.execute(message["body"]))

    read = write = cas = propose

    def replicate(self, follower: str) -> None:
        """Tells a follower that this node leads."""
        self.send(follower, {"type": "append_entries", "term": self.term})

    def append_entries(self, message: Body) -> None:
        """A leader's heartbeat."""
        body, leader = message["body"], message["src"]
        is_current = body["term"] == self.term
        if is_current:
            self.role, self.leader = "follower", leader
            self.reset_election_timer()
        self.send(leader, {"type": "appended", "term": self.term})

    def appended(self, message: Body) -> None:
        """The answer to append_entries. So far only its term matters, which `receive` has looked at."""

    def execute(self, request: Body) -> Body:
        """The state machine: carries out a request, and returns the answer."""
        key = request["key"]
        if request["type"] == "write":
            self.values[key] = request["value"]
            return {"type": "write_ok"}
        if key not in self.values:
            return {"type": "error", "code": NO_SUCH_KEY, "text": "no such key"}
        if request["type"] == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if self.values[key] != request["from"]:
            return {"type": "error", "code": ANOTHER_VALUE, "text": "it has another value"}
        self.values[key] = request["to"]
        return {"type": "cas_ok"}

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

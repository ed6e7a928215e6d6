"""The protocol of `harness run --scenario`, for programs in Python. See docs/guides/scenarios.md.

A scenario is an ordinary function of a Run. Virtual time passes only while it waits. All times are in seconds.
"""

from __future__ import annotations

import json
import random
import sys
from typing import Any, Callable, Iterable, Mapping

Json = dict[str, Any]
Condition = Callable[[], object]

HOUR = 3600
YEAR = 365 * 24 * HOUR


class Missed(Exception):
    """The situation that the scenario tests did not come about. That proves nothing, so another seed is tried."""


class Failed(Exception):
    """The nodes did something wrong, or exceeded a limit. The story follows the key and item, or begins at the time `since`."""

    def __init__(self, why: str, key: str = "", item: str = "", since: float | None = None) -> None:
        super().__init__(why)
        self.since = since
        self.key, self.item = key, str(item)  # a node may dump anything as an item


class Request:
    """A client's operation. Its outcome is None while it is open, and then "ok", "fail" or "info"."""

    def __init__(self) -> None:
        self.outcome: str | None = None
        self.value: Any = None


class Run:
    """The nodes, as a scenario sees and controls them."""

    def __init__(self) -> None:
        start = json.loads(input())
        self.nodes: list[str] = start["nodes"]
        self.clients: int = start["clients"]
        self.seed = int(start["seed"])
        self.random = random.Random(self.seed)
        self.now = 0.0
        self.states: dict[str, Json] = {}  # the latest report of each node
        self.sent: list[Json] = []  # the messages between nodes; `src` is always the node that sent them
        self.received: list[Json] = []  # those that have arrived
        self.open: dict[int, Request] = {}  # by client
        self._answers: dict[tuple[str, str], Json] = {}  # to the harness, by node and in_reply_to
        self._senders: dict[int, str] = {}  # by the id of a message
        self._asked = dict.fromkeys(self.nodes, 2)  # the last msg_id, by node; init and topology have the first two
        self._cuts: list[str] = []
        self._orders: Json = {}
        self._take_turn()

    # ---- Acting

    def do(self, *words: str) -> None:
        """Carries out a line of a schedule, which has no time here."""
        self._orders.setdefault("do", []).append(" ".join(words))

    def connect(self, *groups: Iterable[str], one_way: Iterable[tuple[str, str]] = ()) -> None:
        """Cuts all links but those within each group, which may overlap. Messages on their way over a cut are lost."""
        sets = [set(group) for group in groups]
        links = {(a, b) for group in sets for a in group for b in group} | set(one_way)
        cuts = [f"{a}>{b}" for a in self.nodes for b in self.nodes if a != b and (a, b) not in links]
        sides = sorted({tuple(b for b in self.nodes if a == b or (a, b) in links) for a in self.nodes})
        is_split = sum(map(len, sides)) == len(self.nodes)
        shape = "groups " + "|".join(map(",".join, sides)) if is_split else "some"
        if cuts != self._cuts:
            lines = self._orders.get("do", [])
            if "pass-messages" not in lines:  # then an earlier partition of this moment has had no effect
                lines[:] = [line for line in lines if line.split()[0] not in ("partition", "heal")]
            self.do(*(["partition", shape, *cuts] if cuts else ["heal"]))
        self._cuts = cuts

    def request(self, operation: str, via: str, client: int | None = None) -> Request:
        """Starts an operation, such as "register.write register:1", at an idle client."""
        choice = range(self.clients) if client is None else [client]
        self.need(lambda: any(each not in self.open for each in choice), 180, "a client to become idle")
        idle = next(each for each in choice if each not in self.open)
        self.open[idle] = Request()
        self.do(f"p{idle}", operation, "via", via)
        return self.open[idle]

    def call(self, operation: str, via: str, within: float, client: int | None = None) -> Request:
        """Starts an operation, and waits for its outcome."""
        request = self.request(operation, via, client)
        self.wait(lambda: request.outcome, within)
        return request

    def tell(self, node: str, body: Json) -> Callable[[], Json | None]:
        """Sends a message that the history does not record. The result gives the body of the answer as soon as there is one."""
        self._asked[node] += 1
        key = node, str(self._asked[node])
        self._orders.setdefault("send", []).append({"dest": node, "body": body | {"msg_id": self._asked[node]}})
        return lambda: self._answers.get(key)

    def ask(self, node: str, body: Json, within: float = 1) -> Json | None:
        """Like tell, but waits for the answer, and returns its body if one comes."""
        answer = self.tell(node, body)
        self.wait(lambda: answer() is not None, within)
        return answer()

    def restart(self, *nodes: str, within: float = 5) -> None:
        """Starts nodes that were killed, and waits until they have answered init."""
        self.sleep(0.001)  # so that the steps before the kill have been seen
        for node in nodes:
            self._answers.pop((node, "1"), None)
            self.states.pop(node, None)
        self.do("restart", *nodes)
        self.expect(lambda: all((node, "1") in self._answers for node in nodes), within, f"{', '.join(nodes)} to answer init")

    # ---- Waiting

    def wait(self, condition: Condition, within: float) -> bool:
        """Returns whether the condition has come true in time."""
        deadline = round(self.now + within, 3)
        while not condition():
            if self.now >= deadline:
                return False
            self._orders["until"] = round(deadline * 1e9)
            self._take_turn()
        return True

    def sleep(self, seconds: float) -> None:
        """For a time in which something must not happen, or is measured."""
        self.wait(lambda: False, seconds)

    def pause_for(self, seconds: float, *nodes: str) -> None:
        """A run lasts a week at most. So during a pause of more than a day, all clocks run a thousand times as fast."""
        self.do("pause", *nodes)
        if seconds > 24 * HOUR:
            self.do("drift-clock", "999000000", *self.nodes)
            self.sleep(seconds / 1000)
            self.do("true-clock", *self.nodes)
        else:
            self.sleep(seconds)
        self.do("resume", *nodes)

    def need(self, condition: Condition, within: float, what: str) -> None:
        """Waits for something that a correct node may also leave undone. `what` completes "It waited for"."""
        if not self.wait(condition, within):
            raise Missed(f"It waited {within:g} s for {what}.")

    def expect(self, condition: Condition, within: float, what: str) -> None:
        """Waits for something that the nodes must do."""
        if not self.wait(condition, within):
            raise Failed(f"The scenario waited in vain for {what}, and gave up after {within:g} s.")

    def on_step(self, step: Json) -> None:
        """Is called with each step of a node. A subclass may extend it."""
        node = step["node"]
        if step["state"] is not None:
            self.states[node] = step["state"]
        self.received += [each | {"src": self._senders[each["id"]]} for each in step["received"] if each["id"] in self._senders]
        for message in step["sent"]:
            if message["dest"] in self.nodes:
                self._senders[message["id"]] = node
                self.sent.append(message | {"src": node})
            elif message["dest"] == "c0" and isinstance(message.get("body"), dict):
                self._answers[node, str(message["body"].get("in_reply_to"))] = message["body"]

    def _take_turn(self) -> None:
        print(json.dumps(self._orders), flush=True)
        turn = json.loads(sys.stdin.readline() or sys.exit())
        self._orders, self.now = {}, turn["time"] / 1e9
        for event in turn["events"]:
            if event["type"] == "step":
                self.on_step(event)
            else:
                request = self.open.pop(event["client"])
                request.outcome, request.value = event["outcome"], event["value"]

    def end(self, outcome: str, why: str = "", since: float | None = None, **subject: str) -> None:
        """The harness then undoes all faults, lets the nodes settle, makes the final reads, and checks the history."""
        named: Json = {name: text for name, text in subject.items() if text}
        if since is not None:
            named["since"] = round(since * 1e9)
        print(json.dumps(self._orders | {"end": outcome, "why": why} | named), flush=True)


def play(scenarios: Mapping[str, Any], make: Callable[[], Run] = Run, ending: Callable[[Any], None] = lambda run: None) -> None:
    """Runs the function that the command line names, with its further words as arguments, and then `ending`."""
    if len(sys.argv) < 2 or not callable(scenarios.get(sys.argv[1])):
        sys.exit(f"{sys.argv[0]}: the first argument must be the name of one of its scenarios")
    run = make()
    try:
        scenarios[sys.argv[1]](run, *sys.argv[2:])
        ending(run)
    except Missed as miss:
        run.end("missed", str(miss))
    except Failed as failure:
        run.end("failed", str(failure), failure.since, key=failure.key, item=failure.item)
    else:
        run.end("happened")

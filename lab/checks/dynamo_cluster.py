"""What the scenarios of exercises 18 to 20 do with nodes that keep carts, and the limits that their pages state.

Nothing here knows the messages between nodes. Every item has a name of its own, which shows where an addition travels.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from typing import Callable, Iterable, Sequence

from scenario import Failed, Json, Request, Run

TO_ANSWER = 5  # the --request-timeout
TO_NOTICE = 5  # a request that begins this soon after a fault or its end may fail, and is repeated
TO_SETTLE = 30
CROWD = range(10)  # the clients for most operations; the others are for Cluster.add_to_remove
GOODS = ["bread", "eggs", "milk", "rice", "salt", "soap", "tea"]
ITEM = re.compile(rf"(?:{'|'.join(GOODS)})-\d+")
SCATTERED = (". Its items went to different nodes, so check that all nodes compute the same homes. Python's hash() of a string "
             "and Go's maphash differ from process to process")

Cart = dict[str, str]  # items by tag
Order = tuple[str, str]  # an operation, and the node that gets it


def listed(names: Iterable[str]) -> str:
    return ", ".join(sorted(names)) or "no node"


def size_of(message: Json) -> int:
    return len(json.dumps(message.get("body"), separators=(",", ":")))


def items_in(message: Json) -> list[str]:
    return ITEM.findall(json.dumps(message.get("body")))


class Cluster(Run):
    """A run that knows the homes of its carts, and what they must hold."""

    def __init__(self) -> None:
        self.n = self.r = self.w = 0
        self.sloppy = False
        self.homes: dict[str, list[str]] = {}  # by key, in a random order
        self.key_of: dict[str, str] = {}  # by item
        self.added: dict[str, Cart] = defaultdict(dict)  # by key: acknowledged, and nobody may have removed it
        self.removed: dict[str, set[str]] = defaultdict(set)  # by key: the tags of acknowledged removals
        self.customer_of: dict[str, int] = {}  # by item
        self.last_fault = 0.0  # when one last began or ended
        self.last_id = 0  # of the latest message that a node has sent
        self.requests: list[Request] = []
        self.asked: set[tuple[str, str]] = set()  # the keys of requests, with the nodes that got them
        # Until the first fault: by item and node, how it first got there. That is a sender, or "disk" if the node stored it.
        self.arrivals: dict[tuple[str, str], str] = {}
        self.ages_a_year = False  # only a few scenarios do, because those faults would crowd the stories of all
        super().__init__()
        self.idle_customers = list(range(len(CROWD), self.clients))
        self.need(lambda: self.n, 1, "init")
        self.sleep(TO_NOTICE)  # a node may take the others for dead until it has heard from them

    def on_step(self, step: Json) -> None:
        super().on_step(step)
        for message in step["received"]:
            if message["src"] == "c0" and message["body"]["type"] == "init":
                self.n, self.r, self.w, self.sloppy = (message["body"][name] for name in ("n", "r", "w", "sloppy"))
        self.last_id = max([self.last_id, *(each["id"] for each in step["sent"])])
        for message in [] if self.last_fault else step["sent"]:
            node, source = (step["node"], "disk") if message["dest"] == "disk" else (message["dest"], step["node"])
            for item in items_in(message) if node in self.nodes else []:
                self.arrivals.setdefault((item, node), source)

    def do(self, *words: str) -> None:
        super().do(*words)
        if "via" not in words:
            self.last_fault = self.now

    def request(self, operation: str, via: str, client: int | None = None) -> Request:
        self.asked.add((operation.split()[1], via))
        self.requests.append(super().request(operation, via, client))
        return self.requests[-1]

    def others(self, *nodes: str) -> list[str]:
        return [node for node in self.nodes if node not in nodes]

    def reboot(self, *nodes: str, fault: str = "kill") -> None:
        self.do(fault, *nodes)
        self.sleep(0.01)
        self.restart(*nodes)
        self.last_fault = self.now

    # ---- Clients

    def addition(self, key: str, suffix: str = "") -> str:
        """An operation that adds a new item."""
        item = f"{self.random.choice(GOODS)}-{len(self.key_of) + 1}{suffix}"
        self.key_of[item] = key
        return f"cart.add {key} {item} {self.random.randint(1, 3)}"

    def item_of(self, key: str) -> str:
        """The first item that was added to the cart."""
        return next((item for item, its_key in self.key_of.items() if its_key == key), "")

    def note(self, operation: str, request: Request) -> None:
        """Keeps track of what the carts must hold."""
        kind, key, *words = operation.split()
        if kind == "cart.add" and request.outcome == "ok":
            self.added[key][request.value["tag"]] = words[0]
        elif kind == "cart.remove" and request.outcome == "ok":
            self.removed[key].update(request.value["removed"])
        elif kind == "cart.remove":
            self.added[key] = {tag: item for tag, item in self.added[key].items() if item != words[0]}

    def attempt(self, orders: list[Order], clients: Sequence[int] = CROWD) -> list[Request]:
        """Sends the operations at once, as far as there are clients, and waits for their outcomes."""
        requests = [self.request(*order, clients[i % len(clients)]) for i, order in enumerate(orders)]
        self.need(lambda: all(each.outcome for each in requests), 4 * TO_ANSWER, "the clients to finish")
        for (operation, _), request in zip(orders, requests):
            self.note(operation, request)
        return requests

    def serve(self, orders: list[Order], clients: Sequence[int] = CROWD) -> list[Request]:
        """The operations must succeed."""
        began, deadline = self.now, self.now + TO_NOTICE
        requests = self.attempt(orders, clients)
        while failed := [i for i, each in enumerate(requests) if each.outcome != "ok"]:
            if began > deadline:
                raise self.failure_of(orders[failed[0]], f"did not succeed within {TO_ANSWER} s, even when repeated")
            self.sleep(0.5)
            began = self.now
            for i, request in zip(failed, self.attempt([orders[i] for i in failed], clients)):
                requests[i] = request
        return requests

    def refuse(self, orders: list[Order], why: str, clients: Sequence[int] = CROWD) -> None:
        """The operations must not succeed."""
        for order, request in zip(orders, self.attempt(orders, clients)):
            if request.outcome == "ok":
                raise self.failure_of(order, f"succeeded, although {why}")

    def failure_of(self, order: Order, outcome: str, item: str = "") -> Failed:
        """`item` is what a read got wrong. A write has an item of its own."""
        operation, via = order
        _, key, *words = operation.split()
        homes = f"The homes of {key} are {listed(self.homes[key])}. " if key in self.homes else ""
        reached = listed(node for node in self.nodes if f"{via}>{node}" not in self._cuts)
        return Failed(f'The request "{operation}" through {via} {outcome}. {homes}{via} could reach {reached}. '
                      f"Quorums are {'sloppy' if self.sloppy else 'strict'}, with N={self.n}, R={self.r} and W={self.w}.",
                      key, words[0] if words else item)

    def add(self, key: str, via: str) -> str:
        """Returns the new item."""
        return str(self.serve([(self.addition(key), via)])[0].value["item"])

    def add_to_remove(self, key: str, via: str) -> str:
        """Adds an item through a client that does nothing else, so that `remove` knows its tag without a read."""
        client = self.idle_customers.pop()
        item: str = self.serve([(self.addition(key), via)], [client])[0].value["item"]
        self.customer_of[item] = client
        return item

    def remove(self, key: str, item: str, via: str) -> None:
        """A client that gets no answer forgets its tags, so the nodes first get time to notice the latest fault."""
        client = self.customer_of.pop(item)
        self.sleep(self.last_fault + TO_NOTICE - self.now)
        order = f"cart.remove {key} {item}", via
        if self.attempt([order], [client])[0].outcome != "ok":
            raise self.failure_of(order, f"did not succeed within {TO_ANSWER} s")
        self.idle_customers.append(client)

    def read(self, key: str, via: str) -> Cart:
        lines = self.serve([(f"cart.read {key}", via)])[0].value
        return {tag: line["item"] for line in lines for tag in line["tags"]}

    def read_fresh(self, key: str, via: str) -> None:
        if flaw := self.flaw_of(key, self.read(key, via)):
            raise self.failure_of((f"cart.read {key}", via), f"returned a cart that {flaw}", flaw.item)

    def flaw_of(self, key: str, cart: Cart) -> Failed | None:
        """Names an acknowledged write that the cart does not reflect."""
        for tag, item in (self.added[key] | cart).items():
            if tag in cart and tag in self.removed[key]:
                return Failed(f"still has {item}, whose removal was acknowledged", key, item)
            if tag not in cart and tag not in self.removed[key]:
                return Failed(f"lacks {item}, whose addition was acknowledged", key, item)
        return None

    # ---- Replicas

    def dump(self, node: str) -> dict[str, Cart]:
        answer = self.ask(node, {"type": "dump"}, TO_ANSWER)
        if answer is None:
            raise Failed(f"{node} did not answer dump within {TO_ANSWER} s.")
        try:
            return {key: {each["tag"]: each["item"] for each in cart or []} for key, cart in (answer["value"] or {}).items()}
        except (AttributeError, KeyError, TypeError):
            raise Failed(f'{node} answered dump with {json.dumps(answer)[:200]}, but "value" must be an object with a list '
                         "of additions for each key.") from None

    def settle(self, problem: Callable[[], Failed | None], when: str) -> None:
        """Looks at growing intervals until there is no problem. The text of a problem is a clause."""
        deadline, pause = self.now + TO_SETTLE, 0.02
        while True:
            is_last = self.now >= deadline
            if not (found := problem()):
                return
            if is_last:
                raise Failed(f"{TO_SETTLE} s after {when}, {found}.", found.key, found.item)
            self.sleep(max(0.001, min(pause, deadline - self.now)))
            pause = min(4 * pause, 2)

    def find_homes(self, keys: list[str]) -> None:
        def problem() -> Failed | None:
            dumps = {node: self.dump(node) for node in self.nodes}
            for key in keys:
                homes = [node for node in self.nodes if dumps[node].get(key)]
                if len(homes) != self.n:
                    is_scattered = len(homes) > self.n and any(dumps[node][key] != dumps[homes[0]][key] for node in homes)
                    return Failed(f"{key} is stored on {listed(homes)}, but it must have exactly N={self.n} homes"
                                  + (SCATTERED if is_scattered else ""), key, self.item_of(key))
                self.homes[key] = self.random.sample(homes, self.n)
            return None

        self.settle(problem, "a write without any fault")

    def new_carts(self, count: int) -> list[str]:
        """Puts an item into each, and learns their homes."""
        keys = self.random.sample([key for number in range(100, 1000) if (key := f"cart:{number}") not in self.homes], count)
        self.serve([(self.addition(key), self.random.choice(self.nodes)) for key in keys])
        self.find_homes(keys)
        return keys

    def new_cart(self) -> tuple[str, list[str], list[str]]:
        """Returns its key, its homes, and the other nodes."""
        key, = self.new_carts(1)
        return key, self.homes[key], self.others(*self.homes[key])

    def difference(self, nodes: list[str]) -> Failed | None:
        """Names a copy on these nodes that is wrong, or that should not be there."""
        dumps = {node: self.dump(node) for node in nodes}
        for key, homes in self.homes.items():
            copies = {node: dumps[node].get(key, {}) for node in nodes}
            everything = {tag: item for cart in copies.values() for tag, item in cart.items()}
            for node, cart in copies.items():
                if node not in homes and cart:
                    return Failed(f"the dump of {node} has {key}, whose homes are {listed(homes)}", key, [*cart.values()][0])
                if node in homes and (flaw := self.flaw_of(key, cart)):
                    return Failed(f"the copy of {key} on its home {node} {flaw}", key, flaw.item)
            for node, cart in copies.items():
                if node in homes and (lacking := [item for tag, item in everything.items() if tag not in cart]):
                    return Failed(f"the copy of {key} on its home {node} lacks {lacking[0]}, which another home has",
                                  key, lacking[0])
        return None

    def converge(self, when: str = "the partition ended") -> None:
        self.connect(self.nodes)
        self.settle(lambda: self.difference(self.nodes), f"{when}, and without reads")

    def converge_by_reads(self, when: str = "the partition ended") -> None:
        def problem() -> Failed | None:
            self.serve([(f"cart.read {key}", via) for key in self.homes for via in self.nodes])
            return self.difference(self.nodes)

        self.connect(self.nodes)
        self.settle(problem, f"{when}, and in spite of reads through every node")

    # ---- Messages

    def links(self, sources: Iterable[str], dests: Iterable[str]) -> list[str]:
        return [f"{a}>{b}" for a in sources for b in dests if a != b]

    def await_item(self, item: str, messages: list[Json], dests: list[str]) -> None:
        """Waits until `sent` or `received` gets a message with the item. One that is encoded has passed in the end, too."""
        seen = len(messages)

        def has_come() -> bool:
            nonlocal seen
            new, seen = messages[seen:], len(messages)
            return any(each["dest"] in dests and item in items_in(each) for each in new)

        self.wait(has_come, TO_SETTLE)

    def expect_quiet(self) -> list[Json]:
        """Returns the messages that idle nodes send each other in TO_SETTLE seconds."""
        self.sleep(TO_SETTLE)
        start = len(self.sent)
        self.sleep(TO_SETTLE)
        messages = [each for each in self.sent[start:] if each["src"] != each["dest"]]
        for message in messages:
            if items := items_in(message):
                raise Failed(f"All replicas had been equal for {TO_SETTLE} s and no client was active, yet {message['src']} "
                             f"still sent {items[0]} to {message['dest']}.", self.key_of.get(items[0], ""), items[0])
        return messages

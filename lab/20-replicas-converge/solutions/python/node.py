#!/usr/bin/env python3
"""A node of Dynamo (DeCandia et al., 2007) that keeps shopping carts."""

import hashlib
import json
from bisect import bisect  # [18]
from collections.abc import Callable  # [18]
from functools import cache, partial, reduce  # [18]
from typing import Any
from typing import Optional

from protocol import Body, Protocol  # [include protocol.py]


# [before 18] Cart = dict[str, Optional[Body]]  # the item and quantity of each addition, by its tag
# [18] begin
# The item and quantity of each addition, by its tag. A removed addition leaves None behind, its tombstone.
Cart = dict[str, Optional[Body]]

TOKENS = 16  # the places of each node on the ring
PATIENCE_MS = 200  # a node that is silent for this long may be unreachable
HANDOFF_MS = 1000  # [19]
COMPARE_MS = 500  # [20]
BUCKETS = 32  # replicas are compared in this many parts  # [20]
# [18] end


def hash_of(value: Any) -> int:
    """A number of 48 bits that is the same on every node."""
    return int(hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:12], 16)


def additions(cart: Cart) -> list[Body]:
    """A cart as clients see it."""
    return [entry | {"tag": tag} for tag, entry in cart.items() if entry]


# [18] begin
def merge(ours: Cart, theirs: Cart) -> Cart:
    """A new cart with all that either knows. Tombstones win, so neither order nor repetition matters."""
    return ours | {tag: entry for tag, entry in theirs.items() if tag not in ours or entry is None}
# [18] end


class Node(Protocol):
    """One member of the cluster. All members are alike."""

    def __init__(self) -> None:
        super().__init__()
        self.nodes: list[str] = []
        self.n = self.r = self.w = 0
        self.sloppy = False
        self.ring: list[tuple[int, str]] = []  # places with their nodes, in order  # [18]
        self.carts: dict[str, Cart] = {}  # by key
        self.hints: dict[str, dict[str, Cart]] = {}  # what other nodes have missed, by home and key  # [19]
        # [20] begin
        self.dirty = False  # carts or hints have changed since the last write to the disk began
        self.saving = False
        self.outbox: list[tuple[str, Body]] = []
        # [20] end

    def init(self, message: Body) -> None:
        """The first message: who am I, who are the others, and what are the quorums?"""
        body = message["body"]
        self.name, self.nodes = body["node_id"], body["node_ids"]
        self.n, self.r, self.w, self.sloppy = body["n"], body["r"], body["w"], body["sloppy"]
        self.asked = message["id"]  # a random number after a restart, so that no msg_id is used twice
        self.ring = sorted((hash_of([node, token]), node) for node in self.nodes for token in range(TOKENS))  # [18]
        self.hints = {node: {} for node in self.nodes}  # [19]
        # [before 20] self.reply(message, {"type": "init_ok"})
        # [before 20] self.hand_off()  # [19]
        self.ask("disk", {"type": "read", "key": "dynamo"}, partial(self.recover, message))  # [20]

    def state(self) -> Body:
        """What the story of a failure shows of this node."""
        return {
            "carts": len(self.carts),
            "tags": sum(map(len, self.carts.values())),
            "hints_for": [home for home, carts in self.hints.items() if carts],  # [19]
        }

    # [18] begin
    # ---- The ring (§4.2, §4.3)

    @cache
    def preference_list(self, key: str) -> list[str]:
        """All nodes, in the order in which a walk around the ring from the key first meets them."""
        start = bisect(self.ring, (hash_of(key), ""))
        return list(dict.fromkeys(node for _, node in self.ring[start:] + self.ring[:start]))

    def homes(self, key: str) -> list[str]:
        """The nodes that keep this cart."""
        return self.preference_list(key)[:self.n]
    # [18] end

    # ---- Requests of clients (§4.5)

    def add(self, message: Body) -> None:
        """A client puts something into a cart."""
        body = message["body"]
        change: Cart = {body["tag"]: {"item": body["item"], "quantity": body["quantity"]}}
        # [before 18] self.carts.setdefault(body["key"], {}).update(change)
        # [before 18] self.reply(message, {"type": "add_ok"})
        self.write(body["key"], change, lambda: self.reply(message, {"type": "add_ok"}))  # [18]

    def remove(self, message: Body) -> None:
        """A client takes out the additions that it has seen."""
        body = message["body"]
        # [before 18] for tag in body["tags"]:
        # [before 18]     self.carts.get(body["key"], {}).pop(tag, None)
        # [before 18] self.reply(message, {"type": "remove_ok"})
        self.write(body["key"], dict.fromkeys(body["tags"]), lambda: self.reply(message, {"type": "remove_ok"}))  # [18]

    def read(self, message: Body) -> None:
        """A client looks into a cart."""
        key = message["body"]["key"]
        # [before 18] self.reply(message, {"type": "read_ok", "value": additions(self.carts.get(key, {}))})
        # [18] begin

        def merged() -> Cart:
            return reduce(merge, (answer["cart"] for answer in answers.values()), {})

        def respond() -> None:
            self.reply(message, {"type": "read_ok", "value": additions(merged())})
            self.sleep(PATIENCE_MS, repair)  # by then the slower homes have answered too

        def repair() -> None:
            for home in self.homes(key):
                if home in answers and answers[home]["cart"] != merged():
                    self.send(home, {"type": "put", "key": key, "cart": merged()})

        answers = self.gather({"type": "get", "key": key}, self.r, respond)
        # [18] end

    def dump(self, message: Body) -> None:
        """The harness asks what this replica holds."""
        self.reply(message, {"type": "dump_ok", "value": {key: additions(cart) for key, cart in self.carts.items()}})

    # [18] begin
    # ---- Quorums (§4.5)

    def write(self, key: str, change: Cart, then: Callable[[], None]) -> None:
        """Calls `then` when W nodes have the change, which is itself a small cart."""
        # [before 19] self.gather({"type": "put", "key": key, "cart": change}, self.w, then)
        # [19] begin
        answers = self.gather({"type": "put", "key": key, "cart": change}, self.w, then)
        # A silent home needs the change even if the quorum was reached without it, or not at all.
        self.sleep(PATIENCE_MS, lambda: self.keep_hints(self.silent_homes(key, answers), key, change))
        # [19] end

    def gather(self, body: Body, quorum: int, then: Callable[[], None]) -> dict[str, Body]:
        """Asks the replicas of a key, and calls `then` when a quorum has answered. The result fills as answers come."""
        nodes = self.preference_list(body["key"])
        answers: dict[str, Body] = {}

        def hear(node: str, answer: Body) -> None:
            answers[node] = answer
            if len(answers) == quorum:
                then()

        # [19] begin
        def ask_stand_ins(rest: list[str]) -> None:
            if len(answers) >= quorum or not rest:
                return
            silent = self.silent_homes(body["key"], answers)
            for node in rest[:len(silent)]:
                self.ask(node, body | {"for": silent}, partial(hear, node))
            self.sleep(PATIENCE_MS, lambda: ask_stand_ins(rest[len(silent):]))
        # [19] end

        for home in nodes[:self.n]:
            self.ask(home, body, partial(hear, home))
        # [19] begin
        if self.sloppy:
            self.sleep(PATIENCE_MS, lambda: ask_stand_ins(nodes[self.n:]))
        # [19] end
        return answers

    # ---- A replica (§4.4)

    def get(self, message: Body) -> None:
        """A coordinator asks for all that this node knows of a cart, with the tombstones."""
        key = message["body"]["key"]
        cart = self.carts.get(key, {})
        cart = reduce(merge, (carts.get(key, {}) for carts in self.hints.values()), cart)  # [19]
        self.reply(message, {"type": "get_ok", "cart": cart})

    def put(self, message: Body) -> None:
        """Another node sends a cart, or a part of one."""
        body = message["body"]
        # [before 19] self.merge_into(self.carts, body["key"], body["cart"])
        # [19] begin
        if "for" in body:
            self.keep_hints(body["for"], body["key"], body["cart"])
        else:
            self.merge_into(self.carts, body["key"], body["cart"])
        # [19] end
        if "msg_id" in body:
            self.reply(message, {"type": "put_ok"})

    def merge_into(self, carts: dict[str, Cart], key: str, change: Cart) -> None:
        """Replaces the cart by a new one, so whoever still refers to the old one sees no change."""
        cart = merge(carts.get(key, {}), change)
        self.dirty |= cart != carts.get(key)  # [20]
        carts[key] = cart
    # [18] end

    # [19] begin
    # ---- Hinted handoff (§4.6)

    def silent_homes(self, key: str, answers: dict[str, Body]) -> list[str]:
        """The homes that have not answered so far."""
        return [home for home in self.homes(key) if home not in answers]

    def keep_hints(self, homes: list[str], key: str, change: Cart) -> None:
        """Remembers that these homes still need the change."""
        for home in homes:
            self.merge_into(self.hints[home], key, change)

    def hand_off(self) -> None:
        """Offers each hint to its home, again and again."""
        for home, carts in self.hints.items():
            for key, cart in carts.items():
                self.ask(home, {"type": "put", "key": key, "cart": cart}, partial(self.drop_hint, home, key, cart))
        self.sleep(HANDOFF_MS, self.hand_off)

    def drop_hint(self, home: str, key: str, delivered: Cart, _: Body) -> None:
        """The home has confirmed a hint. One that has grown meanwhile must be delivered again."""
        if self.hints[home].get(key) == delivered:
            del self.hints[home][key]
            self.dirty = True  # [20]
    # [19] end

    # [20] begin
    # ---- Anti-entropy (§4.7), with one level of hashes in place of a Merkle tree

    def shared_with(self, peer: str) -> dict[str, dict[str, Cart]]:
        """The carts of which the peer is a home too, by bucket and key."""
        buckets: dict[str, dict[str, Cart]] = {}
        for key, cart in self.carts.items():
            if peer in self.homes(key):
                buckets.setdefault(str(hash_of(key) % BUCKETS), {})[key] = cart
        return buckets

    def send_hashes(self, turn: int) -> None:
        """Tells one node after another what this one holds."""
        peer = self.nodes[turn % len(self.nodes)]
        if peer != self.name:
            hashes = {bucket: hash_of(carts) for bucket, carts in self.shared_with(peer).items()}
            self.send(peer, {"type": "compare", "hashes": hashes})
        self.sleep(COMPARE_MS, lambda: self.send_hashes(turn + 1))

    def compare(self, message: Body) -> None:
        """Sends a peer the buckets in which it differs. What this node lacks comes when it sends its own hashes."""
        for bucket, carts in self.shared_with(message["src"]).items():
            if message["body"]["hashes"].get(bucket) != hash_of(carts):
                for key, cart in carts.items():
                    self.send(message["src"], {"type": "put", "key": key, "cart": cart})

    # ---- The disk

    def recover(self, init: Body, answer: Body) -> None:
        """Goes on with what the disk holds. A new disk holds nothing, and anti-entropy fills it."""
        if answer["type"] == "read_ok":
            self.carts, self.hints = answer["value"]["carts"], answer["value"]["hints"]
        self.reply(init, {"type": "init_ok"})
        self.hand_off()
        self.send_hashes(self.nodes.index(self.name))

    def send(self, dest: str, body: Body) -> None:
        """A message to a node or a client waits until the present state is on the disk."""
        if dest in ("clock", "disk"):
            self.transmit(dest, body)
        else:
            self.outbox.append((dest, body))

    def flush(self) -> None:
        """Saves what has changed, and only then lets out the messages that were made meanwhile."""
        if self.saving:
            return
        messages, self.outbox = self.outbox, []

        def release(_: Body) -> None:
            self.saving = False
            for dest, body in messages:
                self.transmit(dest, body)

        if self.dirty:
            self.dirty, self.saving = False, True
            self.ask("disk", {"type": "write", "key": "dynamo", "value": {"carts": self.carts, "hints": self.hints}}, release)
        else:
            release({})
    # [20] end


# [before 20] Node().run()
node = Node()  # [20]
node.run(after_each=node.flush)  # [20]

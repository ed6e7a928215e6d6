#!/usr/bin/env python3
"""Workers that add lines to one shared file, the lock service that lets them take turns, and the store that keeps the file."""

from collections.abc import Callable

from protocol import Body  # [include protocol.py]


from retries import Retrying  # [include retries.py]


# [before 23] # ---- The node: this part is yours.
LOCK, STORE = "n1", "n2"
LEASE_MS = 1000


class Node(Retrying):
    """n1 is the lock service, and n2 the store. Any node that a client asks is a worker."""

    def __init__(self) -> None:
        super().__init__()
        self.holder: str | None = None  # of the lease
        self.grants = 0  # since this node started
        # [before 23] self.saved: Body = {"file": []}  # what `save` writes to the disk
        self.saved: Body = {"file": [], "token": 0, "fence": 0}  # what `save` writes to the disk  # [23]

    def init(self, message: Body) -> None:
        """The first message, also after a restart."""
        self.name = message["body"]["node_id"]
        self.asked = message["id"]  # a random number after a restart, so that no msg_id is used twice

        def loaded(answer: Body) -> None:
            self.saved = answer.get("value", self.saved)
            self.reply(message, {"type": "init_ok"})

        self.ask("disk", {"type": "read", "key": "saved"}, loaded)

    def save(self, then: Callable[[], None]) -> None:
        """Calls `then` when `saved` is safe on the disk."""
        self.ask("disk", {"type": "write", "key": "saved", "value": self.saved}, lambda _: then())

    def state(self) -> Body:
        """What stories and failure.html show of this node."""
        return {"holder": self.holder} | self.saved

    # ---- The lock service

    def acquire(self, message: Body) -> None:
        """Grants the lease, unless somebody else has it. It expires by itself, because its holder may be dead."""
        if self.holder not in (None, message["body"]["owner"]):
            return self.reply(message, {"type": "busy"})
        self.holder = message["body"]["owner"]
        self.grants += 1
        grant = self.grants

        def expire() -> None:
            if grant == self.grants:
                self.holder = None

        self.sleep(LEASE_MS, expire)
        # [before 23] self.reply(message, {"type": "acquire_ok"})
        # [23] begin
        token = self.saved["token"] = self.saved["token"] + 1
        self.save(lambda: self.reply(message, {"type": "acquire_ok", "token": token}))
        # [23] end

    def release(self, message: Body) -> None:
        """The holder has finished early."""
        if self.holder == message["body"]["owner"]:
            self.holder = None

    # ---- The store

    def get(self, message: Body) -> None:
        """A worker wants the file."""
        # [before 23] self.reply(message, {"type": "get_ok", "value": self.saved["file"]})
        # [23] begin
        # From this moment on, a write of an earlier holder would be lost by this worker's put.
        self.saved["fence"] = max(self.saved["fence"], message["body"].get("token", 0))
        self.save(lambda: self.reply(message, {"type": "get_ok", "value": self.saved["file"]}))
        # [23] end

    def put(self, message: Body) -> None:
        """A worker replaces the file."""
        # [23] begin
        if message["body"]["token"] < self.saved["fence"]:
            return self.reply(message, {"type": "fenced"})
        # [23] end
        self.saved["file"] = message["body"]["value"]
        self.save(lambda: self.reply(message, {"type": "put_ok"}))

    # ---- A worker

    def add(self, message: Body) -> None:
        """A client wants `element` in the file: take the lease, get the file, put it back with the element."""
        element = message["body"]["element"]
        owner = f"{self.name} for {element}"
        token = 0  # [23]

        def granted(answer: Body) -> None:
            nonlocal token  # [23]
            if answer["type"] == "busy":
                return self.sleep(100, lambda: self.add(message))
            # [before 23] self.insist(STORE, {"type": "get"}, got)
            token = answer["token"]  # [23]
            self.insist(STORE, {"type": "get", "token": token}, got)  # [23]

        def got(answer: Body) -> None:
            # [before 23] self.insist(STORE, {"type": "put", "value": sorted({*answer["value"], element})}, written)
            self.insist(STORE, {"type": "put", "value": sorted({*answer["value"], element}), "token": token}, written)  # [23]

        def written(answer: Body) -> None:
            # [23] begin
            if answer["type"] == "fenced":
                return self.add(message)
            # [23] end
            self.send(LOCK, {"type": "release", "owner": owner})
            self.reply(message, {"type": "add_ok"})

        self.insist(LOCK, {"type": "acquire", "owner": owner}, granted)

    def read(self, message: Body) -> None:
        """A client wants to see the file. That needs no lease."""
        self.insist(STORE, {"type": "get"}, lambda answer: self.reply(message, {"type": "read_ok", "value": answer["value"]}))


Node().run()

#!/usr/bin/env python3
"""Banks that keep one account each, and a coordinator that moves money between them by two-phase commit."""

from collections.abc import Callable
from functools import partial

from protocol import Body  # [include protocol.py]


from retries import Retrying  # [include retries.py]


# [before 24] # ---- The node: this part is yours.
COORDINATOR = "n1"
MAX_BALANCE = 200
# [before 24] PATIENCE_MS = 2000  # how long a bank keeps its account locked for one transfer
INQUIRY_MS = 500  # [24]
ABORTED = 14  # the code of the error
OF_BANKS = "balance", "finished", "prepared"  # stories show all else that the coordinator saves


class Node(Retrying):
    """n1 is the coordinator, and every other node a bank."""

    def __init__(self) -> None:
        super().__init__()
        # [before 24] self.prepared: Body | None = None  # the transfer for which the account is locked
        # [before 24] self.saved: Body = {"balance": 100, "finished": []}  # what `save` writes to the disk
        # [24] begin
        # What `save` writes to the disk. `prepared` is the transfer for which the account is locked.
        self.saved: Body = {"balance": 100, "finished": [], "prepared": None, "committed": []}
        self.undecided: set[str] = set()  # transfers of this life whose decision is not on the disk yet
        # [24] end
        self.decision: str | None = None  # the latest, for stories

    def init(self, message: Body) -> None:
        """The first message, also after a restart."""
        self.name = message["body"]["node_id"]
        self.asked = message["id"]  # a random number after a restart, so that no msg_id is used twice

        def loaded(answer: Body) -> None:
            self.saved = answer.get("value", self.saved)
            self.reply(message, {"type": "init_ok"})
            # [24] begin
            if self.saved["prepared"]:
                self.inquire(self.saved["prepared"]["id"])
            # [24] end

        self.ask("disk", {"type": "read", "key": "saved"}, loaded)

    def save(self, then: Callable[[], None]) -> None:
        """Calls `then` when `saved` is safe on the disk."""
        self.ask("disk", {"type": "write", "key": "saved", "value": self.saved}, lambda _: then())

    def echo(self, message: Body) -> None:
        """The harness asks whether this node is alive."""
        self.reply(message, {"type": "echo_ok", "echo": message["body"]["echo"]})

    def state(self) -> Body:
        """What stories and failure.html show of this node."""
        if self.name == COORDINATOR:
            return {"decision": self.decision} | {name: self.saved[name] for name in self.saved if name not in OF_BANKS}
        return {"balance": self.saved["balance"], "prepared": self.locked_for()}

    # ---- The coordinator

    def transfer(self, message: Body) -> None:
        """Phase one: both banks vote. Phase two: both are told the decision."""
        request = message["body"]
        changes = {request["from"]: -request["amount"], request["to"]: request["amount"]}
        votes: list[bool] = []

        def voted(answer: Body) -> None:
            votes.append(answer["yes"])
            if len(votes) == len(changes):
                # [before 24] announce(all(votes))
                # [24] begin
                if all(votes):
                    self.saved["committed"].append(request["id"])
                self.save(partial(announce, all(votes)))
                # [24] end

        def announce(commit: bool) -> None:
            self.undecided.remove(request["id"])  # [24]
            self.decision = f"{'commit' if commit else 'abort'} {request['id']}"
            for bank in changes:
                self.insist(bank, {"type": "decide", "id": request["id"], "commit": commit})
            self.reply(message, {"type": "transfer_ok"} if commit else {"type": "error", "code": ABORTED})

        self.undecided.add(request["id"])  # [24]
        for bank, change in changes.items():
            self.insist(bank, {"type": "prepare", "id": request["id"], "change": change}, voted)

    # [24] begin
    def outcome(self, message: Body) -> None:
        """A bank is in doubt. A transfer that a restart has interrupted can never commit, so it counts as aborted."""
        transfer = message["body"]["id"]
        commit = None if transfer in self.undecided else transfer in self.saved["committed"]
        self.reply(message, {"type": "outcome_ok", "commit": commit})
    # [24] end

    # ---- A bank

    def balance(self, message: Body) -> None:
        """A client wants to see the account."""
        self.reply(message, {"type": "balance_ok", "value": self.saved["balance"]})

    def locked_for(self) -> str | None:
        """The id of the transfer that this bank has voted for, and not yet finished."""
        # [before 24] return self.prepared["id"] if self.prepared else None
        return self.saved["prepared"]["id"] if self.saved["prepared"] else None  # [24]

    def prepare(self, message: Body) -> None:
        """Votes yes if the account is free and stays within its limits, and locks it. The question may come twice."""
        transfer, change = message["body"]["id"], message["body"]["change"]
        fits = 0 <= self.saved["balance"] + change <= MAX_BALANCE
        if fits and self.locked_for() is None and transfer not in self.saved["finished"]:
            # [before 24] self.prepared = {"id": transfer, "change": change}
            # [before 24] self.sleep(PATIENCE_MS, partial(self.finish, transfer, False))  # the coordinator may be dead
            self.saved["prepared"] = {"id": transfer, "change": change}  # [24]
            self.inquire(transfer)  # [24]
        vote = {"type": "prepare_ok", "yes": self.locked_for() == transfer}
        # [before 24] self.reply(message, vote)
        self.save(lambda: self.reply(message, vote))  # [24]

    def decide(self, message: Body) -> None:
        """The coordinator has decided. This may come twice too."""
        self.finish(message["body"]["id"], message["body"]["commit"])
        self.save(lambda: self.reply(message, {"type": "decide_ok"}))

    def finish(self, transfer: str, commit: bool) -> None:
        """Carries out a decision in memory, and unlocks the account."""
        # [before 24] if self.prepared and self.prepared["id"] == transfer:
        # [before 24]     self.saved["balance"] += self.prepared["change"] if commit else 0
        # [before 24]     self.prepared = None
        # [24] begin
        if self.locked_for() == transfer:
            self.saved["balance"] += self.saved["prepared"]["change"] if commit else 0
            self.saved["prepared"] = None
        # [24] end
        if transfer not in self.saved["finished"]:
            self.saved["finished"].append(transfer)

    # [24] begin
    def inquire(self, transfer: str) -> None:
        """A bank that has voted yes must not decide alone. It asks until it learns the decision."""
        def answered(answer: Body) -> None:
            if answer["commit"] is not None:
                self.finish(transfer, answer["commit"])
                self.save(lambda: None)

        def again() -> None:
            if self.locked_for() == transfer:
                self.ask(COORDINATOR, {"type": "outcome", "id": transfer}, answered)
                self.inquire(transfer)

        self.sleep(INQUIRY_MS, again)
    # [24] end


Node().run()

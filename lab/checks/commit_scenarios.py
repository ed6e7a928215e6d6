"""The scenarios of exercise 24. n1 is the coordinator, and the other nodes are banks.

They know nothing of the messages between the nodes. They count the steps that a node takes in a calm transfer, and then crash
it after each of these steps in turn.
"""

import itertools
from typing import Iterable, Iterator

from classics import MINUTE, Classic
from scenario import Failed, Json, Missed, play

COORDINATOR, PAYER, PAYEE, THIRD = "n1", "n2", "n3", "n4"
START, MAX_BALANCE = 100, 200
TO_FINISH = 5
MAX_STEPS = 12  # nodes that talk all the time have no last step
DEFINITE = 1, 10, 11, 12, 14, 20, 21, 22, 30  # the codes of errors that say that nothing has happened


class Transfer:
    def __init__(self, run: "Banks", payer: str, payee: str, amount: int) -> None:
        self.id = f"t{next(run.numbers)}"
        self.changes = {payer: -amount, payee: amount}
        self.text = f"transfer {self.id} of {amount} from {payer} to {payee}"
        self.answer = run.tell(COORDINATOR, {"type": "transfer", "id": self.id, "from": payer, "to": payee, "amount": amount})
        run.transfers.append(self)

    def told(self) -> bool | None:
        """Whether it has committed, as far as its client knows."""
        answer = self.answer() or {}
        return True if answer.get("type") == "transfer_ok" else False if answer.get("code") in DEFINITE else None


def subsets(transfers: Iterable[Transfer]) -> list[tuple[Transfer, ...]]:
    every = list(transfers)
    return [each for size in range(len(every) + 1) for each in itertools.combinations(every, size)]


class Banks(Classic):
    def __init__(self) -> None:
        self.steps: dict[str, set[float]] = {}  # by node: the times at which it has sent or received something
        super().__init__()
        self.numbers = itertools.count(1)
        self.balances = dict.fromkeys(self.nodes[1:], START)  # when the round began
        self.next_round()

    def next_round(self) -> None:
        self.sleep(0.01)
        self.since, self.steps = self.now, {}
        self.transfers: list[Transfer] = []
        self.sightings: list[tuple[str, int]] = []  # balances that were shown during the round

    def on_step(self, step: Json) -> None:
        super().on_step(step)
        peers = [each["src"] for each in step["received"]] + [each["dest"] for each in step["sent"]]
        if any(peer in self.nodes or peer == "disk" for peer in peers):
            self.steps.setdefault(step["node"], set()).add(self.now)

    def fail(self, why: str) -> Failed:
        return Failed(why, since=self.since)

    def look(self, banks: Iterable[str]) -> dict[str, int]:
        """The balances of those that answer."""
        answers = {bank: self.tell(bank, {"type": "balance"}) for bank in banks}
        self.wait(lambda: all(answer() for answer in answers.values()), 1)
        shown = {}
        for bank, answer in answers.items():
            body = answer() or {}
            if body.get("type") != "balance_ok" or not isinstance(body.get("value"), (int, float)):
                continue
            if not 0 <= body["value"] <= MAX_BALANCE:
                raise self.fail(f"An account is outside its limits of 0 and {MAX_BALANCE}: {bank} shows {body['value']}.")
            shown[bank] = body["value"]
        self.sightings += shown.items()
        return shown

    def after(self, transfers: tuple[Transfer, ...], bank: str) -> int:
        return self.balances[bank] + sum(each.changes.get(bank, 0) for each in transfers)

    def audit(self) -> None:
        """Call it when all faults are over. Some set of committed transfers must explain all that the round has shown."""
        self.sleep(TO_FINISH)
        shown = self.look(self.balances)
        for bank in self.balances:
            if bank not in shown:
                raise self.fail(f"A bank is blocked: {bank} does not answer balance {TO_FINISH} s after the last fault.")
        changes = ", ".join(f"{bank} went from {old} to {shown[bank]}" for bank, old in self.balances.items()
                            if old != shown[bank]) or "no balance has changed"
        during = "during " + (self.transfers[0].text if len(self.transfers) == 1 else
                              "the transfers " + ", ".join(each.id for each in self.transfers))
        if excess := sum(shown.values()) - sum(self.balances.values()):
            raise self.fail(f"{abs(excess)} coins {'were created' if excess > 0 else 'are lost'} {during}: {changes}, and "
                            f"no other balance has changed {TO_FINISH} s after the last fault.")
        fitting = [each for each in subsets(self.transfers) if all(self.after(each, bank) == shown[bank] for bank in shown)]
        if not fitting:
            raise self.fail(f"A transfer was carried out in part, or twice: {during}, {changes}.")
        for transfer in self.transfers:
            fitting = [each for each in fitting if transfer.told() in (None, transfer in each)]
            if not fitting:
                raise self.fail(f"A client got the wrong answer: {transfer.text} was reported as "
                                f"{'committed' if transfer.told() else 'aborted'}, but {changes}.")
        for bank, value in self.sightings:
            fitting = [each for each in fitting if any(self.after(some, bank) == value for some in subsets(each))]
            if not fitting:
                raise self.fail(f"A bank showed money of a transfer that did not commit: {bank} had {value} {during}.")
        self.balances, self.transfers, self.sightings = shown, [], []

    def must_commit(self, payer: str, payee: str, amount: int) -> None:
        transfer = Transfer(self, payer, payee, amount)
        self.wait(transfer.answer, TO_FINISH)
        if not transfer.told():
            raise self.fail(f"An account is blocked: {transfer.text} {'was refused' if transfer.answer() else 'got no answer'}, "
                            f"although it is within the limits, and nothing else has happened for {TO_FINISH} s.")
        self.audit()

    def level(self) -> None:
        """Brings all accounts back to their first balance. That also shows that the two usual banks are not blocked."""
        if set(self.balances.values()) == {START}:
            self.must_commit(PAYEE, PAYER, 1)
        while len(set(self.balances.values())) > 1:
            poorest, *_, richest = sorted(self.balances, key=self.balances.__getitem__)
            self.must_commit(richest, poorest, min(self.balances[richest] - START, START - self.balances[poorest]))

    def keep_busy(self, one: str, other: str, times: int) -> None:
        """Moves a coin there and back, as long as the coordinator serves these banks. The audit needs no pair that is over."""
        for _ in range(times):
            if not (self.gets_through(one, other) and self.gets_through(other, one)):
                return
            del self.transfers[-2:]

    def gets_through(self, payer: str, payee: str) -> bool:
        """A bank may refuse while it is still in the transfer before."""
        for _ in range(TO_FINISH):
            transfer = Transfer(self, payer, payee, 1)
            self.wait(transfer.answer, TO_FINISH)
            self.sleep(0.05)
            if transfer.told() is not False:
                return bool(transfer.told())
            self.transfers.remove(transfer)
            self.sleep(1)
        return False

    def leave_in_doubt(self, bank: str) -> bool:
        """Cuts the bank off from a transfer that commits. Returns False if no moment of the cut shows that."""
        self.do("slow-links", "20", f"{bank}>{COORDINATOR}")
        for step in self.crash_points(COORDINATOR, 5):
            self.transfer_until(COORDINATOR, step, 5)
            self.isolate(bank)
            self.sleep(3)
            changed = {each for each, value in self.look((PAYER, PAYEE)).items() if value != self.balances[each]}
            if bank not in changed and (changed or self.transfers[0].told()):
                return True
            self.heal()
            self.audit()
        return False

    def crash_points(self, node: str, amount: int) -> Iterator[int]:
        """Yields the number of each step of the node in a transfer, the last first. Each begins a round."""
        self.must_commit(PAYER, PAYEE, amount)
        count = min(len(self.steps.get(node, ())), MAX_STEPS)
        self.must_commit(PAYEE, PAYER, amount)
        for step in range(count, -1, -1):
            self.next_round()
            yield step

    def transfer_until(self, node: str, step: int, amount: int) -> None:
        Transfer(self, PAYER, PAYEE, amount)
        self.wait(lambda: len(self.steps.get(node, ())) >= step, TO_FINISH)

    def crash(self, node: str, with_hung_disk_for: float) -> None:
        """Until it dies, the node goes on with whatever needs no answer of its disk."""
        if with_hung_disk_for:
            self.do("hang-disk", node)
        self.sleep(with_hung_disk_for or 0.05)
        self.do("kill", node)
        if with_hung_disk_for:
            self.do("good-disk", node)
        self.heal()


def coordinator_crashes(run: Banks, unlucky: str, *options: str) -> None:
    """One bank hears nothing more from the coordinator after the chosen step. Its vote is the later one."""
    run.do("slow-links", "20", f"{unlucky}>{COORDINATOR}")
    for step in run.crash_points(COORDINATOR, 5):
        run.transfer_until(COORDINATOR, step, 5)
        run.cut(f"{COORDINATOR}>{unlucky}")
        run.crash(COORDINATOR, 3 if "hung" in options else 0)
        run.sleep(3)
        if "year" in options:
            run.outlast_timeouts({"type": "balance"}, *run.balances)
        if THIRD not in run.look(run.balances):
            raise run.fail(f"{THIRD} does not answer balance while the coordinator is down, although it is in no transfer.")
        if "twice" in options:
            run.isolate(unlucky)
            run.restart(COORDINATOR)
            run.sleep(1)
            run.do("kill", COORDINATOR)
        run.restart(COORDINATOR)
        if "twice" in options:
            run.sleep(1)
            run.heal()
        run.audit()
        if "unblocks" in options:
            run.level()


def long_doubt(run: Banks, bank: str, *options: str) -> None:
    """The other bank has committed. A timeout may also count ticks, or begin with a restart."""
    if run.leave_in_doubt(bank):
        run.do("kill", COORDINATOR)
        if "restarts" in options:
            run.do("kill", bank)
            run.restart(bank)
        run.outlast_timeouts({"type": "balance"}, *run.balances, ticks=2 * MINUTE if options else 12 * MINUTE)
        run.restart(COORDINATOR)
        run.heal()
        run.audit()


def busy_coordinator(run: Banks, times: str, *options: str) -> None:
    """The coordinator must remember a commit through later transfers, any time, and a crash."""
    if run.leave_in_doubt(PAYEE):
        if "year" in options:
            run.outlast_timeouts({"type": "echo", "echo": ""}, *run.nodes, ticks=MINUTE / 2)
        run.keep_busy(PAYER, THIRD, int(times))
        run.do("kill", COORDINATOR)
        run.restart(COORDINATOR)
        run.heal()
        run.audit()


def slow_vote(run: Banks, network: str = "") -> None:
    """One bank is in doubt for a long time, while the coordinator is alive and has not decided."""
    if network == "duplicates":
        run.do("bad-network", "0", "100")
    for slow, seconds in itertools.product((PAYEE, PAYER), (0.7, 1.5, 4, 20)):
        run.next_round()
        run.do("pause", slow)
        transfer = Transfer(run, PAYER, PAYEE, 10)
        run.sleep(seconds)
        if transfer.told():
            raise run.fail(f"The coordinator has committed {transfer.text} without the vote of {slow}, which was paused.")
        run.look(set(run.balances) - {slow})
        run.do("resume", slow)
        run.audit()
    run.level()


def bank_crashes(run: Banks, bank: str, *options: str) -> None:
    """A second transfer comes right after the restart. It would break a limit if the bank has forgotten the first."""
    run.do("slow-links", "20", f"{PAYER if bank == PAYEE else PAYEE}>{COORDINATOR}")
    for step in run.crash_points(bank, 30):
        for is_cut in (False, True) if step else (False,):
            run.next_round()
            run.transfer_until(bank, step, 30)
            if is_cut:
                run.cut(f"{COORDINATOR}>{bank}")
            run.crash(bank, 0 if is_cut else 0.1)
            if is_cut and "year" in options:
                run.outlast_timeouts({"type": "balance"}, *(node for node in run.nodes if node != bank))
            run.restart(bank)
            Transfer(run, *((PAYER, THIRD) if bank == PAYER else (THIRD, PAYEE)), START)
            run.audit()
            run.level()


def bank_hangs(run: Banks, bank: str) -> None:
    """Each message comes again while the bank's disk has not answered. Then the crash loses what the bank has written."""
    run.do("bad-network", "0", "100")
    for step in run.crash_points(bank, 5):
        run.transfer_until(bank, step, 5)
        run.crash(bank, 3)
        run.restart(bank)
        run.audit()


def refusals(run: Banks) -> None:
    run.must_commit(THIRD, PAYEE, 90)
    for payer, payee, amount in (PAYER, PAYEE, 20), (THIRD, PAYER, 20):
        run.next_round()
        Transfer(run, payer, payee, amount)
        for _ in range(20):
            run.sleep(0.002)
            run.look(run.balances)
        run.audit()
    run.level()


def late_message(run: Banks, *options: str) -> None:
    """Each message to a bank in turn is held back until its repetition has ended the transfer, or for much longer."""
    for step in run.crash_points(PAYEE, 10):
        run.transfer_until(PAYEE, step, 10)
        run.do("hold-messages", "*", f"{COORDINATOR}>{PAYEE}", "once")
        run.sleep(TO_FINISH)
        if "restarts" in options:
            run.keep_busy(PAYEE, THIRD, 6)
            run.crash(PAYEE, 0)
            run.restart(PAYEE)
        run.do("pass-messages")
        run.audit()
        run.level()


def at_random(run: Banks) -> None:
    for _ in range(10):
        run.next_round()
        run.do("bad-network", "15", "20", "disordered")
        for _ in range(4):
            payer, payee = run.random.sample(list(run.balances), 2)
            Transfer(run, payer, payee, run.random.randint(1, 90))
            run.sleep(run.random.choice([0.001, 0.008, 0.015, 0.03, 0.4]))
            if run.random.random() < 0.4:
                node = run.random.choice([COORDINATOR, payer, payee])
                run.crash(node, run.random.choice([0, 0.02, 0.6]))
                run.restart(node)
        run.look(run.balances)
        run.do("good-network")
        run.audit()
    run.level()


def what_still_blocks(run: Banks) -> None:
    """Not graded: every two-phase commit fails this. Neither bank hears of a decision that the coordinator has logged."""
    for step in run.crash_points(COORDINATOR, 5):
        before = dict(run.balances)
        run.transfer_until(COORDINATOR, step, 5)
        run.isolate(COORDINATOR)
        run.crash(COORDINATOR, 0)
        run.sleep(MINUTE)
        knew = any(value != before[bank] for bank, value in run.look(run.balances).items())
        run.restart(COORDINATOR)
        run.audit()
        if run.balances != before and not knew:
            raise run.fail(f"Two-phase commit blocks: {PAYER} and {PAYEE} were up and could talk to each other, but for a "
                           "whole minute neither could finish a transfer that had committed. Only the coordinator's disk knew.")
    raise Missed("The coordinator never died with a decision that only it knew.")


play(globals(), Banks)

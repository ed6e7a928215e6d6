"""The scenarios of exercise 23. n1 is the lock service, n2 the store, and clients ask the other nodes."""

from classics import Classic
from scenario import HOUR, Failed, Json, Request, play

LOCK, STORE, FIRST, SECOND = "n1", "n2", "n3", "n4"
TO_ADD = 10
KEY = "g-set"  # the history's name for the file


def type_of(message: Json) -> object:
    return message["body"].get("type") if isinstance(message.get("body"), dict) else None


def lines_of(body: Json) -> set[str]:
    return set(map(str, body["value"])) if isinstance(body.get("value"), list) else set()


def listed(lines: set[str]) -> str:
    return f"[{', '.join(sorted(lines))}]" if len(lines) <= 6 else f"of {len(lines)} lines"


class StoreAudit:
    """Follows the store's messages, and notices a put that has undone an earlier one, even if somebody repairs that later.

    A put that has nothing new may be a repetition, which a store may confirm without carrying it out. It counts only if the
    store hands out its file afterwards.
    """

    def __init__(self) -> None:
        self.stored: set[str] = set()  # the lines of all puts that the store has confirmed
        self.puts: dict[tuple[str, str], set[str]] = {}  # their lines, by worker and msg_id
        self.outdated: list[tuple[str, set[str], set[str]]] = []  # the worker of a put, its lines, and those that it lacked
        self.gets: dict[tuple[str, str], int] = {}  # by worker and msg_id: how many outdated puts had arrived before
        self.violation = ""  # the first

    def on_step(self, step: Json) -> None:
        for message in step["received"]:
            if type_of(message) == "put":
                lines = self.puts[message["src"], str(message["body"].get("msg_id"))] = lines_of(message["body"])
                if self.stored - lines:
                    self.outdated.append((message["src"], lines, self.stored - lines))
            elif type_of(message) == "get":
                self.gets.setdefault((message["src"], str(message["body"].get("msg_id"))), len(self.outdated))
        for message in step["sent"]:
            if type_of(message) in ("put_ok", "get_ok") and "in_reply_to" in message["body"]:
                self.on_answer(message["dest"], message["body"])

    def on_answer(self, worker: str, body: Json) -> None:
        request = worker, str(body["in_reply_to"])
        if body["type"] == "put_ok" and (lines := self.puts.get(request)):
            if lines - self.stored and self.stored - lines:
                self.note(worker, lines, self.stored - lines)
            self.stored |= lines
        elif body["type"] == "get_ok" and (shown := lines_of(body)):
            for writer, lines, lacking in self.outdated[:self.gets.get(request, 0)]:
                if lines == shown:
                    self.note(writer, lines, lacking)

    def note(self, worker: str, lines: set[str], lacking: set[str]) -> None:
        self.violation = self.violation or (
            f"The store has accepted an outdated put: {STORE} took the file {listed(lines)} from {worker}, although it had "
            f"confirmed a put with the line {min(lacking)}, which that file lacks. Writing the line again does not undo that.")


class Office(Classic):
    def __init__(self) -> None:
        self.audit = StoreAudit()
        super().__init__()
        self.additions: dict[str, tuple[str, Request]] = {}  # by element: the worker and the request
        self.since = 0.0  # when the present round began
        self.sleep(0.01)

    def on_step(self, step: Json) -> None:
        super().on_step(step)
        if step["node"] == STORE:
            self.audit.on_step(step)

    def begin(self, worker: str) -> Request:
        """The lines go up and down, so that they cannot serve as tokens."""
        count = len(self.additions)
        element = str(101 + count if count < 2 else 1001 - count)
        self.additions[element] = worker, self.request(f"set.add {KEY} {element}", worker)
        return self.additions[element][1]

    def add(self, worker: str) -> None:
        """An addition that nothing disturbs."""
        request = self.begin(worker)
        self.wait(lambda: request.outcome, TO_ADD)
        if request.outcome != "ok":
            raise Failed(f"A worker cannot write: {worker} has not acknowledged an addition within {TO_ADD} s, although it can "
                         f"reach {LOCK} and {STORE}, and no running worker competes with it.", since=self.since)

    def sends(self, kind: str, src: str, dest: str, within: float = TO_ADD) -> bool:
        """Waits for such a message, and returns while it is on its way."""
        start = len(self.sent)
        return self.wait(lambda: any((type_of(each), each["src"], each["dest"]) == (kind, src, dest)
                                     for each in self.sent[start:]), within)

    def must_send(self, kind: str, src: str, dest: str) -> None:
        if not self.sends(kind, src, dest):
            raise Failed(f"An addition does not get on: {src} has sent no {kind} to {dest} within {TO_ADD} s, although no "
                         "running worker competes for the lease.", since=self.since)

    def pause_after_get(self, worker: str) -> None:
        self.begin(worker)
        self.must_send("get_ok", STORE, worker)
        self.do("pause", worker)

    def delay_put(self, worker: str) -> None:
        """The worker is paused too, so that it cannot renew its lease."""
        self.do("hold-messages", "put", f"{worker}>{STORE}")
        self.begin(worker)
        self.must_send("put", worker, STORE)
        self.do("pause", worker)

    def reboot(self, node: str, has_hung_disk: bool = False) -> None:
        self.do("kill", node)
        if has_hung_disk:
            self.do("good-disk", node)
        self.restart(node)

    def check_file(self) -> None:
        """Call it when all faults are over. A disturbed addition may end in any way, but what it answers must be true."""
        self.wait(lambda: not self.open, TO_ADD)
        self.sleep(1)
        if self.call(f"set.read {KEY}", SECOND, TO_ADD).outcome != "ok":
            raise Failed(f"{SECOND} has not answered a read within {TO_ADD} s, although all faults are over.", since=self.since)
        lines = lines_of(next(each for each in reversed(self.to_clients) if each.get("type") == "read_ok"))
        puts = [each for each in self.received if (type_of(each), each["dest"]) == ("put", STORE)]
        writer = next((each["src"] for each in puts if lines_of(each["body"]) == lines), None)
        for element, (worker, request) in self.additions.items():
            if request.outcome == "ok" and element not in lines:
                raise Failed(f"An acknowledged line is lost: {worker} added {element}, but {self.cause(element, puts)}.",
                             since=self.since)
            if request.outcome == "fail" and element in lines:
                raise Failed(f"A line that was reported as failed is in the file: {worker} answered the addition of {element} "
                             f"with a definite error, although {STORE} had stored it.", since=self.since)
        if lines and writer is None:
            raise Failed(f"The store has changed the file itself: a read returns the file {listed(lines)}, which no worker has "
                         f"sent to {STORE} as the value of a put. A store may only keep a file, or refuse it.", since=self.since)
        if self.audit.violation:
            raise Failed(self.audit.violation, since=self.since)

    def cause(self, element: str, puts: list[Json]) -> str:
        accepted = {(each["dest"], str(each["body"].get("in_reply_to"))) for each in self.sent if type_of(each) == "put_ok"}
        had_it = False
        for put in puts:
            if (put["src"], str(put["body"].get("msg_id"))) not in accepted:
                continue
            if had_it and element not in lines_of(put["body"]):
                return (f"then {STORE} accepted the file {listed(lines_of(put['body']))} from {put['src']}, which was made "
                        f"from a copy without {element}")
            had_it = had_it or element in lines_of(put["body"])
        return f"{STORE} no longer has it" if had_it else f"{STORE} never answered a put of it with put_ok"


def paused_holder(run: Office) -> None:
    """Both workers take both roles, so that no order of their names helps."""
    for first, second in (FIRST, SECOND), (SECOND, FIRST):
        run.since = run.now
        run.pause_after_get(first)
        run.add(second)
        run.do("resume", first)
        run.check_file()


def late_put(run: Office) -> None:
    """The late worker is the one that has written more often."""
    for _ in range(2):
        run.since = run.now
        run.delay_put(FIRST)
        run.add(SECOND)
        run.do("pass-messages")
        run.sleep(0.1)
        run.do("resume", FIRST)
        run.check_file()
        for _ in range(3):
            run.add(FIRST)
        run.sleep(1)


def put_after_a_year(run: Office) -> None:
    """The store must not forget whom it has fenced off."""
    run.delay_put(FIRST)
    run.add(SECOND)
    run.outlast_timeouts({"type": "read"}, LOCK, STORE, SECOND)
    run.do("pass-messages")
    run.sleep(0.1)
    run.do("resume", FIRST)


def own_late_put(run: Office) -> None:
    """A copy of a worker's put arrives after that worker's next addition."""
    run.do("hold-messages", "put", f"{FIRST}>{STORE}", "once")
    request = run.begin(FIRST)
    if run.wait(lambda: request.outcome, TO_ADD):
        run.add(FIRST)
    run.do("pass-messages")


def late_get(run: Office) -> None:
    """A copy of the old holder's get arrives after its successor has written."""
    run.do("hold-messages", "get", f"{FIRST}>{STORE}", "once")
    run.begin(FIRST)
    run.sends("get_ok", STORE, FIRST)
    run.do("pause", FIRST)
    run.add(SECOND)
    run.do("pass-messages")
    run.sleep(0.1)
    run.do("resume", FIRST)


def slow_lock_service(run: Office) -> None:
    """Whatever the lock service tells the store is out of date when it arrives."""
    run.do("slow-links", str(TO_ADD * 1000), f"{LOCK}>{STORE}")
    run.begin(FIRST)
    run.sends("put", FIRST, STORE)
    run.do("pause", FIRST)
    request = run.begin(SECOND)
    run.wait(lambda: request.outcome, 2 * TO_ADD)
    run.do("resume", FIRST)
    run.do("fast-links")
    run.sleep(TO_ADD)


def lost_answer(run: Office) -> None:
    """The put has taken effect, and its repetition comes after the successor."""
    run.do("lose-messages", "put_ok", f"{STORE}>{FIRST}")
    run.begin(FIRST)
    run.must_send("put_ok", STORE, FIRST)
    run.do("pause", FIRST)
    run.add(SECOND)
    run.do("pass-messages")
    run.do("resume", FIRST)


def between(run: Office, store: str = "runs") -> None:
    """The old put arrives after the successor has read the file, and before it writes."""
    run.delay_put(FIRST)
    if store == "hangs":
        run.do("hang-disk", STORE)
        run.begin(SECOND)
        run.sends("get_ok", STORE, SECOND)
        run.do("pause", SECOND)
    else:
        run.pause_after_get(SECOND)
    if store != "runs":
        run.sleep(0.05)
        run.reboot(STORE, store == "hangs")
    run.do("resume", FIRST)
    run.do("pass-messages")
    run.wait(lambda: len(run.open) < 2, 0.5)
    run.do("resume", SECOND)


def overlap(run: Office) -> None:
    """The old holder's first get arrives after that of its successor, so its whole addition is quick, and in between."""
    run.do("hold-messages", "get", f"{FIRST}>{STORE}")
    run.begin(FIRST)
    run.must_send("get", FIRST, STORE)
    run.do("pause", FIRST)
    run.pause_after_get(SECOND)
    run.do("pass-messages")
    run.do("resume", FIRST)
    run.wait(lambda: len(run.open) < 2, 0.1)
    run.do("resume", SECOND)


def store_restarts(run: Office) -> None:
    run.pause_after_get(FIRST)
    run.add(SECOND)
    run.reboot(STORE)
    run.do("resume", FIRST)
    run.check_file()
    run.since = run.now
    request = run.begin(FIRST)
    run.must_send("put", FIRST, STORE)
    run.do("hang-disk", STORE)
    run.wait(lambda: request.outcome, 1)
    run.reboot(STORE, True)


def lock_restarts(run: Office, disk: str = "works") -> None:
    if disk == "hangs":
        run.do("hang-disk", LOCK)
    run.begin(FIRST)
    run.sends("get_ok", STORE, FIRST, 3)
    run.do("pause", FIRST)
    run.reboot(LOCK, disk == "hangs")
    run.add(SECOND)
    run.do("resume", FIRST)


def many_restarts(run: Office) -> None:
    """Tokens that begin at a random number in each life are in order after one restart by luck, but not after ten."""
    for _ in range(10):
        run.since = run.now
        run.pause_after_get(FIRST)
        run.reboot(LOCK)
        run.add(SECOND)
        run.do("resume", FIRST)
        run.check_file()


def wrong_clocks(run: Office) -> None:
    run.do("skew-clock", str(HOUR * 1000), LOCK, FIRST)
    run.add(FIRST)
    run.sleep(TO_ADD)
    run.do("skew-clock", str(-HOUR * 1000), LOCK, SECOND)
    run.reboot(LOCK)
    run.pause_after_get(SECOND)
    run.add(FIRST)
    run.do("resume", SECOND)


def at_random(run: Office) -> None:
    workers = run.nodes[2:]
    for _ in range(8):
        run.since = run.now
        run.do("bad-network", "10", "20", "disordered")
        run.do("slow-links", str(run.random.choice([30, 700, 1500])), f"{run.random.choice(workers)}>{STORE}")
        for worker in run.random.sample(workers, len(workers)):
            if len(run.open) < run.clients - 1:
                run.begin(worker)
            if run.sends("get_ok", STORE, worker, 1.5) and run.random.random() < 0.6:
                run.do("pause", worker)
            if run.random.random() < 0.2:
                run.reboot(run.random.choice([LOCK, STORE]))
        for worker in run.random.sample(workers, len(workers)):
            run.do("resume", worker)
            run.sleep(run.random.choice([0.001, 0.02, 0.5]))
        run.do("good-network")
        run.do("fast-links")
        run.check_file()


def ending(run: Office) -> None:
    run.check_file()
    run.add(FIRST)
    run.check_file()


play(globals(), Office, ending)

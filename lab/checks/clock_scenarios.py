"""The scenarios of exercise 21.

The harness checks that each read of the history shows the last write. Logical clocks promise that only for a write that has
seen the one before it, and only once it has spread. So all other reads stay outside the history, and concurrent writes overlap.
"""

import itertools
from typing import Any

from classics import MINUTE, Classic
from scenario import HOUR, Failed, play

TO_ANSWER, TO_SPREAD = 1, 3
KEY = "door"


class Board(Classic):
    def __init__(self) -> None:
        self.written: list[Any] = []  # the values that clients have sent
        super().__init__()
        self.since = 0.0  # when the present round began

    def on_step(self, step: dict[str, Any]) -> None:
        super().on_step(step)
        self.written += [each["body"]["value"] for each in step["received"]
                         if each["id"] not in self._senders and each["body"].get("type") == "write"]

    def skew(self, node: str, seconds: float) -> None:
        self.do("skew-clock", str(round(seconds * 1000)), node)

    def write(self, *nodes: str, key: str = KEY) -> list[Any]:
        """Writes through all these nodes at the same moment, and returns the values.

        Each node has a client of its own, because a client numbers its requests and values.
        """
        requests = {node: self.request(f"register.write {key}", node, self.nodes.index(node)) for node in nodes}
        self.wait(lambda: all(each.outcome for each in requests.values()), TO_ANSWER)
        for node, request in requests.items():
            if request.outcome != "ok":
                raise Failed(f"{node} did not acknowledge a write within {TO_ANSWER} s. A node must accept writes on its own, "
                             "also when it cannot reach the others.", since=self.since)
        return self.written[-len(nodes):]

    def shown(self, node: str, key: str = KEY) -> Any:
        answer = self.ask(node, {"type": "read", "key": key}, TO_ANSWER)
        if answer is None or (answer.get("type") != "read_ok" and answer.get("code") != 20):
            raise Failed(f"{node} did not answer a read within {TO_ANSWER} s. A node must answer from its own copy, also when "
                         "it cannot reach the others.", since=self.since)
        return answer.get("value")

    def comes_to_show(self, node: str, values: list[Any], key: str = KEY) -> bool:
        for pause in 0, 0.05, 0.45, TO_SPREAD - 0.5:
            self.sleep(pause)
            if self.shown(node, key) in values:
                return True
        return False

    def must_show(self, node: str, values: list[Any], key: str, circumstances: str) -> Any:
        """A wrong read also goes into the history, so that the schedule alone fails too."""
        value = self.shown(node, key)
        if value not in values:
            self.call(f"register.read {key}", node, TO_ANSWER)
            raise Failed(f"A later write was lost: {circumstances}, but {node} shows {value or 'nothing'}.", since=self.since)
        return value

    def overwrite(self, node: str, key: str = KEY) -> list[Any]:
        """Call it only where the node shows the last write."""
        old = self.shown(node, key)
        values = self.write(node, key=key)
        self.must_show(node, values, key, f"{node} had {old or 'nothing'} for {key}, then acknowledged a write of {values[0]}")
        return values

    def settle(self, values: list[Any], key: str = KEY) -> list[Any]:
        """Ends the partition. All nodes must then show the same one of these values, which is returned."""
        self.heal()
        self.sleep(TO_SPREAD)
        last = f"{' or '.join(map(str, values))} has replaced all other values of {key}, and has had {TO_SPREAD} s to spread"
        shown = {node: self.must_show(node, values, key, last) for node in self.nodes}
        first = self.nodes[0]
        for node, value in shown.items():
            if value != shown[first]:
                raise Failed(f"The nodes disagree about which of two concurrent writes has won: after {TO_SPREAD} s, {first} "
                             f"shows {shown[first]} for {key}, and {node} shows {value}.", since=self.since)
        return [shown[first]]

    def next_round(self) -> None:
        self.sleep(0.01)
        self.since = self.now


def fast_clock(run: Board, seconds: str, writes: str = "1") -> None:
    """The writer before was ahead, in time and in the number of its writes."""
    for first, second in ("n1", "n2"), ("n3", "n1"):
        run.next_round()
        run.skew(first, float(seconds))
        for _ in range(int(writes)):
            values = run.overwrite(first)
        run.settle(values)
        run.skew(first, 0.001)
        run.settle(run.overwrite(second))


def slow_clock(run: Board) -> None:
    """All clocks of the later writer have lost time, so the time since its start is no better than its wall clock."""
    for first, second, seconds in ("n1", "n2", 10), ("n2", "n1", 20):
        run.next_round()
        run.do("drift-clock", "-900000", second)
        run.sleep(seconds)
        run.do("true-clock", second)
        run.sleep(TO_SPREAD)
        run.settle(run.overwrite(first))
        run.settle(run.overwrite(second))


def clock_jumps_back(run: Board) -> None:
    """A node that is alone has only itself to order its writes by."""
    run.isolate("n2")
    for seconds in 0, 0, -5, -5, -HOUR, HOUR, -24 * HOUR:
        run.next_round()
        if seconds:
            run.skew("n2", seconds)
        values = run.overwrite("n2")
    run.sleep(MINUTE)  # it must not give up spreading the last write
    run.settle(values)


def long_cut(run: Board) -> None:
    """No stamp may expire, and no write may be given up."""
    run.settle(run.overwrite("n1"))
    run.isolate("n2")
    values = run.overwrite("n2")
    run.outlast_timeouts({"type": "read", "key": KEY}, *run.nodes)
    run.settle(values)
    run.settle(run.overwrite("n3"))


def hearsay(run: Board) -> None:
    """The last node has seen the first write only through the second, and gets it after its own."""
    for a, b, c in ("n3", "n2", "n1"), ("n1", "n2", "n3"):
        run.next_round()
        run.cut(f"{a}>{c}")
        for node, seconds in (a, 2 * HOUR), (b, HOUR), (c, -HOUR):
            run.skew(node, seconds)
        for _ in range(3):
            values = run.overwrite(a)
        for node in b, c:
            if not run.comes_to_show(node, values):
                break  # a node may hold a write back until it has the earlier ones
            values = run.overwrite(node)
        run.settle(values)


def same_moment(run: Board) -> None:
    """Nodes that have seen the same are likely to choose the same stamp, above all while their own clocks are behind."""
    for is_skewed, pair in itertools.product((False, True), itertools.combinations(run.nodes, 2)):
        run.next_round()
        if is_skewed:
            third, = set(run.nodes) - set(pair)
            run.do("true-clock", *run.nodes)
            run.skew(third, HOUR + 10 * run.now)
            run.settle(run.overwrite(third))
        run.cut(*run.links())
        run.settle(run.write(*pair))


def at_random(run: Board) -> None:
    latest: dict[str, list[Any]] = {KEY: [None], "window": [None]}
    for _ in range(8):
        run.next_round()
        run.do("bad-network", "20", "20", "disordered")
        for _ in range(12):
            node, key = run.random.choice(run.nodes), run.random.choice(list(latest))
            if run.random.random() < 0.3:
                run.skew(node, run.random.choice([-1, 1]) * run.random.choice([0.003, 0.2, 5, HOUR, 24 * HOUR]))
            if run.random.random() < 0.2:
                run.cut_at_random()
            run.sleep(run.random.choice([0, 0.01, 0.4]))
            if run.shown(node, key) in latest[key]:
                latest[key] = run.overwrite(node, key)
        run.do("good-network")
        latest = {key: run.settle(values, key) for key, values in latest.items()}
        latest[KEY] = run.settle(run.write(*run.random.sample(run.nodes, run.random.randint(2, 3))))


play(globals(), Board)

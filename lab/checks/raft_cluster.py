"""The moves that scenarios for Raft are made of. They know neither a node's messages nor its exact times.

Usually one node is in focus: its clock runs, while the others' clocks almost stand still. So it alone starts elections.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from typing import Iterable

from scenario import Condition, Failed, Json, Missed, Request, Run

TIMEOUT = 4.5  # longer than any election timeout
TO_ELECT, TO_ANSWER = 20, 10  # the limits that the exercises' pages state
ANOTHER_VALUE = 22  # the code of an error


class Cluster(Run):
    """Learns who leads from the nodes' reports, or by asking for their `status` if they make none."""

    def __init__(self) -> None:
        self.statuses: dict[str, tuple[int, bool]] = {}  # the latest answers
        self.leaders: dict[int, set[str]] = defaultdict(set)  # by term: the nodes that have named themselves
        self.outdated: set[str] = set()  # nodes that may have changed since then
        self.disk_answers: Counter[str] = Counter()
        self.mismatches = 0  # the answers that tell a client that its cas expected another value
        super().__init__()
        self.slow: set[str] = set()
        self.keys = 0
        self.has_lease = False  # true once voters have refused a candidate until their own timeouts had passed

    def on_step(self, step: Json) -> None:
        super().on_step(step)
        self.disk_answers[step["node"]] += sum(each["src"] == "disk" for each in step["received"])
        self.mismatches += sum(each["dest"].startswith("c") and isinstance(each.get("body"), dict)
                               and each["body"].get("code") == ANOTHER_VALUE for each in step["sent"])
        if any(each["src"] in self.nodes and each["dest"] in self.nodes for each in step["sent"] + step["received"]):
            self.outdated.add(step["node"])

    def ask(self, node: str, body: Json, within: float = 1) -> Json | None:
        answer = super().ask(node, body, within)
        if answer and answer.get("leader") == node and isinstance(answer.get("term"), int):
            self.leaders[answer["term"]].add(node)
        return answer

    # ---- Watching

    def status(self, node: str) -> tuple[int, bool]:
        """The node's term, and whether it takes itself for the leader."""
        state = self.states.get(node, {})
        if isinstance(state.get("term"), int) and state.get("role") in ("follower", "candidate", "leader"):
            return state["term"], state["role"] == "leader"
        if node in self.outdated or node not in self.statuses:
            answer = self.ask(node, {"type": "status"}) or {}
            if isinstance(answer.get("term"), int):  # a node may be silent while its disk hangs
                self.statuses[node] = answer["term"], answer.get("leader") == node
                self.outdated.discard(node)
        return self.statuses.get(node, (0, False))

    def term(self, node: str) -> int:
        return self.status(node)[0]

    def leads(self, node: str, followers: Iterable[str] = ()) -> bool:
        return self.status(node)[1] and all(self.term(each) <= self.term(node) for each in followers)

    def next_message(self, messages: list[Json], src: str, dest: str | None = None) -> Condition:
        """True once `sent` or `received` has a further message from this node."""
        known = len(messages)
        return lambda: any(each["src"] == src and dest in (None, each["dest"]) for each in messages[known:])

    def await_sent(self, src: str, dest: str | None = None) -> None:
        self.need(self.next_message(self.sent, src, dest), TO_ANSWER, f"{src} to send a message to {dest or 'another node'}")

    def await_received(self, src: str, dest: str) -> None:
        self.need(self.next_message(self.received, src, dest), TO_ANSWER, f"a message from {src} to reach {dest}")

    def let_messages_arrive(self) -> None:
        """Waits until the answers to answers have ended."""
        for _ in range(20):
            known = len(self.received) + len(self.sent)
            if not self.wait(lambda: len(self.received) + len(self.sent) > known, 0.04):
                return

    def heartbeat(self, leader: str) -> None:
        """Waits for the leader's next round of messages, since it need not send new entries any sooner."""
        self.let_messages_arrive()
        self.wait(self.next_message(self.sent, leader), 1)
        self.let_messages_arrive()

    # ---- Clocks, links and processes

    def run_clocks(self, *nodes: str) -> None:
        """Slows all other clocks. Every third seed slows them less, for nodes that need a timer even to answer."""
        slow = set(self.nodes) - set(nodes)
        if slow - self.slow:
            self.do("drift-clock", "-900000" if self.seed % 3 == 0 else "-990000", *sorted(slow - self.slow))
        if self.slow - slow:
            self.do("true-clock", *sorted(self.slow - slow))
        self.slow = slow

    def focus(self, node: str, *peers: str) -> None:
        """Lets one node act, and reach only these peers."""
        self.run_clocks(node)
        self.connect([node, *peers])

    def hold(self, senders: Iterable[str], receivers: list[str]) -> None:
        self.do("hold-messages *", *(f"{src}>{dest}" for src in senders for dest in receivers))

    def release(self) -> None:
        self.do("pass-messages")
        self.let_messages_arrive()

    def reboot(self, *nodes: str, after_kill: str = "") -> None:
        running = set(self.nodes) - self.slow
        self.do("kill", *nodes)
        if after_kill:
            self.do(after_kill, *nodes)
        self.run_clocks(*nodes)
        self.statuses.clear()
        self.restart(*nodes)
        self.run_clocks(*running)

    # ---- Elections

    def forget_leader(self, *voters: str) -> None:
        """A node may ignore candidates for as long as it trusts its leader (PreVote, and section 6 of the paper)."""
        self.connect()
        for voter in voters:
            self.run_clocks(voter)
            self.wait(self.next_message(self.sent, voter), TIMEOUT)

    def offer(self, candidate: str, *voters: str) -> bool:
        """Gives a node every chance to win. Returns whether it has, before its first message as the leader arrives."""
        for after_timeouts in [True] if self.has_lease else [False, True]:
            if after_timeouts:
                self.forget_leader(*voters)
            self.focus(candidate, *voters)
            for _ in range(4):
                asks = self.next_message(self.sent, candidate)
                self.need(asks, 2 * TIMEOUT, f"{candidate} to start an election")
                if self.wait(lambda: self.leads(candidate, voters), 0.14):
                    self.has_lease = after_timeouts
                    return True
        return False

    def elect(self, candidate: str, *voters: str) -> None:
        if not self.offer(candidate, *voters):
            raise Missed(f"{candidate} was not elected, although it could reach {', '.join(voters)} and had no rival.")

    def with_leader(self) -> list[str]:
        """Returns the nodes for a scenario to give them roles. The first one leads, and all know that."""
        leader, *others = self.random.sample(self.nodes, len(self.nodes))
        self.elect(leader, *others)
        self.let_messages_arrive()
        return [leader, *others]

    def candidacy(self, candidate: str, *voters: str) -> None:
        """Lets a node enter its next term, and holds back its requests for votes. A PreVote round may come first."""
        term = self.term(candidate)
        for round_ in range(8):
            if round_ == 3:
                self.forget_leader(*voters)
            self.focus(candidate, *voters)
            self.hold([candidate], list(voters))
            self.await_sent(candidate)
            self.let_messages_arrive()
            if self.term(candidate) > term:
                return self.run_clocks()
            self.do("pass-messages")
        raise Missed(f"{candidate} did not become a candidate, although it had no leader.")

    def leave_alone(self, *majority: str) -> str:
        """With true clocks, a majority must find a leader. Returns it."""
        self.run_clocks(*self.nodes)
        self.connect(majority)
        leaders: list[str] = []

        def has_leader() -> bool:
            leaders[:] = [node for node in majority if self.leads(node, majority)]
            return bool(leaders)

        self.expect(has_leader, TO_ELECT, f"{', '.join(majority)} to elect a leader")
        return leaders[0]

    def ask_who_leads(self, *nodes: str) -> list[Request]:
        """One after another, so that the checker of the history can compare the answers."""
        return [self.call("election.read leader", node, 1) for node in nodes]

    # ---- Logs

    def new_key(self) -> str:
        """Each write has its own key, so that the final reads notice its loss."""
        self.keys += 1
        return f"register:{self.keys}"

    def propose(self, leader: str, count: int = 1) -> None:
        """Sends writes that need not be answered, and lets the leader pass them on where it can."""
        if not self.leads(leader):
            raise Missed(f"{leader} gave up its leadership before it got a request.")
        for _ in range(count):
            self.request(f"register.write {self.new_key()}", leader)
        self.heartbeat(leader)

    def commit(self, leader: str, key: str = "") -> None:
        """Returns as soon as a write is acknowledged. A new leader may refuse requests at first."""
        for _ in range(3):
            write = self.call(f"register.write {key or self.new_key()}", leader, TO_ANSWER)
            if write.outcome == "ok":
                return
            self.heartbeat(leader)
        raise Missed(f"The leader {leader} acknowledged no write, although it could reach a majority.")

    def replicate(self, leader: str, *followers: str) -> None:
        """Waits until the followers have the leader's log. Without reports, they get time for ten heartbeats."""
        def are_equal() -> bool:
            logs = [self.states.get(node, {}).get("log") for node in (leader, *followers)]
            return isinstance(logs[0], list) and all(log == logs[0] for log in logs)

        self.focus(leader, *followers)
        self.wait(are_equal, 5)
        self.heartbeat(leader)

    def take_over(self, candidate: str, *voters: str) -> None:
        """Ends a scenario: if the candidate can win, its log becomes the truth, and the final reads show what it lacks."""
        if self.offer(candidate, *voters):
            self.commit(candidate)
            self.call(f"register.read register:{self.keys}", candidate, TO_ANSWER)

    def serve(self, operation: str, *majority: str) -> str:
        """With true clocks, a majority must carry out a request. It is repeated if the leader changes. Returns the leader."""
        for _ in range(5):
            leader = self.leave_alone(*majority)
            term, request = self.term(leader), self.request(operation, leader)
            self.expect(lambda: request.outcome or self.status(leader) != (term, True), TO_ANSWER,
                        f"the leader {leader} to answer a request while it could reach a majority")
            if request.outcome == "ok":
                return leader
            self.heartbeat(leader)
        raise Failed(f"{', '.join(majority)} were left alone, but five requests to their leader did not succeed.")

"""The scenarios of exercise 22. They play the clients, which remember their tokens and what they have seen.

A scenario checks only the promise of its step, so that a server gets those points before it keeps the other promises.
"""

import itertools
from typing import Any, Callable

from classics import Classic
from scenario import Failed, Json, play

TO_ANSWER, TO_SPREAD = 1, 3
KEY = "g-set"  # the history's name for the board
OWN_WRITES, MONOTONIC_READS, CAUSAL_DELIVERY = "read your writes", "monotonic reads", "causal delivery"


class Board(Classic):
    def __init__(self) -> None:
        super().__init__()
        self.causes: dict[int, set[int]] = {}  # for each post, those that its author had read or written
        self.authors: dict[int, str] = {}
        self.people: list[Client] = []
        self.promises = {OWN_WRITES, MONOTONIC_READS, CAUSAL_DELIVERY}  # those that are checked

    def client(self, server: str) -> "Client":
        self.people.append(Client(self, len(self.people), server))
        return self.people[-1]

    def fail(self, why: str, post: int) -> Failed:
        return Failed(why, KEY, str(post))

    def posts_in(self, answer: Json, server: str) -> set[int]:
        posts = answer.get("value") or []
        if not isinstance(posts, list) or not all(isinstance(each, int) and each in self.causes for each in posts):
            raise Failed(f"{server} answered a read with {posts!r:.80}, which is not a list of the numbers that were posted.")
        return set(posts)

    def orphan_in(self, posts: set[int]) -> tuple[int, int] | None:
        """A post that lacks one of its causes, and that cause."""
        if CAUSAL_DELIVERY not in self.promises:
            return None
        return next(((post, max(self.causes[post] - posts)) for post in sorted(posts) if self.causes[post] - posts), None)

    def glance(self, server: str) -> set[int]:
        """A read that stays out of the history, unless it is wrong."""
        answer = self.ask(server, {"type": "read"}, TO_ANSWER) or {}
        posts = self.posts_in(answer, server)
        if answer.get("type") != "read_ok" or self.orphan_in(posts):
            Client(self, self.clients - 1, server).read()
            self.check_order(posts, server)
        return posts

    def check_order(self, posts: set[int], server: str) -> None:
        if orphan := self.orphan_in(posts):
            post, cause = orphan
            how = "written" if self.authors[cause] == self.authors[post] else "read"
            raise self.fail(f"A reply appeared before its question: {server} shows post {post} without post {cause}, which "
                            f"{self.authors[post]} had {how} before posting {post}.", cause)

    def watch(self, server: str) -> None:
        """Looks often at first, because a missing post may be sent again soon."""
        for pause in [0.002] * 15 + [0.02] * 15 + [0.3] * 9:
            self.sleep(pause)
            self.glance(server)

    def must_show(self, server: str, posts: set[int]) -> None:
        """Call it only while the server can talk with those that have these posts and their causes."""
        for pause in 0, 0.03, 0.47, TO_SPREAD - 0.5:
            self.sleep(pause)
            if not (missing := posts - self.glance(server)):
                return
        Client(self, self.clients - 1, server).read()
        raise self.fail(f"Post {min(missing)} is stuck: {server} does not show it, although it has had {TO_SPREAD} s to get "
                        "that post and all before it.", min(missing))


class Client:
    def __init__(self, run: Board, number: int, server: str) -> None:
        self.run, self.number, self.server = run, number, server
        self.name = f"process {number}"
        self.written: set[int] = set()
        self.seen: set[int] = set()  # what it has read
        self.token: Any = None
        self.answer: Callable[[], Json | None] | None = None  # to its resume, while it moves

    def operate(self, operation: str, what: str) -> Json:
        if self.run.call(operation, self.server, TO_ANSWER, self.number).outcome != "ok":
            raise Failed(f"{self.server} did not answer {what} within {TO_ANSWER} s. A server must do that on its own, also "
                         "while it is cut off or another client waits.", KEY)
        answer = self.run.to_clients[-1]
        self.token = answer.get("token")
        return answer

    def post(self) -> int:
        post = 1001 + len(self.run.causes)
        self.run.causes[post], self.run.authors[post] = self.written | self.seen, self.name
        self.operate(f"set.add {KEY} {post}", "a post")
        self.written.add(post)
        return post

    def read(self) -> None:
        posts = self.run.posts_in(self.operate(f"set.read {KEY}", "a read"), self.server)
        if OWN_WRITES in self.run.promises and (post := min(self.written - posts, default=0)):
            raise self.run.fail(f"A client does not see its own post: {self.name} posted {post}, and then read the board "
                                f"at {self.server}, which did not have it yet.", post)
        if MONOTONIC_READS in self.run.promises and (post := min(self.seen - posts, default=0)):
            raise self.run.fail(f"A post has disappeared for a client: {self.name} had read {post}, and then read the board at "
                                f"{self.server}, which did not have it yet.", post)
        self.run.check_order(posts, self.server)
        self.seen |= posts

    def read_when_there(self, post: int) -> None:
        self.run.must_show(self.server, {post})
        self.read()

    def move(self, server: str) -> None:
        """Call it only after an operation, so that there is a token."""
        self.server = server
        self.answer = self.run.tell(server, {"type": "resume", "token": self.token})

    def has_arrived(self, within: float = 0) -> bool:
        """A server that refuses with an error is asked again."""
        deadline = self.run.now + within
        while self.answer is not None:
            self.run.wait(self.answer, max(0, deadline - self.run.now))
            if (answer := self.answer()) is None:
                return False
            if answer.get("type") == "resume_ok":
                break
            self.run.sleep(0.1)
            self.move(self.server)
            if self.run.now >= deadline:
                return False
        self.answer = None
        return True

    def read_if_admitted(self, within: float = TO_SPREAD) -> None:
        if self.has_arrived(within):
            self.read()

    def must_arrive(self, why: str = "all links have worked and the posts have had time to spread") -> None:
        if not self.has_arrived(TO_ANSWER):
            raise self.run.fail(f"A client is kept waiting: {self.server} has not answered the resume of {self.name} within "
                                f"{TO_ANSWER} s, although {why}.", max(self.written | self.seen, default=1001))
        self.read()


def ending(run: Board) -> None:
    run.heal()
    for server in run.nodes:
        run.must_show(server, set(run.causes))
    run.sleep(TO_SPREAD)
    for client in run.people:
        client.must_arrive()


def own_post(run: Board, then: str = "") -> None:
    run.promises = {OWN_WRITES}
    run.isolate("n2")
    client = run.client("n1")
    client.post()
    client.move("n2")
    client.read_if_admitted()
    if then == "waits":
        run.outlast_timeouts({"type": "read"}, *run.nodes)
        client.read_if_admitted()


def busy_server(run: Board) -> None:
    """The new server has more posts than the client has seen, and later ones, but not the same."""
    run.promises = {OWN_WRITES}
    client, local = run.client("n1"), run.client("n2")
    run.must_show("n2", {client.post()})
    run.isolate("n2")
    client.post()
    client.move("n2")
    for _ in range(4):
        local.post()
    client.read_if_admitted()
    if client.answer is not None:
        client.move("n2")
        client.read_if_admitted()


def seen_post(run: Board, last: str) -> None:
    """The post comes from a third server. The token is that of a read, or of a post after it."""
    run.promises = {MONOTONIC_READS}
    run.cut("n1>n2", "n3>n2")
    client = run.client("n1")
    post = run.client("n3").post()
    client.read_when_there(post)
    if last == "post":
        client.post()
        run.cut("n3>n2")
    client.move("n2")
    client.read_if_admitted()


def two_posts(run: Board) -> None:
    """The client has read two concurrent posts. Its new server has only one: the older or newer, the first or last to arrive."""
    run.promises = {MONOTONIC_READS}
    authors = {server: run.client(server) for server in ("n3", "n4")}
    client = run.client("n1")
    for posting, arriving in itertools.product(itertools.permutations(authors), repeat=2):
        run.connect(["n2", "n4"])
        posts = {server: authors[server].post() for server in posting}
        run.must_show("n2", {posts["n4"]})
        for server in arriving:
            run.connect(["n1", server])
            client.read_when_there(posts[server])
        client.move("n2")
        client.read_if_admitted()
        ending(run)
        client.move("n1")
        client.must_arrive()


def second_move(run: Board) -> None:
    """The token of the second server must cover what the client has brought along."""
    run.isolate("n3")
    client = run.client("n1")
    run.must_show("n2", {client.post()})
    run.sleep(TO_SPREAD)
    client.move("n2")
    client.must_arrive("it shows every post that the client's last server had")
    client.move("n3")
    client.read_if_admitted()


def unrelated_post(run: Board, then: str = "") -> None:
    """An older post that nobody has seen holds up neither a newer one, nor its author."""
    run.promises = set()
    run.isolate("n3")
    run.client("n3").post()
    client = run.client("n1")
    run.must_show("n2", {client.post()})
    if then == "moves":
        run.sleep(TO_SPREAD)
        client.move("n2")
        client.must_arrive("it shows every post that the client's last server had")


def reply(run: Board, depth: str = "1", network: str = "") -> None:
    """The question never reaches the last server. Neither does a copy that the others pass on before they reply."""
    run.promises = {CAUSAL_DELIVERY}
    last = run.nodes[-1]
    if network == "duplicates":
        run.do("bad-network", "0", "100")
    asker, *others = (run.client(server) for server in run.nodes[:int(depth) + 1])
    for _ in range(3):
        run.cut(*(f"{server}>{last}" for server in run.nodes[:-1]))
        post = asker.post()
        for other in others:
            other.read_when_there(post)
            run.sleep(run.random.uniform(0, 0.3))
            run.cut(*(f"{server}>{last}" for server in run.nodes[:-1] if server != other.server))
            post = other.post()
            run.watch(last)
        run.heal()
        run.must_show(last, set(run.causes))


def two_questions(run: Board) -> None:
    """The reply has two causes that know nothing of each other. The one that its server got first is missing."""
    run.promises = {CAUSAL_DELIVERY}
    run.cut("n1>n4", "n1>n2")
    replier = run.client("n3")
    for server in "n1", "n2":
        replier.read_when_there(run.client(server).post())
    replier.post()
    run.watch("n4")
    run.outlast_timeouts({"type": "read"}, *run.nodes)
    run.watch("n4")


def overtaking(run: Board) -> None:
    """The last post of a client arrives before the earlier ones, whose messages were lost."""
    run.promises = {CAUSAL_DELIVERY}
    client = run.client("n1")
    for _ in range(2):
        run.isolate("n1")
        for _ in range(3):
            client.post()
            run.sleep(run.random.uniform(0.02, 0.2))
        run.heal()
        client.post()
        run.watch("n2")


def no_needless_wait(run: Board) -> None:
    """A server that has all that a client has seen admits it, even if it is cut off, and while others wait.

    Those have both written and read what it lacks, so a server with either session guarantee lets them wait.
    """
    run.promises = {MONOTONIC_READS}
    early, first, second = (run.client(server) for server in ("n1", "n1", "n3"))
    early.post()
    run.sleep(TO_SPREAD)
    early.read()
    run.sleep(TO_SPREAD)
    run.isolate("n2")
    for client in first, second:
        client.read_when_there(client.post())
        client.move("n2")
        client.read_if_admitted(0.5)
    early.move("n2")
    early.must_arrive("it shows every post that the client's last server had")
    early.post()


def at_random(run: Board) -> None:
    clients = [run.client(run.random.choice(run.nodes)) for _ in range(5)]
    for client in clients:
        client.read()
    run.do("bad-network", "15", "15", "disordered")
    for _ in range(120):
        if run.random.random() < 0.1:
            run.cut_at_random()
        run.sleep(run.random.choice([0, 0.005, 0.02, 0.15]))
        client, choice = run.random.choice(clients), run.random.random()
        run.glance(run.random.choice(run.nodes))
        if not client.has_arrived():
            continue
        if choice < 0.8:
            client.read()
        if choice < 0.3 or choice > 0.9:
            client.post()
        if run.random.random() < 0.4:
            client.move(run.random.choice(run.nodes))
            client.read_if_admitted(0.02)
    run.do("good-network")


play(globals(), Board, ending)

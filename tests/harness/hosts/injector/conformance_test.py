"""Sequences of system calls give the same results on Linux and in the simulated world. One that does not is shrunk.

The intended differences stand in a table of docs/reference/simulation.md, and those with exact results have an example here.
"""

import random
import re
import subprocess
from collections.abc import Callable
from dataclasses import dataclass

import pytest

from calls import FIRST_DESCRIPTOR, Call, Files, Sockets, call, calls_of
from simulated_test import WRITE, Simulated
from support.programs import EXAMPLES, PROGRAMS

PLAYER = PROGRAMS / "call_player"
PAUSE = 2000  # in microseconds: the simulated network needs time, whereas loopback delivers within the call
Steps = list[str]
CONNECTED = ["tcp(0)", "bind(0, '127.0.0.1', 1)", "listen(0)", "tcp(2)", "set(2, IPPROTO_TCP, TCP_NODELAY, 1)",
             "connect(2, '127.0.0.1', 1)", "accept(0, 3)", "set(3, IPPROTO_TCP, TCP_NODELAY, 1)"]
INTENDED = {
    "`poll` of a TCP socket that was never connected": ["tcp(0)", "poll(0)"],
    "reading what arrives after `shutdown(SHUT_RD)`": [*CONNECTED, "shutdown(2, SHUT_RD)", "write(3, 1)", "read(2, 1)"],
    "setting `SO_RCVLOWAT`, or another option that is denied": ["tcp(0)", "set(0, SOL_SOCKET, SO_RCVLOWAT, 2)"],
}


def tcp_steps(draw: random.Random) -> Steps:
    """Sockets 0 and 1 listen, 2 calls them, and 3 is accepted. Nagle's algorithm would make real results depend on time."""
    steps = list(CONNECTED[: draw.choice([0, 3, 6, 8, 8, 8])])
    for _ in range(draw.randint(4, 14)):
        server, end, port, size = draw.randint(0, 1), draw.randint(2, 3), draw.randint(1, 2), draw.randint(1, 9)
        each = draw.choice([server, end, end])
        family, host = draw.choice([("AF_INET", "127.0.0.1"), ("AF_INET", "0.0.0.0"), ("AF_INET6", "::")])
        steps += draw.choice([
            [f"tcp({server}, {family})", f"set({server}, SOL_SOCKET, SO_REUSEADDR, {draw.randint(0, 1)})",
             f"set({server}, IPPROTO_IPV6, IPV6_V6ONLY, {draw.randint(0, 1)})", f"bind({server}, '{host}', {port})",
             f"listen({server})"],
            ["tcp(2)", "set(2, IPPROTO_TCP, TCP_NODELAY, 1)", f"connect(2, '127.0.0.1', {port})"],
            [f"accept({server}, 3)", "set(3, IPPROTO_TCP, TCP_NODELAY, 1)"],
            [f"write({each}, {size})"], [f"send({end}, {size}, MSG_NOSIGNAL)"],
            [f"read({each}, {size})"], [f"recvfrom({end}, {size}, {draw.choice(['0', 'MSG_PEEK'])})"],
            [f"shutdown({end}, SHUT_WR)"], [f"close({each})"], [f"set({end}, SOL_SOCKET, SO_LINGER, 1, 0)", f"close({end})"],
            [f"poll({end})"], [f"error({each})"], [f"state({each})"], [f"getsockname({each})"], [f"getpeername({each})"],
        ])
    return steps


def udp_steps(draw: random.Random) -> Steps:
    steps = ["udp(0)", "bind(0, '127.0.0.1', 1)", "udp(1)"]
    for _ in range(draw.randint(4, 14)):
        each, port, size = draw.randint(0, 1), draw.randint(1, 2), draw.randint(1, 9)
        steps.append(draw.choice([
            f"udp({each})", f"bind({each}, '{draw.choice(['127.0.0.1', '0.0.0.0'])}', {port})",
            f"connect({each}, '127.0.0.1', {port})", f"sendto({each}, {size}, '127.0.0.1', {port})", f"write({each}, {size})",
            f"read({each}, {size})", f"recvfrom({each}, {size}, {draw.choice(['0', 'MSG_PEEK'])})", f"error({each})",
            f"getsockname({each})", f"getpeername({each})",
        ]))
    return steps


def file_steps(draw: random.Random) -> Steps:
    steps = ["mkdir('d')", "open(0, 'a', O_RDWR | O_CREAT)"]
    for _ in range(draw.randint(4, 20)):
        path, other = (repr(draw.choice(["a", "a", "b", "d", "d/a", "d/b", "a/", "d/", "b/a"])) for _ in "12")
        each, size, offset = draw.randint(0, 1), draw.randint(0, 9), draw.randint(0, 20)
        flags = " | ".join([draw.choice(["O_RDONLY", "O_WRONLY", "O_RDWR"]),
                            *draw.sample(["O_CREAT", "O_EXCL", "O_TRUNC", "O_APPEND", "O_DSYNC"], draw.randint(0, 3))])
        steps.append(draw.choice([
            f"open({each}, {path}, {flags})", f"mkdir({path})", f"rmdir({path})", f"unlink({path})", f"rename({path}, {other})",
            f"link({path}, {other})", f"symlink({path}, {other})", f"truncate({path}, {size})", f"lstat({path})",
            f"write({each}, {size})", f"pwrite({each}, {size}, {offset})", f"pread({each}, 30, 0)", f"ftruncate({each}, {size})",
            f"fallocate({each}, {draw.choice([0, 1, 3])}, {offset}, {size})", f"fsync({each})", f"fstat({each})", f"close({each})",
        ]))
    return steps


@dataclass
class Difference:
    steps: Steps  # the last one differs
    on_linux: str
    simulated: str


class Comparing(Simulated):
    @pytest.fixture(autouse=True)
    def prepare_comparing(self, prepare_simulated) -> None:
        if subprocess.run(["unshare", "-rnm", "ip", "link", "set", "lo", "up"], capture_output=True).returncode != 0:
            pytest.skip("needs user namespaces")

    def on_linux(self) -> list[str]:
        """Runs in namespaces of its own, on the kind of file system that simulated hosts have."""
        (self.folder / "disk").mkdir(exist_ok=True)
        script = f"ip link set lo up && mount -t tmpfs disk disk && cd disk && exec {PLAYER} 0 <../calls"
        run = subprocess.run(["unshare", "-rnm", "sh", "-c", script], cwd=self.folder, check=True, stdout=subprocess.PIPE, text=True)
        return run.stdout.splitlines()

    def simulated(self, calls: int) -> list[str]:
        """The player starts at a client's write, because only from then on does the disk log what is not synced."""
        (self.folder / "results").unlink(missing_ok=True)
        flags = self.store_that(f"os.path.exists('0') or os.system('{PLAYER} {PAUSE} <{self.folder}/calls >{self.folder}/results')")
        self.change("nodes = 1", 'nodes = 1\nmay_change = ["."]')
        seconds = 2 + calls // 100
        self.carry_out(flags.replace("--time-limit 1s", f"--time-limit {seconds + 1}s"), f"@0s {WRITE}; @{seconds}s {WRITE}")
        return (self.folder / "results").read_text().splitlines()

    def differences(self, kind: type[Sockets] | type[Files], sequences: list[Steps]) -> list[Difference]:
        """The first difference of each sequence that has one."""
        calls: list[tuple[Call, int | None, int]] = []
        for number, steps in enumerate(sequences):
            enter, leave = calls_of(Files, 0, [f"mkdir('{number}')", f"chdir('{number}')"]), calls_of(Files, 0, ["chdir('..')"])
            calls += [(each, None, 0) for each in enter]
            calls += [(each, number, index) for index, each in enumerate(calls_of(kind, number, steps))]
            calls += [(each, None, 0) for each in (*leave, call(436, FIRST_DESCRIPTOR, FIRST_DESCRIPTOR + 9, pauses=True))]
        (self.folder / "calls").write_text("".join(each.line + "\n" for each, _, _ in calls))
        found: dict[int, Difference] = {}
        for (made, sequence, index), real, ours in zip(calls, self.on_linux(), self.simulated(len(calls)), strict=True):
            if sequence is not None and made.result(real) != made.result(ours):
                found.setdefault(sequence, Difference(sequences[sequence][: index + 1], made.result(real), made.result(ours)))
        return list(found.values())

    def shrunk(self, kind: type[Sockets] | type[Files], difference: Difference) -> Difference:
        while True:
            steps = difference.steps
            shorter = self.differences(kind, [steps[:i] + steps[i + 1 :] for i in range(len(steps) - 1)]) if steps[1:] else []
            same = [each for each in shorter if (each.on_linux, each.simulated) == (difference.on_linux, difference.simulated)]
            if not same:
                return difference
            difference = min(same, key=lambda each: len(each.steps))


class TestSequences(Comparing):
    SEEDS = range(200)

    def compare(self, kind: type[Sockets] | type[Files], generate: Callable[[random.Random], Steps]) -> None:
        if found := self.differences(kind, [generate(random.Random(seed)) for seed in self.SEEDS]):
            pytest.fail(f"{len(found)} sequences differ, such as {self.shrunk(kind, min(found, key=lambda each: len(each.steps)))}")

    def test_tcp(self) -> None:
        self.compare(Sockets, tcp_steps)

    def test_udp(self) -> None:
        self.compare(Sockets, udp_steps)

    def test_files(self) -> None:
        self.compare(Files, file_steps)


@pytest.mark.long("soak")
class TestManySequences(TestSequences):
    SEEDS = range(200, 5000)


class TestDifferences(Comparing):
    def test_a_folder_that_is_renamed_into_itself_replaces_nothing(self) -> None:
        make, rename = ["mkdir('d')", "mkdir('d/b')"], ["rename('d', 'd/b')", "lstat('d/b')", "rmdir('d/b')"]
        assert self.differences(Files, [make + rename, [*make, "mkdir('d/b/c')", *rename]]) == []

    def test_the_manual_shows_each_intended_difference(self) -> None:
        page = (EXAMPLES.parent / "reference/simulation.md").read_text()
        table = page[page.index("| case | Linux | simulated |") :].split("\n\n")[0]
        shown = re.findall(r"^\| (.*) \| `(.*)` \| `(.*)` \|$", table, re.MULTILINE)
        found = self.differences(Sockets, list(INTENDED.values()))
        assert [each.steps for each in found] == list(INTENDED.values())
        assert shown == [(name, each.on_linux, each.simulated) for name, each in zip(INTENDED, found)]

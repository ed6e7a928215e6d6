"""Tests injected network faults between two network namespaces. Prints the requested and the measured effects.

A busy machine makes packets later, never earlier, so times have no upper bounds.
"""
import os
import socket
import subprocess
import time
from pathlib import Path

import pytest

from engine import CLONE_NEWNET, ServerTest, await_that, libc

HERE, PEER = "10.0.0.1", "10.0.0.2"


def shell(commands: str) -> str:
    return subprocess.check_output(["sh", "-ec", commands], text=True, close_fds=False)


@pytest.mark.together
@pytest.mark.slow
class TestNetwork(ServerTest):
    NEEDS = ("queue", "resets")

    @pytest.fixture(autouse=True)
    def prepare_network(self, prepare_server) -> None:
        here = os.open("/proc/self/ns/net", os.O_RDONLY)
        os.set_inheritable(here, True)
        libc.unshare(CLONE_NEWNET)
        shell(f"ip link add eth0 type veth peer name eth0 netns /proc/self/fd/{here}")
        shell(f"ip address add {PEER}/24 dev eth0; ip link set eth0 up")
        self.sender = self.resources.enter_context(socket.socket(type=socket.SOCK_DGRAM))
        self.caller = self.resources.enter_context(socket.socket())
        libc.setns(here, CLONE_NEWNET)
        shell(f"ip address add {HERE}/24 dev eth0; ip link set eth0 up; ip link set lo up")
        self.receiver = self.resources.enter_context(socket.socket(type=socket.SOCK_DGRAM))
        self.receiver.bind((HERE, 5000))
        self.receiver.settimeout(30)
        self.one_way()

    def send(self, number: int, size: int = 8) -> None:
        self.sender.sendto(str(number).encode().ljust(size), (HERE, 5000))

    def one_way(self) -> float:
        """Sends one packet, and returns how many milliseconds it took to arrive."""
        start = time.monotonic()
        self.send(0)
        self.receiver.recv(99)
        return (time.monotonic() - start) * 1000

    def exchange(self, count: int, lossy: bool = False, quiet: float = 0.3) -> list[int]:
        """Sends numbered packets, and returns the numbers that arrive. It waits for all of them, unless the link is lossy,
        and then until `quiet` seconds pass without a packet."""
        arrived: list[int] = []

        def receive(patience: float, enough: float = float("inf")) -> None:
            self.receiver.settimeout(patience)
            try:
                while len(arrived) < enough:
                    arrived.append(int(self.receiver.recv(99)))
            except TimeoutError:
                pass

        for number in range(count):
            self.send(number)
            receive(0.0001)
        if not lossy:
            receive(30, enough=count)
        receive(quiet)
        self.receiver.settimeout(30)
        return arrived

    def test_delay(self) -> None:
        for asked in 1, 50:
            self.tell(f"delay {asked} 0 {PEER}")
            times = sorted(self.one_way() for _ in range(9))
            print(f"delay: asked {asked} ms, measured {times[4]:.1f} ms")
            assert times[0] >= asked
        assert self.tell("delay 0 0") == 9

    def test_jitter_keeps_the_order(self) -> None:
        self.tell(f"delay 10 40 {PEER}")
        times = sorted(self.one_way() for _ in range(20))
        print(f"jitter: asked 10 to 50 ms, measured {times[0]:.1f} to {times[-1]:.1f} ms")
        assert times[0] >= 10 and times[-1] > 30, times
        assert self.exchange(50) == list(range(50))

    def test_loss_and_duplicates(self) -> None:
        self.tell(f"disturb 10 5 0 {PEER}")
        arrived = self.exchange(2000, lossy=True, quiet=3)
        lost, doubled = 2000 - len(set(arrived)), len(arrived) - len(set(arrived))
        print(f"asked 10 % lost and 5 % doubled, measured {lost / 20:.1f} and {100 * doubled / (2000 - lost):.1f} %")
        assert 150 < lost < 250 and 55 < doubled < 125, (lost, doubled)
        assert self.tell("disturb 0 0 0") == lost + doubled
        assert self.exchange(100) == list(range(100))

    def test_reordering(self) -> None:
        self.tell(f"disturb 0 0 50 {PEER}")
        arrived = self.exchange(50)
        assert sorted(arrived) == list(range(50))
        assert arrived != list(range(50))

    def test_bandwidth(self) -> None:
        self.tell(f"limit 1000 {PEER}")
        start = time.monotonic()
        for number in range(50):
            self.send(number, 1000 - 28)  # with the headers of IP and UDP: 1,000 bytes
        for _ in range(50):
            self.receiver.recv(2000)
        kilobits = 50 * 8 / (time.monotonic() - start)
        print(f"bandwidth: asked 1000 kbit/s, measured {kilobits:.0f}")
        assert kilobits <= 1000
        assert self.tell("limit 0") == 50
        self.tell(f"limit 1 {PEER}")  # such a link drops most of a burst
        self.tell("limit 0")
        assert self.exchange(20) == list(range(20))

    def test_other_addresses_are_left_alone(self) -> None:
        self.tell("disturb 100 0 0 10.0.0.3")
        assert self.exchange(10) == list(range(10))

    def test_a_cut_still_cuts_and_the_rules_are_as_before_at_the_end(self) -> None:
        shell(f"iptables -A INPUT -s {PEER} -j DROP; iptables -t mangle -A PREROUTING -s 10.0.0.9 -j DROP")
        before = shell("iptables -t mangle -S")
        self.tell(f"disturb 0 100 1 {PEER}")
        assert self.exchange(10, lossy=True) == []
        assert self.tell("disturb 0 0 0") == 10
        self.server.terminate()
        assert self.server.wait() == 0
        assert shell("iptables -t mangle -S") == before

    def test_the_heal_delivers_what_is_held(self) -> None:
        self.tell(f"delay 600000 0 {PEER}")
        assert self.exchange(3, lossy=True) == []
        assert self.tell("delay 0 0") == 3
        assert [int(self.receiver.recv(99)) for _ in range(3)] == [0, 1, 2]
        assert self.exchange(3) == [0, 1, 2]

    def test_a_killed_server_holds_nothing_back(self) -> None:
        self.tell(f"disturb 100 0 0 {PEER}")
        assert self.exchange(3, lossy=True) == []
        self.server.kill()
        self.server.wait()
        assert self.exchange(3) == [0, 1, 2]

    def test_a_fault_bites_again_after_a_heal(self) -> None:
        for _ in range(2):
            self.tell(f"disturb 100 0 0 {PEER}")
            assert self.exchange(3, lossy=True) == []
            self.tell("disturb 0 0 0")
            assert self.exchange(3) == [0, 1, 2]

    def test_a_fault_bites_again_after_the_kernel_has_dropped_a_held_packet(self) -> None:
        self.tell(f"delay 5000 0 {PEER}")
        self.send(1)
        await_that(lambda: Path("/proc/self/net/netfilter/nfnetlink_queue").read_text().split()[2] == "1")
        shell("ip link set eth0 down; ip link set eth0 up")
        self.tell("delay 0 0")
        self.tell(f"delay 50 0 {PEER}")
        assert self.one_way() >= 50

    def test_ssh_is_spared(self) -> None:
        self.tell(f"disturb 100 0 0 {PEER}")
        self.resources.enter_context(socket.create_server((HERE, 22)))
        self.caller.settimeout(30)
        self.caller.connect((HERE, 22))
        assert self.tell(f"reset {PEER}") == 0

    def test_a_reset_ends_an_idle_connection(self) -> None:
        listener = self.resources.enter_context(socket.create_server((HERE, 5001)))
        self.caller.connect((HERE, 5001))
        self.resources.enter_context(listener.accept()[0])
        assert self.tell("reset") + self.tell("reset 10.0.0.3") == 0
        assert self.tell(f"reset 10.0.0.3 {PEER}") == 1
        self.caller.settimeout(30)
        with pytest.raises(ConnectionResetError):
            self.caller.recv(1)

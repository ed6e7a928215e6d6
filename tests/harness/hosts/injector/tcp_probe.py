"""A node that tries TCP and UDP out, and logs what it finds: tcp_probe.py IP PORT FOLDER PEERS. Each of the first three writes of
a client starts the next round of probes. simulated_test.py has the faults between the rounds."""

import errno
import fcntl
import http.server
import os
import select
import socket
import socketserver
import struct
import sys
import termios
import threading
import time
from collections.abc import Callable

ip, port, folder, peers = sys.argv[1:]
_, CUT, POWERLESS, KILLED, PAUSED = peers.split(",")
OPEN, CLOSED, MUCH = 9000, 9001, 16 << 20
TCP_USER_TIMEOUT = 18


def serve(connection: socket.socket) -> None:
    with connection:
        order = connection.recv(1)
        if order == b"r":
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        elif order == b"c":
            connection.sendall(b"%d" % sum(map(len, iter(lambda: connection.recv(1 << 20), b""))))
        while order == b"e" and (data := connection.recv(100)):
            connection.sendall(data)


def accept(listener: socket.socket) -> None:
    while True:
        threading.Thread(target=serve, args=listener.accept()[:1]).start()


def datagrams(to: str = "", at: int = OPEN) -> socket.socket:
    made = socket.socket(type=socket.SOCK_DGRAM)
    made.settimeout(1)
    if to:
        made.connect((to, at))
    return made


def echo_datagrams(bound: socket.socket) -> None:
    while True:
        bound.sendto(*bound.recvfrom(100))


def call(host: str, order: bytes = b"e", at: int = OPEN, timeout: float = 10) -> socket.socket:
    connection = socket.create_connection((host, at), timeout)
    connection.sendall(order)
    return connection


def echo(connection: socket.socket, timeout: float = 10) -> bytes:
    connection.settimeout(timeout)
    connection.sendall(b"x")
    return connection.recv(1)


def count(connection: socket.socket) -> int:
    connection.settimeout(None)
    sent = connection.send(bytes(MUCH))
    connection.shutdown(socket.SHUT_WR)
    return sent == int(connection.recv(100)) == MUCH


def send_file(connection: socket.socket, timeout: float | None) -> bool:
    connection.settimeout(timeout)
    with open(os.memfd_create("snapshot"), "w+b") as file:
        file.truncate(MUCH)
        connection.sendfile(file)
    connection.shutdown(socket.SHUT_WR)
    return int(connection.recv(100)) == MUCH


def bind_again(port: int, reuses: bool) -> None:
    """Binds a port on which one connection has just ended."""
    with socket.create_server((ip, port)) as listener, call(ip, b"", port) as caller:
        listener.accept()[0].close()
        caller.recv(1)
    socket.create_server((ip, port)) if reuses else socket.socket().bind((ip, port))


def bind_twice() -> None:
    with socket.socket() as first:
        first.bind((ip, 0))
        socket.socket().bind(first.getsockname())


def write_on(connection: socket.socket) -> None:
    assert connection.recv(1) == b""
    while connection.send(b"x"):
        time.sleep(0.01)


def is_given_up(connection: socket.socket, options: dict[int, int], data: bytes = b"") -> str:
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option, value in options.items():
        connection.setsockopt(socket.IPPROTO_TCP, option, value)
    connection.send(data)
    select.select([connection], [], [], 10)
    return errno.errorcode[connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)]


def impatient(blocking: socket.socket) -> socket.socket:
    blocking.settimeout(None)
    for option in socket.SO_SNDTIMEO, socket.SO_RCVTIMEO:
        blocking.setsockopt(socket.SOL_SOCKET, option, struct.pack("ll", 0, 300_000))
    return blocking


def calm() -> dict[str, Callable[[], object]]:
    old.update({host: [call(host) for _ in range(4)] for host in (CUT, POWERLESS, KILLED)})
    return {
        "echo": lambda: echo(call(CUT)),
        "addresses": lambda: (call(CUT).getsockname()[0], call(CUT).getpeername()) == (ip, (CUT, OPEN)),
        "unacknowledged bytes": lambda: echo(it := call(CUT)) and struct.unpack("i", fcntl.ioctl(it, termios.TIOCOUTQ, bytes(4))),
        "reading SO_SNDTIMEO": lambda: struct.unpack(
            "ll", impatient(socket.socket()).getsockopt(socket.SOL_SOCKET, socket.SO_SNDTIMEO, 16)),
        "closed port": lambda: call(CUT, at=CLOSED),
        "port in use": lambda: socket.create_server((ip, OPEN)),
        "port that is only bound": bind_twice,
        "port in TIME_WAIT": lambda: bind_again(9002, reuses=False),
        "port in TIME_WAIT with SO_REUSEADDR": lambda: bind_again(9003, reuses=True),
        "AI_ADDRCONFIG": lambda: socket.getaddrinfo(CUT, OPEN, socket.AF_INET, flags=socket.AI_ADDRCONFIG)[0][4] == (CUT, OPEN),
        "sendfile": lambda: send_file(call(CUT, b"c"), 10),
        "blocking sendfile": lambda: send_file(call(CUT, b"c"), None),
        "foreign address": lambda: socket.create_server((CUT, CLOSED)),
        "closed by the peer": lambda: call(CUT, b"q").recv(1),
        "closed with unread data": lambda: call(CUT, b"qq").recv(1),
        "closed without lingering": lambda: call(CUT, b"r").recv(1),
        "writing to a closed peer": lambda: write_on(call(CUT, b"q")),
        "much, and half closed": lambda: count(call(CUT, b"c")),
        "datagram": lambda: (it := datagrams()).sendto(b"x", (CUT, OPEN)) and ((got := it.recvfrom(9))[0], got[1] == (CUT, OPEN)),
        "datagram that is too long for the buffer": lambda: (it := datagrams(CUT)).sendmsg([b"x", b"yz"]) and (
            (got := it.recvmsg(2))[0], got[2] == socket.MSG_TRUNC),
        "connected datagrams": lambda: (it := datagrams(CUT)).send(b"a") and it.send(b"bc") and sorted([it.recv(9), it.recv(9)]),
        "datagram to a closed port": lambda: echo(datagrams(CUT, CLOSED)),
        "datagram of 64 kB": lambda: datagrams().sendto(bytes(1 << 16), (CUT, OPEN)),
        "own address by UDP": lambda: datagrams(CUT).getsockname()[0] == ip,
        "UDP port in use": lambda: datagrams().bind(("", OPEN)),
    }


def during_faults() -> dict[str, Callable[[], object]]:
    old[CUT][3].send(b"x")
    keep_alive = {socket.TCP_KEEPIDLE: 1, socket.TCP_KEEPINTVL: 1, socket.TCP_KEEPCNT: 1}
    return {
        "connecting through a cut": lambda: call(CUT, timeout=1),
        "datagram through a cut": lambda: echo(datagrams(CUT), 1),
        "sending through a cut": lambda: echo(old[CUT][0], 1),
        "TCP_USER_TIMEOUT": lambda: is_given_up(old[CUT][1], {TCP_USER_TIMEOUT: 500}, b"x"),
        "keep-alive": lambda: is_given_up(old[CUT][2], keep_alive),
        "killed peer": lambda: old[KILLED][0].recv(1),
        "connecting to a paused peer": lambda: bool(call(PAUSED, timeout=1)),
        "much to a paused peer": lambda: call(PAUSED, b"c", timeout=1).sendall(bytes(MUCH)),
        "SO_SNDTIMEO": lambda: impatient(call(PAUSED, b"c")).sendall(bytes(MUCH)),
        "connecting with SO_SNDTIMEO": lambda: impatient(socket.socket()).connect((CUT, OPEN)),
        "accepting with SO_RCVTIMEO": lambda: impatient(socket.create_server((ip, 0))).accept(),
        "peer without power": lambda: echo(old[POWERLESS][0], 1),
    }


def afterwards() -> dict[str, Callable[[], object]]:
    return {
        "what was sent through the cut": lambda: select.select([old[CUT][0]], [], [], 10) and old[CUT][0].recv(1),
        "it came within a second": lambda: bool(select.select([old[CUT][3]], [], [], 0.5)[0]),
        "datagram after the cut": lambda: echo(datagrams(CUT)),
        "peer whose power is back": lambda: echo(old[POWERLESS][1]),
        "name": lambda: echo(call("n2")) if folder == "/dev/shm/n1/data" else None,
    }


def report(name: str, probe: Callable[[], object]) -> None:
    try:
        found = probe()
    except OSError as error:
        found = errno.errorcode[error.errno] if error.errno else "silence"
    print(f"probe {name}: {found}\n", end="", flush=True)


class Node(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_error(404)

    def do_PUT(self) -> None:
        for each in next(rounds, dict)().items():
            threading.Thread(target=report, args=each).start()
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n")


old: dict[str, list[socket.socket]] = {}
rounds = iter((calm, during_faults, afterwards))
threading.Thread(target=accept, args=[socket.create_server((ip, OPEN))]).start()
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind((ip, OPEN))
threading.Thread(target=echo_datagrams, args=[udp]).start()
socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer((ip, int(port)), Node).serve_forever()

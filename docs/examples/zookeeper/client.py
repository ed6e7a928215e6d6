"""A client for registers in ZooKeeper, in ZooKeeper's own protocol.

Reads one operation per line, and prints one outcome per line (docs/guides/targets.md).
"""

import argparse
import json
import socket
import struct
import sys
import time
from typing import Any

Json = dict[str, Any]

parser = argparse.ArgumentParser()
parser.add_argument("--sync", action="store_true", help="before a read the node catches up with whom it takes for the leader")
parser.add_argument("--write-first", action="store_true", help="before a read a write goes through a majority")
parser.add_argument("--timeout", type=float, default=3, help="seconds for an operation: two thirds to log in, one for the rest")
flags = parser.parse_args()
SESSION_MS = 10_000
CREATE, DELETE, GET, SET, SYNC_UP = 1, 2, 4, 5, 9  # kinds of requests
OK, NO_NODE, NODE_EXISTS = 0, -101, -110  # errors
ANYBODY = struct.pack(">ii", 1, 31) + b"\0\0\0\5world\0\0\0\6anyone"  # an ACL that allows everything


def text(value: str) -> bytes:
    """Encodes a string with its length in front."""
    return struct.pack(">i", len(value.encode())) + value.encode()


class Session:
    """A connection to one node. It must be reused: a new session would make the node catch up, and hide stale reads."""

    def __init__(self, address: str) -> None:
        host, port = address.split(":")
        self.deadline = time.monotonic() + flags.timeout * 2 / 3  # for the current operation
        self.socket = socket.create_connection((host, int(port)), timeout=flags.timeout / 3)
        self.send(struct.pack(">iqiqi16s", 0, 0, SESSION_MS, 0, 16, b""))
        self.receive()

    def send(self, packet: bytes) -> None:
        """Sends a packet with its length in front."""
        self.socket.sendall(struct.pack(">i", len(packet)) + packet)

    def receive(self) -> bytes:
        """Receives the next packet."""
        return self.read(struct.unpack(">i", self.read(4))[0])

    def read(self, size: int) -> bytes:
        """Receives exactly `size` bytes."""
        data = b""
        while len(data) < size:
            self.socket.settimeout(max(self.deadline - time.monotonic(), 0.001))
            more = self.socket.recv(size - len(data))
            if not more:
                raise ConnectionError("closed by the node")
            data += more
        return data

    def ask(self, kind: int, body: bytes) -> tuple[int, bytes]:
        """Sends a request, and returns the error code and the answer."""
        self.send(struct.pack(">ii", 1, kind) + body)
        answer = self.receive()
        return struct.unpack(">i", answer[12:16])[0], answer[16:]


def read(session: Session, path: bytes) -> Json:
    """Reads a register. Its value is null if the znode does not exist."""
    error = OK
    if flags.write_first:
        error, _ = session.ask(SET, text("/") + text("") + struct.pack(">i", -1))
    elif flags.sync:
        error, _ = session.ask(SYNC_UP, path)
    if error != OK:
        return {"type": "fail", "error": f"before the read: error {error}"}
    error, answer = session.ask(GET, path + b"\0")
    if error == NO_NODE:
        return {"type": "ok", "value": None}
    if error != OK:
        return {"type": "fail", "error": f"error {error}"}
    return {"type": "ok", "value": answer[4 : 4 + struct.unpack(">i", answer[:4])[0]].decode()}


def write(session: Session, path: bytes, value: bytes) -> Json:
    """Writes a register. The first write creates the znode, unless another client was faster."""
    error, _ = session.ask(SET, path + value + struct.pack(">i", -1))
    if error == NO_NODE:
        error, _ = session.ask(CREATE, path + value + ANYBODY + struct.pack(">i", 0))
    if error == NODE_EXISTS:
        error, _ = session.ask(SET, path + value + struct.pack(">i", -1))
    return {"type": "ok"} if error == OK else {"type": "info", "error": f"error {error}"}


def delete(session: Session, path: bytes) -> Json:
    error, _ = session.ask(DELETE, path + struct.pack(">i", -1))
    return {"type": "ok"} if error in (OK, NO_NODE) else {"type": "info", "error": f"error {error}"}


# Reads have their own sessions, because within one session a read waits for earlier writes.
sessions: dict[tuple[str, bool], Session] = {}


def carry_out(operation: Json) -> Json:
    """Asks the node that the operation names."""
    reads = operation["f"] == "read"
    place = operation["address"], reads
    try:
        session = sessions.get(place) or Session(operation["address"])
    except (OSError, struct.error) as error:
        return {"type": "fail", "error": f"not connected: {error}"}  # the request was never sent
    sessions[place] = session
    session.deadline = time.monotonic() + flags.timeout / 3
    path = text("/" + operation["key"])
    try:
        if operation["f"] == "delete":
            return delete(session, path)
        return read(session, path) if reads else write(session, path, text(operation["value"]))
    except (OSError, struct.error) as error:
        session.socket.close()
        del sessions[place]
        return {"type": "info", "error": f"no answer: {error}"}  # it may have happened


for line in sys.stdin:
    print(json.dumps(carry_out(json.loads(line))), flush=True)

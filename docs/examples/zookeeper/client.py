"""Registers in ZooKeeper, by its own protocol. An operation a line in, its outcome a line out (docs/targets.md)."""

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
CREATE, GET, SET, SYNC_UP = 1, 4, 5, 9  # kinds of requests
OK, NO_NODE, NODE_EXISTS = 0, -101, -110  # errors
ANYBODY = struct.pack(">ii", 1, 31) + b"\0\0\0\5world\0\0\0\6anyone"  # may do everything


def text(value: str) -> bytes:
    """Texts and bytes begin with their length."""
    return struct.pack(">i", len(value.encode())) + value.encode()


class Session:
    """A connection to one node, which must be used again: a new one would make the node catch up."""

    def __init__(self, address: str) -> None:
        host, port = address.split(":")
        self.deadline = time.monotonic() + flags.timeout * 2 / 3  # for what is under way
        self.socket = socket.create_connection((host, int(port)), timeout=flags.timeout / 3)
        self.send(struct.pack(">iqiqi16s", 0, 0, SESSION_MS, 0, 16, b""))
        self.receive()

    def send(self, packet: bytes) -> None:
        """With its length in front."""
        self.socket.sendall(struct.pack(">i", len(packet)) + packet)

    def receive(self) -> bytes:
        """The next packet."""
        return self.read(struct.unpack(">i", self.read(4))[0])

    def read(self, size: int) -> bytes:
        """So many bytes."""
        data = b""
        while len(data) < size:
            self.socket.settimeout(max(self.deadline - time.monotonic(), 0.001))
            more = self.socket.recv(size - len(data))
            if not more:
                raise ConnectionError("closed by the node")
            data += more
        return data

    def ask(self, kind: int, body: bytes) -> tuple[int, bytes]:
        """Error and answer."""
        self.send(struct.pack(">ii", 1, kind) + body)
        answer = self.receive()
        return struct.unpack(">i", answer[12:16])[0], answer[16:]


def read(session: Session, path: bytes) -> Json:
    """Null if there is no such node."""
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
    """The first write of a key creates it, unless somebody else was quicker."""
    error, _ = session.ask(SET, path + value + struct.pack(">i", -1))
    if error == NO_NODE:
        error, _ = session.ask(CREATE, path + value + ANYBODY + struct.pack(">i", 0))
    if error == NODE_EXISTS:
        error, _ = session.ask(SET, path + value + struct.pack(">i", -1))
    return {"type": "ok"} if error == OK else {"type": "info", "error": f"error {error}"}


# Those that read have sessions of their own: in one session, reads wait for the writes before them.
sessions: dict[tuple[str, bool], Session] = {}


def carry_out(operation: Json) -> Json:
    """Asks the node that the operation names."""
    reads = operation["f"] == "read"
    place = operation["address"], reads
    try:
        session = sessions.get(place) or Session(operation["address"])
    except (OSError, struct.error) as error:
        return {"type": "fail", "error": f"not connected: {error}"}  # it surely did nothing
    sessions[place] = session
    session.deadline = time.monotonic() + flags.timeout / 3
    path = text("/" + operation["key"])
    try:
        return read(session, path) if reads else write(session, path, text(operation["value"]))
    except (OSError, struct.error) as error:
        session.socket.close()
        del sessions[place]
        return {"type": "info", "error": f"no answer: {error}"}  # it may have happened


for line in sys.stdin:
    print(json.dumps(carry_out(json.loads(line))), flush=True)

"""A client for logs in a stream of NATS JetStream: an append publishes to a subject, a read gets all its messages.

Reads one operation per line, and prints one outcome per line (docs/targets.md).
"""

import argparse
import json
import socket
import sys
import time
import uuid
from dataclasses import dataclass
from typing import Any

Json = dict[str, Any]
STREAM = "logs"

parser = argparse.ArgumentParser()
parser.add_argument("--timeout", type=float, default=2, help="seconds for an operation, with all of its requests")
parser.add_argument("--create-stream", metavar="ADDRESS", help="creates the stream, and exits")
parser.add_argument("--is-leader", metavar="ADDRESS", help="exits with 0 if the node --name leads the stream")
parser.add_argument("--name")
flags = parser.parse_args()
deadline = time.monotonic() + flags.timeout  # for the current operation


@dataclass
class Message:
    status: str  # empty if all is well; "404": there is no such message; "503": no server listens to the subject
    headers: dict[str, str]
    body: str


class Connection:
    def __init__(self, address: str) -> None:
        host, port = address.split(":")
        self.socket = socket.create_connection((host, int(port)), flags.timeout)
        self.lines = self.socket.makefile("rb")
        self.inbox = f"_INBOX.{uuid.uuid4().hex}"
        self.requests = 0
        options = json.dumps({"verbose": False, "headers": True, "no_responders": True})
        self.socket.sendall(f"CONNECT {options}\r\nSUB {self.inbox}.* 1\r\n".encode())

    def request(self, subject: str, body: str) -> Message:
        """Each request has a reply subject of its own, because two servers may answer it during an election."""
        self.requests += 1
        reply_to = f"{self.inbox}.{self.requests}"
        self.socket.settimeout(max(deadline - time.monotonic(), 0.001))
        self.socket.sendall(f"PUB {subject} {reply_to} {len(body.encode())}\r\n{body}\r\n".encode())
        while (line := self.lines.readline()).endswith(b"\n"):
            words = line.decode().split()
            if words[0] == "PING":
                self.socket.sendall(b"PONG\r\n")
            elif words[0] in ("MSG", "HMSG"):
                message = self.receive(int(words[-2]) if words[0] == "HMSG" else 0, int(words[-1]))
                if words[1] == reply_to:
                    return message
        raise ConnectionError("the node closed the connection")

    def receive(self, head_bytes: int, all_bytes: int) -> Message:
        content = self.lines.read(all_bytes + 2)
        if len(content) < all_bytes:
            raise ConnectionError("the node closed the connection")
        first, *lines = content[:head_bytes].decode(errors="replace").split("\r\n")
        headers = {name: value.strip() for name, _, value in (line.partition(":") for line in lines)}
        return Message("".join(first.split()[1:2]), headers, content[head_bytes:all_bytes].decode(errors="replace"))


def append(connection: Connection, subject: str, record: str) -> Json:
    message = connection.request(subject, record)
    if message.status:
        return {"type": "info", "error": f"status {message.status}"}
    answer = json.loads(message.body)
    return {"type": "info", "error": answer["error"]["description"]} if "error" in answer else {"type": "ok", "value": answer["seq"]}


def read(connection: Connection, subject: str) -> Json:
    log: list[tuple[int, str]] = []
    while True:
        wanted = {"seq": log[-1][0] + 1 if log else 1, "next_by_subj": subject}
        message = connection.request(f"$JS.API.DIRECT.GET.{STREAM}", json.dumps(wanted))
        if message.status == "404":
            return {"type": "ok", "value": log}
        if message.status:
            return {"type": "fail", "error": f"status {message.status}"}
        log.append((int(message.headers["Nats-Sequence"]), message.body))


def serve() -> None:
    global deadline
    connections: dict[str, Connection] = {}
    for line in sys.stdin:
        deadline = time.monotonic() + flags.timeout
        operation = json.loads(line)
        address, subject = operation["address"], f"{STREAM}.{operation['key']}"
        try:
            if address not in connections:
                connections[address] = Connection(address)
            if operation["f"] == "append":
                outcome = append(connections[address], subject, operation["value"])
            else:
                outcome = read(connections[address], subject)
        except OSError as error:
            maybe_sent = connections.pop(address, None) is not None
            outcome = {"type": "info" if maybe_sent else "fail", "error": str(error)}
        print(json.dumps(outcome), flush=True)


def manage(address: str, verb: str, body: str) -> Json:
    message = Connection(address).request(f"$JS.API.STREAM.{verb}.{STREAM}", body)
    return {"error": {"description": f"status {message.status}"}} if message.status else dict(json.loads(message.body))


if flags.create_stream:
    stream = {"name": STREAM, "subjects": [f"{STREAM}.>"], "num_replicas": 3, "storage": "file", "allow_direct": True}
    sys.exit(manage(flags.create_stream, "CREATE", json.dumps(stream)).get("error", {}).get("description"))
elif flags.is_leader:
    sys.exit(manage(flags.is_leader, "INFO", "").get("cluster", {}).get("leader") != flags.name)
else:
    serve()

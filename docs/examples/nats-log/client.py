"""A client for logs in a stream of NATS JetStream: an append publishes to a subject, a read gets all its messages.
A watched key is a subject too: an empty message deletes it, and a watch is a consumer that the server pushes to.

Reads one operation per line, and prints one outcome per line (docs/guides/targets.md).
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
flags = parser.parse_args()
deadline = time.monotonic() + flags.timeout  # for the current operation


@dataclass
class Message:
    subject: str
    ack: list[str]  # of a consumer's message: $JS, ACK, stream, consumer, deliveries, sequence of stream and consumer, …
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
        self.pushed: list[Message] = []  # what arrived while a request waited for its reply
        options = json.dumps({"verbose": False, "headers": True, "no_responders": True})
        self.socket.sendall(f"CONNECT {options}\r\nSUB {self.inbox}.* 1\r\n".encode())

    def request(self, subject: str, body: str) -> Message:
        """Each request has a reply subject of its own, because two servers may answer it during an election."""
        self.requests += 1
        reply_to = f"{self.inbox}.{self.requests}"
        self.socket.sendall(f"PUB {subject} {reply_to} {len(body.encode())}\r\n{body}\r\n".encode())
        while (message := self.next_message()).subject != reply_to:
            self.pushed.append(message)
        return message

    def next_message(self) -> Message:
        self.socket.settimeout(max(deadline - time.monotonic(), 0.001))
        while (line := self.lines.readline()).endswith(b"\n"):
            words = line.decode().split()
            if words[0] == "PING":
                self.socket.sendall(b"PONG\r\n")
            elif words[0] in ("MSG", "HMSG"):
                return self.receive(words)
        raise ConnectionError("the node closed the connection")

    def receive(self, words: list[str]) -> Message:
        head_bytes, all_bytes = int(words[-2]) if words[0] == "HMSG" else 0, int(words[-1])
        content = self.lines.read(all_bytes + 2)
        if len(content) < all_bytes:
            raise ConnectionError("the node closed the connection")
        first, *lines = content[:head_bytes].decode(errors="replace").split("\r\n")
        headers = {name: value.strip() for name, _, value in (line.partition(":") for line in lines)}
        body = content[head_bytes:all_bytes].decode(errors="replace")
        return Message(words[1], words[3].split("."), "".join(first.split()[1:2]), headers, body)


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


def watch(address: str, subject: str, start: int, until: int) -> Json:
    connection = Connection(address)  # the consumer ends with it
    inbox = f"{connection.inbox}_events"
    connection.socket.sendall(f"SUB {inbox} 2\r\n".encode())
    config = {"deliver_subject": inbox, "filter_subject": subject, "deliver_policy": "by_start_sequence",
              "opt_start_seq": start, "ack_policy": "none", "mem_storage": True}
    created = connection.request(f"$JS.API.CONSUMER.CREATE.{STREAM}", json.dumps({"stream_name": STREAM, "config": config}))
    if created.status or "error" in json.loads(created.body):
        return {"type": "fail", "error": f"no consumer: {created.status or created.body}"}
    events: list[tuple[int, str | None]] = []
    while (events[-1][0] if events else start - 1) < until:
        try:
            message = connection.pushed.pop(0) if connection.pushed else connection.next_message()
        except TimeoutError:
            break
        if message.subject != subject:
            continue
        if int(message.ack[6]) != len(events) + 1:  # NATS pushes at most once, and leaves this check to its clients
            return {"type": "fail", "error": "a pushed message was dropped"}
        events.append((int(message.ack[5]), message.body or None))
    return {"type": "ok", "value": {"events": events}}


def serve() -> None:
    global deadline
    connections: dict[str, Connection] = {}
    for line in sys.stdin:
        deadline = time.monotonic() + flags.timeout
        operation = json.loads(line)
        address, subject = operation["address"], f"{STREAM}.{operation.get('key')}"
        try:
            if address not in connections:
                connections[address] = Connection(address)
            if operation["f"] == "is-leader":
                leader = manage(connections[address], "INFO", "").get("cluster", {}).get("leader")
                outcome = {"type": "ok", "value": leader == operation["node"]}
            elif operation["f"] == "read":
                outcome = read(connections[address], subject)
            elif operation["f"] == "watch":
                outcome = watch(address, subject, operation["value"]["from"], operation["value"]["until"])
            else:
                outcome = append(connections[address], subject, operation.get("value", ""))
        except OSError as error:
            maybe_sent = connections.pop(address, None) is not None
            outcome = {"type": "info" if maybe_sent and operation["f"] != "watch" else "fail", "error": str(error)}
        print(json.dumps(outcome), flush=True)


def manage(connection: Connection, verb: str, body: str) -> Json:
    message = connection.request(f"$JS.API.STREAM.{verb}.{STREAM}", body)
    return {"error": {"description": f"status {message.status}"}} if message.status else dict(json.loads(message.body))


if flags.create_stream:
    stream = {"name": STREAM, "subjects": [f"{STREAM}.>"], "num_replicas": 3, "storage": "file", "allow_direct": True}
    sys.exit(manage(Connection(flags.create_stream), "CREATE", json.dumps(stream)).get("error", {}).get("description"))
else:
    serve()

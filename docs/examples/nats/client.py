"""A client for registers in a stream of NATS JetStream: a write publishes to a subject, a read gets its last message.

Reads one operation per line, and prints one outcome per line (docs/targets.md).
"""

import argparse
import base64
import json
import socket
import sys
import uuid
from typing import Any

Json = dict[str, Any]
STREAM = "registers"
NO_MESSAGE = 10037  # JetStream's error code

parser = argparse.ArgumentParser()
parser.add_argument("--timeout", type=float, default=2, help="seconds for a request")
parser.add_argument("--create-stream", metavar="ADDRESS", help="creates the stream, and exits")
parser.add_argument("--is-leader", metavar="ADDRESS", help="exits with 0 if the node --name leads the stream")
parser.add_argument("--name")
flags = parser.parse_args()


class Connection:
    def __init__(self, address: str) -> None:
        host, port = address.split(":")
        self.socket = socket.create_connection((host, int(port)), flags.timeout)
        self.lines = self.socket.makefile("rb")
        self.inbox = f"_INBOX.{uuid.uuid4().hex}"
        self.socket.sendall(f'CONNECT {{"verbose":false}}\r\nSUB {self.inbox} 1\r\n'.encode())

    def request(self, subject: str, body: str) -> Json:
        self.socket.sendall(f"PUB {subject} {self.inbox} {len(body.encode())}\r\n{body}\r\n".encode())
        while line := self.lines.readline():
            if line.startswith(b"PING"):
                self.socket.sendall(b"PONG\r\n")
            elif line.startswith(b"MSG"):
                answer: Json = json.loads(self.lines.read(int(line.split()[-1]) + 2))
                return answer
        raise ConnectionError("the node closed the connection")


def carry_out(connection: Connection, operation: Json) -> Json:
    subject = f"{STREAM}.{operation['key']}"
    if operation["f"] == "write":
        answer = connection.request(subject, operation["value"])
        return {"type": "info", "error": answer["error"]["description"]} if "error" in answer else {"type": "ok"}
    answer = connection.request(f"$JS.API.STREAM.MSG.GET.{STREAM}", json.dumps({"last_by_subj": subject}))
    if "error" not in answer:
        return {"type": "ok", "value": base64.b64decode(answer["message"]["data"]).decode(errors="replace")}
    if answer["error"].get("err_code") == NO_MESSAGE:
        return {"type": "ok", "value": None}
    return {"type": "fail", "error": answer["error"]["description"]}


def serve() -> None:
    connections: dict[str, Connection] = {}
    for line in sys.stdin:
        operation = json.loads(line)
        address = operation["address"]
        try:
            if address not in connections:
                connections[address] = Connection(address)
            outcome = carry_out(connections[address], operation)
        except OSError as error:
            # A connection that has failed is dropped, or a late answer would be taken for that of the next request.
            maybe_sent = connections.pop(address, None) is not None
            outcome = {"type": "info" if maybe_sent else "fail", "error": str(error)}
        print(json.dumps(outcome), flush=True)


if flags.create_stream:
    stream = {"name": STREAM, "subjects": [f"{STREAM}.>"], "num_replicas": 3, "storage": "file"}
    created = Connection(flags.create_stream).request(f"$JS.API.STREAM.CREATE.{STREAM}", json.dumps(stream))
    sys.exit(created.get("error", {}).get("description"))
elif flags.is_leader:
    info = Connection(flags.is_leader).request(f"$JS.API.STREAM.INFO.{STREAM}", "")
    sys.exit(info.get("cluster", {}).get("leader") != flags.name)
else:
    serve()

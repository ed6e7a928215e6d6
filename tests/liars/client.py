"""The client program for node.py: sends each request line to the node whose address the request names."""

import json
import select
import socket
import sys

connections: dict[str, socket.socket] = {}  # a new connection for each request would cost more than all the rest


def connection_to(address: str) -> socket.socket:
    kept = connections.pop(address, None)
    if kept and not select.select([kept], [], [], 0)[0]:  # an idle connection is readable only if its node has ended
        return kept
    ip, port = address.split(":")
    connection = socket.socket()
    connection.settimeout(0.9)
    connection.connect((ip, int(port)))
    return connection


def ask(line: bytes) -> bytes:
    address = json.loads(line)["address"]
    outcome, answer = "fail", b""
    try:
        connection = connection_to(address)
        outcome = "info"
        connection.sendall(line)
        while not answer.endswith(b"\n"):
            more = connection.recv(1 << 16)
            if not more:
                raise ConnectionError("closed")
            answer += more
    except OSError as error:
        return json.dumps({"type": outcome, "error": str(error)}).encode() + b"\n"
    connections[address] = connection
    return answer


for request in sys.stdin.buffer:
    sys.stdout.buffer.write(ask(request))
    sys.stdout.buffer.flush()

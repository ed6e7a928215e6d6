"""The client of the store one-leader. Reads one operation per line, and prints one outcome per line
(docs/guides/targets.md)."""

import argparse
import json
import socket
import sys
from typing import Any

parser = argparse.ArgumentParser()
parser.add_argument("--timeout", type=float, default=1, help="seconds for an operation: half to connect, half for the answer")
flags = parser.parse_args()


def carry_out(operation: dict[str, Any]) -> dict[str, Any]:
    """Asks the node that the operation names."""
    host, port = operation["address"].split(":")
    try:
        connection = socket.create_connection((host, int(port)), timeout=flags.timeout / 2)
    except OSError as error:
        return {"type": "fail", "error": f"not connected: {error}"}  # the request was never sent
    with connection:
        try:
            connection.sendall(json.dumps(operation).encode() + b"\n")
            answer = connection.makefile().readline()
            return dict(json.loads(answer))
        except (OSError, ValueError) as error:
            return {"type": "info", "error": f"no answer: {error}"}  # it may have happened


for line in sys.stdin:
    print(json.dumps(carry_out(json.loads(line))), flush=True)

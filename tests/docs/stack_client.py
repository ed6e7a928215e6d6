"""A client program for stacks in Redis. Its argument is the command that pops."""
import json
import socket
import sys


def call(address, command):
    host, port = address.rsplit(":", 1)
    with socket.create_connection((host, int(port))) as connection, connection.makefile() as answer:
        connection.sendall(f"{command}\r\n".encode())
        first = answer.readline().strip()
        if not first.startswith((":", "$")):
            raise OSError(first)
        return answer.readline().strip() if first.startswith("$") and first != "$-1" else None


for line in sys.stdin:
    request = json.loads(line)
    key = request["key"]
    command = f"LPUSH {key} {request['value']}" if request["f"] == "push" else f"{sys.argv[1]} {key}"
    try:
        print(json.dumps({"type": "ok", "value": call(request["address"], command)}), flush=True)
    except OSError as error:
        print(json.dumps({"type": "info", "error": str(error)}), flush=True)

"""The client program for node.py: sends each request line to the node whose address the request names."""

import json
import socket
import sys

for line in sys.stdin:
    ip, port = json.loads(line)["address"].split(":")
    outcome = "fail"
    try:
        with socket.create_connection((ip, int(port)), timeout=0.9) as connection:
            outcome = "info"
            connection.sendall(line.encode())
            answer = connection.makefile().readline().strip() or '{"type":"info","error":"closed"}'
    except OSError as error:
        answer = json.dumps({"type": outcome, "error": str(error)})
    print(answer, flush=True)

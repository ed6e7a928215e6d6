"""Sends the operations `order` and `read` to the shop's API (docs/reference/clients.md)."""

import json
import socket
import sys
from typing import Any


def carry_out(request: dict[str, Any]) -> dict[str, Any]:
    host, port = request["address"].split(":")
    try:
        api = socket.create_connection((host, int(port)), float(sys.argv[1]))
    except OSError as error:
        return {"type": "fail", "error": str(error)}
    try:
        with api:
            api.sendall(f"{'PUT' if request['f'] == 'order' else 'GET'} /{request['key']} HTTP/1.0\r\n\r\n".encode())
            status = api.makefile().read()[9:12]
    except OSError as error:
        return {"type": "info", "error": str(error)}
    if status not in ("200", "404"):
        return {"type": "info", "error": f"status {status}" if status else "no answer"}
    return {"type": "ok", "value": "placed" if status == "200" else "absent"}


for line in sys.stdin:
    print(json.dumps(carry_out(json.loads(line))), flush=True)

"""A store in memory that serves registers and refuses everything else: half_a_store.py IP PORT"""

import contextlib
import socket
import sys

registers: dict[str, str] = {}
with socket.create_server((sys.argv[1], int(sys.argv[2]))) as server:
    while True:
        with server.accept()[0] as client, contextlib.suppress(ConnectionError):
            request = client.recv(65536).decode().split()
            if not request:
                continue
            _, kind, key, *value = request[1].split("/")
            if kind == "register" and value:
                registers[key] = value[0]
            status = 503 if kind != "register" else 200 if key in registers else 404
            client.sendall(f"HTTP/1.0 {status} -\r\n\r\n{registers.get(key, '')}".encode())

"""A store for the tests: one synced file per key, behind HTTP. store.py IP PORT FOLDER [ARGUMENT...]

With CHECKSUMS=yes in its environment it refuses to start on a damaged file. With the argument --append it keeps
earlier values, so that a torn write destroys none.
"""

import hashlib
import os
import re
import socketserver
import sys
from pathlib import Path

folder = Path(sys.argv[3])


def checksum(value: bytes) -> bytes:
    return hashlib.md5(value).digest() if os.environ["CHECKSUMS"] == "yes" else b""


CHECKSUM_BYTES = len(checksum(b""))
APPENDS = "--append" in sys.argv


def stored_value(file: Path) -> str | None:
    text = file.read_bytes()[CHECKSUM_BYTES:].decode("latin-1") if file.exists() else None
    return [None, *re.findall("<([^<>]*)>", text or "")][-1] if APPENDS else text


class Node(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        method, path, _ = self.rfile.readline().decode().split()
        while self.rfile.readline().strip():
            pass
        _, key, value = path.split("/")
        if method == "PUT":
            with (folder / key).open("ab" if APPENDS else "wb") as file:
                file.write(f"<{value}>".encode() if APPENDS else checksum(value.encode()) + value.encode())
                file.flush()
                os.fsync(file.fileno())
        if key == "number":
            self.wfile.write(f"HTTP/1.0 200 OK\r\n\r\nthis is node {os.environ['NUMBER']}".encode())
        elif (text := stored_value(folder / key)) is not None:
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + text.encode())
        else:
            self.wfile.write(b"HTTP/1.0 404 Not Found\r\n\r\n")


print("started as", os.environ["NUMBER"], "with", len(os.listdir(folder)), "keys and", sys.argv[4:], flush=True)
for stored in (path.read_bytes() for path in folder.iterdir()):
    if stored[:CHECKSUM_BYTES] != checksum(stored[CHECKSUM_BYTES:]):
        sys.exit("wrong checksum")
socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer((sys.argv[1], int(sys.argv[2])), Node).serve_forever()

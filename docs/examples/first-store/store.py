"""A key-value store: every node keeps all keys, and passes on what it is told. store.py IP:PORT IP:PORT,IP:PORT,…"""

import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import Request, urlopen

own, nodes = sys.argv[1], sys.argv[2].split(",")
values: dict[str, bytes] = {}


class Node(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.answer(200 if self.path in values else 404, values.get(self.path, b""))

    def do_PUT(self) -> None:
        value = values[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
        for node in nodes if "Copy" not in self.headers else []:
            try:
                urlopen(Request(f"http://{node}{self.path}", value, {"Copy": "yes"}, method="PUT"), timeout=1)
            except OSError:
                print(f"{node} did not get {self.path}", flush=True)
        self.answer(200, b"")

    def answer(self, status: int, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer((own.split(":")[0], int(own.split(":")[1])), Node).serve_forever()

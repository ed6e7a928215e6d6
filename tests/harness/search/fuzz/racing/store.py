"""Like store.cc. Unless the mode is "correct", it holds no lock while it writes an increment to its journal."""

import contextlib
import os
import socketserver
import sys
import threading

_, folder, ip, port, mode = sys.argv
journal = os.open(folder + "/journal", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
lock = threading.Lock() if mode == "correct" else contextlib.nullcontext()
sums: dict[bytes, int] = {}


class Client(socketserver.StreamRequestHandler):
    def handle(self):
        while head := self.rfile.readline():
            _, key, *amount = [self.rfile.readline().strip() for _ in range(2 * int(head[1:]))][1::2]
            with lock:
                seen = sums.get(key, 0)
                if amount:
                    os.write(journal, key + b"\n")
                    sums[key] = seen = seen + int(amount[0])
            self.wfile.write(b":%d\r\n" % seen)


socketserver.ThreadingTCPServer.request_queue_size = 100
socketserver.ThreadingTCPServer((ip, int(port)), Client).serve_forever()

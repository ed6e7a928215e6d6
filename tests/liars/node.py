"""A test node that the harness starts from a target file: node.py LIE LAYOUT JOURNAL NAME IP:PORT DATA.

LIE selects a deliberate bug. All nodes share one journal file, which they lock in turn. So the store is linearizable
and survives every kill without a replication protocol.
LAYOUT says which nodes answer for a key: all, leader (followers refuse), or shards (other shards redirect).
"""

import fcntl
import json
import os
import socketserver
import sys
import threading
import time

from store import Json, Store, key_numbers, refusal, writes

lie, layout, journal_path, name, address, data = sys.argv[1:]
with open(f"{data}/starts", "ab") as starts:  # gets one byte at each start
    restarts = starts.tell()
    starts.write(b".")
started = time.monotonic()
journal = open(journal_path, "ab+", buffering=0)
read_until = 0
forgotten = 0  # the number of "forget" entries in the journal; the forgets-* bugs add one per restart
turn = threading.Lock()


def record(entry: Json) -> None:
    global read_until
    read_until += journal.write(json.dumps(entry).encode() + b"\n")


store = Store(lie, name, record)


def catch_up() -> None:
    global read_until, forgotten
    journal.seek(read_until)
    news = journal.read()
    read_until += len(news)
    for entry in map(json.loads, news.splitlines()):
        forgotten += "forget" in entry
        store.hear(entry)
    if lie.startswith("forgets") and forgotten < restarts:
        forgotten += 1
        entry = {"forget": "last" if lie == "forgets-last" else "all"}
        record(entry)
        store.hear(entry)


def answer(operation: Json) -> Json:
    numbers = key_numbers(operation)
    owner = numbers[0] % 3 + 1 if layout == "shards" and numbers else 2
    if layout != "all" and name != f"n{owner}":
        return refusal(f"ask n{owner}") | ({"redirect": f"n{owner}"} if layout == "shards" else {})
    if restarts > 0 and lie == "hangs":
        threading.Event().wait()
    if restarts > 0 and (lie == "never-recovers" or (lie == "recovers-slowly" and time.monotonic() < started + 2)):
        return refusal("no quorum")
    if restarts > 0 and lie == "turns-read-only" and writes(operation):
        return refusal("read only")
    with turn:
        fcntl.flock(journal, fcntl.LOCK_EX)
        try:
            catch_up()
            return store.answer(operation)
        except SystemExit:
            os._exit(3)
        finally:
            fcntl.flock(journal, fcntl.LOCK_UN)


class Connection(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            self.wfile.write(json.dumps(answer(json.loads(line))).encode() + b"\n")


socketserver.ThreadingTCPServer.allow_reuse_address = socketserver.ThreadingTCPServer.daemon_threads = True
socketserver.ThreadingTCPServer.request_queue_size = 64
ip, port = address.split(":")
socketserver.ThreadingTCPServer((ip, int(port)), Connection).serve_forever()

"""A store whose first node holds all data. The other nodes forward every request to it.

Requests and answers are lines of JSON. Every write is logged to disk before it is answered.
"""

import argparse
import json
import os
import socket
import socketserver
import threading
from typing import Any

Json = dict[str, Any]


class Leader:
    """The values by key, and the log that restores them after a crash."""

    def __init__(self, folder: str) -> None:
        self.values: dict[str, Any] = {}
        self.lock = threading.Lock()
        self.log = open(os.path.join(folder, "log"), "a+", encoding="utf-8")
        self.log.seek(0)
        for line in self.log:
            try:
                self.apply(json.loads(line))
            except ValueError:
                pass  # a crash cut this line short, so it was never acknowledged
        self.log.write("\n")
        os.fsync(self.log.fileno())  # a killed process may have left a line that is not on disk yet
        os.fsync(os.open(folder, os.O_RDONLY))  # the name of the log is part of its folder

    def apply(self, operation: Json) -> None:
        """Applies a write in memory."""
        key, value = operation["key"], operation["value"]
        self.values[key] = self.values.get(key, 0) + value if operation["f"] == "add" else value

    def carry_out(self, operation: Json) -> Json:
        """Carries out operations one at a time. A write is on disk before anybody sees it."""
        with self.lock:
            if operation["f"] != "read":
                self.log.write(json.dumps(operation) + "\n")
                self.log.flush()
                os.fsync(self.log.fileno())
                self.apply(operation)
            return {"type": "ok", "value": self.values.get(operation["key"])}


class Follower:
    """Forwards requests to the leader. With a cache, it answers repeated reads by itself."""

    def __init__(self, address: tuple[str, int], cached: bool) -> None:
        self.address = address
        self.cached = cached
        self.cache: dict[str, Json] = {}

    def carry_out(self, operation: Json) -> Json:
        """A cached read is fast but wrong, because the key may have been written since."""
        key = operation["key"]
        if operation["f"] == "read" and key in self.cache:
            return self.cache[key]
        answer = self.ask_leader(operation)
        if self.cached and operation["f"] == "read" and answer["type"] == "ok":
            self.cache[key] = answer
        return answer

    def ask_leader(self, operation: Json) -> Json:
        """Returns the leader's answer, or else `fail` or `info`, depending on whether the request was sent."""
        try:
            connection = socket.create_connection(self.address, timeout=0.2)
        except OSError as error:
            return {"type": "fail", "error": f"no connection to the leader: {error}"}
        with connection:
            try:
                connection.sendall(json.dumps(operation).encode() + b"\n")
                return dict(json.loads(connection.makefile().readline()))
            except (OSError, ValueError) as error:
                return {"type": "info", "error": f"no answer of the leader: {error}"}


class Server(socketserver.ThreadingTCPServer):
    """A thread for each connection."""

    allow_reuse_address = True
    daemon_threads = True


def main() -> None:
    """Listens until it is killed."""
    parser = argparse.ArgumentParser()
    for flag in ("--name", "--listen", "--peers", "--data"):
        parser.add_argument(flag, required=True)
    parser.add_argument("--cached-reads", action="store_true")
    options = parser.parse_args()
    peers = dict(peer.split("=") for peer in options.peers.split(","))
    first, address = next(iter(peers.items()))
    host, port = address.split(":")
    store: Leader | Follower = Follower((host, int(port)), options.cached_reads)
    if options.name == first:
        store = Leader(options.data)

    class Connection(socketserver.StreamRequestHandler):
        """Answers line by line."""

        def handle(self) -> None:
            for line in self.rfile:
                self.wfile.write(json.dumps(store.carry_out(json.loads(line))).encode() + b"\n")

    own_host, own_port = options.listen.split(":")
    Server((own_host, int(own_port)), Connection).serve_forever()


if __name__ == "__main__":
    main()

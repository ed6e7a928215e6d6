"""A coordination service in one process: it keeps locks and queues, and generates ids.

Requests and answers are lines of JSON. Every change is logged to disk before it is answered.
"""

import argparse
import json
import os
import socketserver
import threading
from collections import defaultdict, deque
from typing import Any

Json = dict[str, Any]


class Coordinator:
    """The state, and the log that restores it after a crash."""

    def __init__(self, folder: str, unlogged: str) -> None:
        self.unlogged = unlogged
        self.holders: dict[str, str] = {}
        self.queues: defaultdict[str, deque[str]] = defaultdict(deque)
        self.ids = 0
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

    def apply(self, operation: Json) -> Json:
        """Applies the operation in memory, and returns the answer."""
        key, value = operation["key"], operation.get("value")
        match operation["f"]:
            case "acquire" if key not in self.holders:
                self.holders[key] = str(value)
            case "release" if self.holders.get(key) == value:
                del self.holders[key]
            case "acquire" | "release":
                return {"type": "fail", "refused": True, "error": f"its holder is {self.holders.get(key)}"}
            case "enqueue":
                self.queues[key].append(str(value))
            case "dequeue":
                value = self.queues[key].popleft() if self.queues[key] else None
            case "generate":
                self.ids += 1
                value = self.ids
        return {"type": "ok", "value": value}

    def carry_out(self, operation: Json) -> Json:
        """Applies and logs operations, one at a time."""
        with self.lock:
            answer = self.apply(operation)
            if answer["type"] == "ok" and operation["f"] not in ("echo", self.unlogged):
                self.log.write(json.dumps(operation) + "\n")
                self.log.flush()
                os.fsync(self.log.fileno())
            return answer


class Server(socketserver.ThreadingTCPServer):
    """A thread for each connection."""

    allow_reuse_address = True
    daemon_threads = True


def main() -> None:
    """Listens until it is killed."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--listen", required=True)
    parser.add_argument("--data", required=True)
    parser.add_argument("--unlogged", default="", help="the operation that is forgotten when the process is killed")
    options = parser.parse_args()
    coordinator = Coordinator(options.data, options.unlogged)

    class Connection(socketserver.StreamRequestHandler):
        """Answers line by line."""

        def handle(self) -> None:
            for line in self.rfile:
                self.wfile.write(json.dumps(coordinator.carry_out(json.loads(line))).encode() + b"\n")

    host, port = options.listen.split(":")
    Server((host, int(port)), Connection).serve_forever()


if __name__ == "__main__":
    main()

"""A transactional store in one process. Each transaction works on a snapshot, and is validated when it commits. The
isolation level decides which keys are validated.

Requests and answers are lines of JSON.
"""

import argparse
import json
import socketserver
import threading
import time
from typing import Any

Json = dict[str, Any]
STEP_S = 0.001  # the duration of a read, during which other transactions may commit


class Conflict(Exception):
    """Another transaction has changed a key that this one depends on."""


class Transaction:
    """A transaction's reads and writes. Others see none of its writes before it commits."""

    def __init__(self, values: dict[Any, Any], began: int) -> None:
        self.values = values
        self.began = began
        self.read: set[Any] = set()
        self.written: set[Any] = set()

    def get(self, key: Any) -> Any:
        """Returns the transaction's own write, or else the value in its snapshot."""
        time.sleep(STEP_S)
        self.read.add(key)
        return self.values.get(key)

    def put(self, key: Any, value: Any) -> None:
        """Writes to the transaction's private copy."""
        self.written.add(key)
        self.values[key] = value


class Store:
    """The committed values, each with the number of the commit that wrote it."""

    def __init__(self, isolation: str) -> None:
        self.isolation = isolation
        self.values: dict[Any, Any] = {f"account {number}": 100 for number in range(1, 9)}
        self.commit_of: dict[Any, int] = {}
        self.commits = 0
        self.lock = threading.Lock()

    def begin(self) -> Transaction:
        """Starts a transaction on a snapshot of everything committed so far."""
        with self.lock:
            return Transaction(dict(self.values), self.commits)

    def commit(self, done: Transaction) -> None:
        """Commits all of the transaction's writes, or raises Conflict."""
        checked = {"serializable": done.read | done.written, "snapshot": done.written, "none": set()}[self.isolation]
        with self.lock:
            if any(self.commit_of.get(key, 0) > done.began for key in checked):
                raise Conflict("another transaction was faster")
            self.commits += 1
            for key in done.written:
                self.values[key] = done.values[key]
                self.commit_of[key] = self.commits


def run_step(work: Transaction, f: str, key: int, value: Any) -> list[Any]:
    """Carries out one step of a transaction, and returns it. A read is returned with the value that it saw."""
    if f == "append":
        work.put(key, (work.get(key) or []) + [value])
    elif f == "w":
        work.put(key, value)
    else:
        value = work.get(key)
    return [f, key, value]


def run(work: Transaction, operation: Json) -> Any:
    """Carries out everything but the commit, and returns what was read."""
    value: Any = operation.get("value")
    match operation["f"]:
        case "txn":
            return [run_step(work, *step) for step in value]
        case "transfer":
            source, target = f"account {value['from']}", f"account {value['to']}"
            if work.get(source) < value["amount"]:
                raise Conflict(f"{source} has too little")
            work.put(source, work.get(source) - value["amount"])
            work.put(target, work.get(target) + value["amount"])
            return None
        case _:
            return {number: work.get(f"account {number}") for number in range(1, 9)}


def main() -> None:
    """Listens until it is killed."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--listen", required=True)
    parser.add_argument("--isolation", choices=["serializable", "snapshot", "none"], default="serializable")
    options = parser.parse_args()
    store = Store(options.isolation)

    class Connection(socketserver.StreamRequestHandler):
        """Answers line by line."""

        def handle(self) -> None:
            for line in self.rfile:
                work = store.begin()
                try:
                    answer = {"type": "ok", "value": run(work, json.loads(line))}
                    store.commit(work)
                except Conflict as conflict:
                    answer = {"type": "fail", "refused": True, "error": str(conflict)}
                self.wfile.write(json.dumps(answer).encode() + b"\n")

    class Server(socketserver.ThreadingTCPServer):
        """A thread for each connection."""

        allow_reuse_address = True
        daemon_threads = True
        request_queue_size = 100

    host, port = options.listen.split(":")
    Server((host, int(port)), Connection).serve_forever()


if __name__ == "__main__":
    main()

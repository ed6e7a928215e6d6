"""A client program for any store that keeps concurrent writes of a key side by side (docs/guides/replicas.md).

The store loads and saves values with a context. Carts and counters are built on that, as Dynamo's applications do it:
read the siblings, merge them, change the result, and write it back.
"""

import argparse
import http.client
import json
import os
import sys
import time
from typing import Any

Json = dict[str, Any]


class NoEffect(Exception):
    """The request has changed nothing."""


class Unknown(Exception):
    """The request may have changed something, or may still do so."""


class Conflict(Unknown):
    """Replicas that have answered want a newer context. Another one may yet take the write."""


class Store:
    """One node, for the time of one operation."""

    def __init__(self, address: str, seconds: float) -> None:
        self.address, self.deadline = address, time.monotonic() + seconds

    def load(self, key: str) -> tuple[list[Any], Any]:
        """Returns the siblings, the store's favourite first, and their context."""
        raise NotImplementedError

    def save(self, key: str, value: Any, context: Any) -> None:
        raise NotImplementedError

    def delete(self, key: str, context: Any) -> None:
        """Deletes the siblings that the context covers."""
        raise NotImplementedError

    def dump(self) -> dict[str, list[Any]]:
        """Returns the siblings of each key on this node's own disk."""
        raise NotImplementedError

    def http(self, method: str, path: str, body: bytes, headers: dict[str, str]) -> tuple[http.client.HTTPResponse, bytes]:
        connection = http.client.HTTPConnection(self.address, timeout=max(0.001, self.deadline - time.monotonic()))
        may_write = False
        try:
            connection.connect()
            may_write = method != "GET"
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            return response, response.read()
        except (OSError, http.client.HTTPException) as error:
            raise (Unknown if may_write else NoEffect)(repr(error)) from error
        finally:
            connection.close()


def merged(key: str, siblings: list[Json], merge: str) -> Json:
    """A cart is its additions by their tags, and the tags that were removed. A counter is a cart without removals."""
    if merge == "last-write-wins" and "cart" in key:
        siblings = siblings[:1]
    removed = {tag for cart in siblings for tag in cart["removed"]}
    added = {tag: addition for cart in siblings for tag, addition in cart["added"].items() if tag not in removed}
    return {"added": added, "removed": sorted(removed)}


def shown(key: str, siblings: list[Any], merge: str) -> Any:
    if "register" in key:
        return siblings
    additions = list(merged(key, siblings, merge)["added"].values())
    return sum(additions) if "counter" in key else additions


def change(store: Store, key: str, merge: str, added: Json, removed: list[str]) -> None:
    """Tags make it safe to try again after a conflict."""
    tried = False
    while time.monotonic() < store.deadline:
        try:
            siblings, context = store.load(key)
            cart = merged(key, [merged(key, siblings, merge), {"added": added, "removed": removed}], "observed-remove")
            return store.save(key, cart if merge == "observed-remove" else cart | {"removed": []}, context)
        except Conflict:
            tried = True
        except NoEffect:
            if not tried:
                raise
            break
    raise Unknown("a conflict, and no success after it")


def carry_out(store: Store, operation: Json, merge: str) -> Json:
    key, value = operation.get("key", ""), operation.get("value", {})
    match operation["f"]:
        case "dump":
            return {"value": {name: shown(name, siblings, merge) for name, siblings in store.dump().items()}}
        case "read":
            siblings, context = store.load(key)
            return {"value": shown(key, siblings, merge), "context": context}
        case "write":
            store.save(key, value, operation.get("context"))
        case "delete":
            store.delete(key, operation.get("context"))
        case "add":
            change(store, key, merge, {os.urandom(6).hex() if "counter" in key else value["tag"]: value}, [])
        case "remove":
            change(store, key, merge, {}, value["tags"])
    return {}


parser = argparse.ArgumentParser()
parser.add_argument("--timeout", type=float, default=2)
parser.add_argument("--merge", default="observed-remove")


def serve(store: type[Store], flags: argparse.Namespace, carry_out: Any = carry_out) -> None:
    for line in sys.stdin:
        operation = json.loads(line)
        try:
            answer = {"type": "ok"} | carry_out(store(operation["address"], flags.timeout), operation, flags.merge)
        except (NoEffect, Unknown) as error:
            answer = {"type": "fail" if isinstance(error, NoEffect) else "info", "error": str(error)}
        print(json.dumps(answer), flush=True)

"""The client of dynamo-node (node/commands.md).

With the arguments member|left NAME IP:PORT,... it succeeds once all these nodes see NAME in that state.
"""

import functools
import json
import sys
from typing import Any

import redis  # type: ignore[import]  # Debian's version has no types

Json = dict[str, Any]


@functools.cache
def connection_to(address: str) -> Any:
    ip, port = address.split(":")
    return redis.Connection(host=ip, port=int(port), socket_timeout=1.5, decode_responses=True)


def ask(address: str, *words: Any) -> Any:
    connection_to(address).send_command(*words)
    return connection_to(address).read_response()


def value_of(key: str, versions: list[Json]) -> Any:
    if "counter" in key:
        return sum(each["plus"] - each["minus"] for each in versions)
    if "register" in key:
        return [each["value"] for each in versions]
    additions = {each.get("tag") or each["id"]: each for version in versions for each in version.get("entries", [version])}
    return [each | {"tag": tag} for tag, each in additions.items()]


def dump(address: str, cursor: str = "0") -> Json:
    cursor, *page = ask(address, "DEBUG", "DUMP", cursor)
    records = [each for each in map(json.loads, page) if "key" in each and not each.get("home")]  # the others are hints
    held = {each["key"]: value_of(each["key"], each["versions"]) for each in records}
    return held if str(cursor) == "0" else held | dump(address, cursor)


def carry_out(address: str, f: str, key: str = "", value: Any = None, context: str = "", **_: Any) -> Json:
    match key.partition(":")[0], f:
        case _, "dump":
            return {"value": dump(address)}
        case "cart", "read":
            lines = [(item, zip(tags[::2], tags[1::2])) for item, _, tags in ask(address, "CART.GET", key)]
            return {"value": [{"item": item, "tag": tag, "quantity": count} for item, tags in lines for tag, count in tags]}
        case "cart", "add":
            ask(address, "CART.ADD", key, value["item"], value["quantity"], "ID", *value["tag"].split(":"))
        case "cart", "remove" if value["tags"]:
            ask(address, "CART.REMOVE", key, value["item"], "CTX", ",".join(value["tags"]))
        case "counter", "read":
            return {"value": ask(address, "COUNTER.GET", key)}
        case "counter", "add":
            ask(address, "COUNTER.INCR", key, value)
        case "register", "read":
            context, *siblings = ask(address, "VGET", key)
            return {"value": siblings, "context": context}
        case "register", "write":
            ask(address, "VPUT", key, value, *(["CTX", context] if context else []))
        case "register", "delete":
            ask(address, "VDEL", key, "CTX", context)
    return {}


def await_state(state: str, name: str, peers: str) -> None:
    for peer in peers.split(","):
        status = ask(peer, "ADMIN", "STATUS")
        states = status[status.index("members") + 1].split(",")
        if state == "left" and f"{name}=member" in states:
            ask(peer, "ADMIN", "LEAVE", name)
        if f"{name}={state}" not in states:
            sys.exit(f"{peer} sees {states}")


if sys.argv[1:]:
    await_state(*sys.argv[1:])
else:
    for line in sys.stdin:
        try:
            answer = {"type": "ok"} | carry_out(**json.loads(line))
        except redis.RedisError as error:
            answer = {"type": "fail" if str(error).startswith(("UNAVAIL", "BUSY")) else "info", "error": str(error)}
        print(json.dumps(answer), flush=True)

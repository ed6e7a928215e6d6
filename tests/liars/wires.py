"""How node.py speaks: in lines of JSON with client.py, or by HTTP or Redis' protocol with the harness itself. Each function
reads the requests of one connection, and yields the bytes of each answer in two halves."""

from __future__ import annotations

import quick_json as json
from store import Json

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from typing import Any

    Answer = Callable[[Json], Json]
    Halves = Iterator[tuple[bytes, bytes]]


def halves(head: str, body: str) -> tuple[bytes, bytes]:
    return (head + body[: len(body) // 2]).encode(), body[len(body) // 2 :].encode()


def operation(f: str, key: str, value: str | None = None) -> Json:
    return {"f": f, "key": key, "value": int(value) if value and key.startswith("counter") else value}


def lines(requests: Any, answer: Answer) -> Halves:
    for line in requests:
        yield halves("", json.dumps(answer(json.loads(line))) + "\n")


def http(requests: Any, answer: Answer) -> Halves:
    """Sends bare values without Content-Length, so that half an answer looks like a whole one."""
    head = list(iter(lambda: bytes(requests.readline()).strip(), b""))
    if head:
        value = answer(operation(*head[0].decode().split()[1].split("/")[1:])).get("value")
        yield halves("HTTP/1.0 200 OK\r\n\r\n", "" if value is None else str(value))


def redis(requests: Any, answer: Answer) -> Halves:
    for count in requests:
        words = [requests.readline().decode().strip() for _ in range(2 * int(count[1:]))][1::2]
        value = answer(operation(*words)).get("value")
        yield halves("", "$-1\r\n" if value is None else f"${len(str(value))}\r\n{value}\r\n")

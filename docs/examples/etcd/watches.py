"""Watches of keys in etcd, for client.py. A stream stays open between operations, so that faults strike it."""

import base64
import json
import socket
import time
from typing import Any

Json = dict[str, Any]
MAX_STREAMS = 16
LINGER = 0.02  # seconds to wait for an event if none is known to be due


class Stream:
    def __init__(self, address: str, key: str, start: int, timeout: float) -> None:
        host, port = address.split(":")
        body = json.dumps({"create_request": {"key": key, "start_revision": start}})
        self.socket = socket.create_connection((host, int(port)), timeout)
        # With HTTP 1.0 the response is not chunked, but simply has a line for each message.
        self.socket.sendall(f"POST /v3/watch HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        self.next = start
        self.created = False
        self.unread = b""

    def receive(self, timeout: float) -> Json | None:
        """The next message, or None if none comes in time."""
        self.socket.settimeout(timeout)
        while True:
            line, is_whole, rest = self.unread.partition(b"\n")
            if is_whole:
                self.unread = rest
                if line.startswith(b'{"result"'):
                    return dict(json.loads(line)["result"])
                continue
            try:
                more = self.socket.recv(1 << 16)
            except TimeoutError:
                return None
            if not more:
                raise ConnectionError("the node closed the watch")
            self.unread += more


streams: dict[tuple[str, str], Stream] = {}  # by address and key, the least recently used first


def watch(address: str, key: str, start: int, until: int, deadline: float) -> Json:
    def time_left() -> float:
        return max(deadline - time.monotonic(), 0.001)

    stream = streams.pop((address, key), None)
    if stream is None or stream.next != start or start == 1:
        stream = Stream(address, key, start, time_left())
    events: list[tuple[int, str | None]] = []
    while message := stream.receive(LINGER if stream.created and stream.next > until else time_left()):
        if oldest := int(message.get("compact_revision", 0)):
            return {"compacted": oldest} | watch(address, key, oldest, until, deadline)
        if message.get("canceled"):
            raise ConnectionError("the node cancelled the watch")
        stream.created = True
        for event in message.get("events", []):
            value = None if event.get("type") == "DELETE" else base64.b64decode(event["kv"]["value"]).decode()
            events.append((int(event["kv"]["mod_revision"]), value))
            stream.next = events[-1][0] + 1
        if stream.next > until and events:
            break
    if not stream.created:
        raise TimeoutError("the node did not create the watch")
    streams[address, key] = stream
    if len(streams) > MAX_STREAMS:
        streams.pop(next(iter(streams))).socket.close()
    return {"events": events}

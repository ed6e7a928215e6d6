#!/usr/bin/env python3
"""A node for the workload broadcast with a timer of its own: every 100 ms it tells a random peer all that it knows."""

import json
import random
import sys
import threading
import time
from typing import Any

lock = threading.Lock()
messages: set[int] = set()


def send(source: str, dest: str, body: dict[str, Any]) -> None:
    sys.stdout.write(json.dumps({"src": source, "dest": dest, "body": body}) + "\n")
    sys.stdout.flush()


def gossip(name: str, peers: list[str]) -> None:
    while peers:
        time.sleep(0.1)
        with lock:
            send(name, random.choice(peers), {"type": "gossip", "messages": list(messages)})


def handle(source: str, name: str, body: dict[str, Any]) -> None:
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    match body["type"]:
        case "init":
            peers = [node for node in body["node_ids"] if node != name]
            threading.Thread(target=gossip, args=(name, peers), daemon=True).start()
        case "broadcast":
            messages.add(body["message"])
        case "read":
            reply["messages"] = list(messages)
        case "gossip":
            messages.update(body["messages"])
            return
    send(name, source, reply)


for message in map(json.loads, sys.stdin):
    with lock:
        handle(message["src"], message["dest"], message["body"])

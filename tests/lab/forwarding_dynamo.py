#!/usr/bin/env python3
"""A correct solution of exercises 18 to 20 that shares no design with the reference.

It has its own timers, rendezvous hashing, a failure detector, a log on the disk, and slow gossip with a hash for each key. Homes
coordinate if they can, each stand-in replaces one home, and empty lists are null, as in Go.
"""

import asyncio
import json
import random
import sys
import time
import zlib
from collections import defaultdict
from typing import Any, Optional

Body = dict[str, Any]
Facts = set[str]  # each is [tag, item, quantity] as JSON, or [tag] for a removal

config: Body = {}
held: dict[tuple[str, str], Facts] = defaultdict(set)  # by home and key; only what is on the disk
heard: dict[str, float] = {}
calls: dict[int, "asyncio.Future[Body]"] = {}
tasks: list["asyncio.Task[Any]"] = []
me, logged = "", 0


def spawn(work: Any) -> "asyncio.Task[Any]":
    tasks.append(asyncio.create_task(work))
    return tasks[-1]


def send(dest: str, body: Body) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


async def call(dest: str, body: Body, timeout: Optional[float] = 0.6) -> Body:
    number = random.getrandbits(48)
    calls[number] = asyncio.get_running_loop().create_future()
    send(dest, body | {"msg_id": number})
    await asyncio.wait([calls[number]], timeout=timeout)
    answer = calls.pop(number)
    return answer.result() if answer.done() else {}


def ranked(key: str) -> list[str]:
    return random.Random(key).sample(config["node_ids"], len(config["node_ids"]))


def homes(key: str) -> list[str]:
    return ranked(key)[:config["n"]]


def is_up(node: str) -> bool:
    return node == me or time.monotonic() - heard[node] < 4


def shown(facts: Facts) -> Optional[list[Body]]:
    rows = [row for row in map(json.loads, sorted(facts, reverse=True)) if json.dumps(row[:1]) not in facts]
    return [dict(zip(("tag", "item", "quantity"), row)) for row in rows] or None


def digests(peer: str) -> dict[str, int]:
    return {key: zlib.crc32(str(sorted(facts)).encode()) for (home, key), facts in held.items()
            if home == me and facts and peer in homes(key)}


async def keep(home: str, key: str, facts: list[str]) -> None:
    global logged
    if not held[home, key].issuperset(facts):
        logged += 1
        await call("disk", {"type": "write", "key": logged, "value": [home, key, facts]}, None)
        held[home, key].update(facts)


async def reach(home: str, body: Body, spares: list[str]) -> Body:
    answer = await call(home, body | {"home": home})
    if not answer and body["type"] == "keep":
        spawn(keep(home, body["key"], body["facts"]))
    while not answer and spares:
        answer = await call(spares.pop(0), body | {"home": home})
    return answer


async def coordinate(body: Body) -> Body:
    key, reads = body["key"], body["type"] == "read"
    first = next(filter(is_up, homes(key)), me)
    if me not in homes(key) and first != me:
        return await call(first, body, 4) or {"type": "error", "code": 0}
    rows = [[body["tag"], body["item"], body["quantity"]]] if "tag" in body else [[tag] for tag in body.get("tags", [])]
    question = {"type": "fetch" if reads else "keep", "key": key, "facts": [json.dumps(row) for row in rows]}
    spares = list(filter(is_up, ranked(key)[config["n"]:])) if config["sloppy"] else []
    missing, facts = config["r" if reads else "w"], set()
    for each in asyncio.as_completed([spawn(reach(home, question, spares)) for home in homes(key)]):
        if answer := await each:
            facts.update(answer.get("facts", []))
            missing -= 1
        if missing == 0:
            return {"value": shown(facts)}
    return {"type": "error", "code": 11 if reads else 0}


async def hand_over(home: str, key: str, facts: list[str]) -> None:
    if await call(home, {"type": "keep", "home": home, "key": key, "facts": facts}):
        held[home, key].difference_update(facts)


async def gossip() -> None:
    while True:
        for peer in sorted(set(config["node_ids"]) - {me}):
            send(peer, {"type": "digests", "of": digests(peer)})
        await asyncio.sleep(random.uniform(2, 3.5))
        for (home, key), facts in held.items():
            if home != me and facts and is_up(home):
                spawn(hand_over(home, key, sorted(facts)))


async def start(body: Body) -> None:
    global me, logged
    me = body["node_id"]
    config.update(body)
    heard.update(dict.fromkeys(body["node_ids"], time.monotonic()))
    while entry := (await call("disk", {"type": "read", "key": logged + 1}, None)).get("value"):
        held[entry[0], entry[1]].update(entry[2])
        logged += 1
    spawn(gossip())


async def handle(src: str, body: Body) -> None:
    kind, answer = body["type"], {}
    if kind == "init":
        await start(body)
    elif kind == "keep":
        await keep(body["home"], body["key"], body["facts"])
    elif kind == "fetch":
        answer = {"facts": [fact for home in homes(body["key"]) for fact in held[home, body["key"]]]}
    elif kind == "dump":
        answer = {"value": {key: shown(facts) for (home, key), facts in held.items() if home == me} or None}
    elif kind == "digests":
        for key, _ in digests(src).items() - body["of"].items():
            send(src, {"type": "keep", "home": src, "key": key, "facts": sorted(held[me, key])})
    else:
        answer = await coordinate(body)
    if "msg_id" in body:
        send(src, {"type": kind + "_ok"} | answer | {"in_reply_to": body["msg_id"]})


async def main() -> None:
    reader = asyncio.StreamReader(limit=1 << 24)
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    async for line in reader:
        message = json.loads(line)
        body = message["body"]
        heard[message["src"]] = time.monotonic()
        if "in_reply_to" not in body:
            spawn(handle(message["src"], body))
        elif (answer := calls.get(body["in_reply_to"])) and not answer.done():
            answer.set_result(body)


asyncio.run(main())

import json
import sys

import psycopg2  # type: ignore[import]  # its types are a package of their own
import redis  # type: ignore[import]

history = [json.loads(line) for line in sys.stdin]
cursor = psycopg2.connect(host="db", user="postgres").cursor()
cursor.execute("select array(select id from orders), 1000000 - items from stock")
stored, sold = cursor.fetchone()
charges = redis.Redis("ledger", decode_responses=True).hvals("charges")
placed = sorted({op["key"] for op in history if op["f"] == "order" and op["type"] == "ok"})


def rule(name: str, orders: list[str], broken: dict[str, str]) -> None:
    print(json.dumps({"rule": name, "examined": len(orders)}))
    for order, sentence in broken.items():
        proof = [op["id"] for op in history if op["key"] == order and op["f"] == "order"]
        print(json.dumps({"rule": name, "broken": sentence, "operations": proof}))


rule("kept", placed, {it: f"{it} was acknowledged, and is gone." for it in placed if it not in stored})
rule("billed", stored, {it: f"{it} was never billed." for it in stored if it not in charges})
rule("billed-once", stored, {it: f"{it} was billed {charges.count(it)} times." for it in stored if charges.count(it) > 1})
rule("stock", stored, {"": f"{len(stored)} orders took {sold} items."} if sold != len(stored) else {})

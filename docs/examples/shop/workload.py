"""Places orders, and sends every fifth again, as an impatient customer would (docs/guides/models.md)."""

import json
import sys

orders = 0


def draw(process: int, seed: int, last: object) -> dict[str, str]:
    global orders
    orders += seed % 5 > 0
    return {"f": "order", "key": f"order-{orders}"}


for line in sys.stdin:
    print(json.dumps({"results": [draw(*each) for each in json.loads(line)["arguments"]]}), flush=True)

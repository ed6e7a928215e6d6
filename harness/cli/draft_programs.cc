#include "harness/cli/draft_programs.h"

namespace harness {

std::string client_program_text() {
  return R"py("""A client of the store. It reads one operation per line, and prints one outcome per line (docs/guides/targets.md)."""

import json
import sys
from typing import Any, Optional

TIMEOUT = float(sys.argv[1])  # seconds for one operation


class Refused(Exception):
    """Raise this only if the operation definitely had no effect."""


def read(host: str, port: int, key: str) -> Optional[str]:
    """Returns the key's value at this node, or None if it has none."""
    raise NotImplementedError("read")


def write(host: str, port: int, key: str, value: str) -> None:
    """Returns when this node has acknowledged the write. It must not retry."""
    raise NotImplementedError("write")


def carry_out(operation: dict[str, Any]) -> dict[str, Any]:
    host, port = operation["address"].split(":")
    try:
        if operation["f"] == "read":
            return {"type": "ok", "value": read(host, int(port), operation["key"])}
        write(host, int(port), operation["key"], operation["value"])
        return {"type": "ok"}
    except NotImplementedError as missing:
        sys.exit(f"fill in the function {missing} in {sys.argv[0]}")
    except Refused as error:
        return {"type": "fail", "refused": True, "error": str(error)}
    except Exception as error:  # it may have had an effect
        return {"type": "info", "error": repr(error)}


for line in sys.stdin:
    print(json.dumps(carry_out(json.loads(line))), flush=True)
)py";
}

std::string application_program_text() {
  return R"py("""The test of an application: what its clients do, and what must hold (docs/guides/applications.md)."""

import itertools
import json
import sys
from collections.abc import Iterator
from typing import Any

NUMBERS = itertools.count(1)


class Refused(Exception):
    """Raise this only if the operation definitely had no effect."""


def draw(process: int, seed: int, last: Any) -> dict[str, Any]:
    """Returns the next operation of a client. Make random choices from `seed`. For example:

    return {"f": "order", "key": f"order-{next(NUMBERS)}", "input": 1 + seed % 5}
    """
    raise NotImplementedError("draw")


def send(host: str, port: int, f: str, key: str, value: Any, timeout: float) -> Any:
    """Sends an operation of `draw` to this node once, and returns the answer. `value` is its input.

    It must also know the operation "read", which changes nothing, and succeeds for a key that does not exist.
    """
    raise NotImplementedError("send")


def rules(history: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
    """Runs after the last fault, and may query each role by its name. For example:

    placed = [op for op in history if op["f"] == "order" and op["type"] == "ok"]
    yield {"rule": "billed", "examined": len(placed)}
    for op in placed:
        if op["key"] not in bills:
            yield {"rule": "billed", "broken": f"{op['key']} was never billed.", "operations": [op["id"]]}
    """
    raise NotImplementedError("rules")


def carry_out(operation: dict[str, Any], timeout: float) -> dict[str, Any]:
    host, port = operation["address"].split(":")
    try:
        return {"type": "ok", "value": send(host, int(port), operation["f"], operation["key"], operation.get("value"), timeout)}
    except NotImplementedError:
        raise
    except Refused as error:
        return {"type": "fail", "error": str(error)}
    except Exception as error:  # it may have had an effect
        return {"type": "info", "error": repr(error)}


def answers(part: str) -> Iterator[dict[str, Any]]:
    requests = map(json.loads, sys.stdin)
    if part == "workload":
        return ({"results": [draw(*each) for each in request["arguments"]]} for request in requests)
    if part == "client":
        return (carry_out(request, float(sys.argv[2])) for request in requests)
    return rules(list(requests))


try:
    for answer in answers(sys.argv[1]):
        print(json.dumps(answer), flush=True)
except NotImplementedError as missing:
    sys.exit(f"fill in the function {missing} in {sys.argv[0]}")
)py";
}

}  // namespace harness

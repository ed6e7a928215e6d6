"""The protocol of `harness run --invariants`, for programs in Python. See docs/guides/scenarios.md."""

import json
import sys
from typing import Any, Callable

Json = dict[str, Any]


class Violation(Exception):
    """Its arguments are the name of an invariant, and a sentence about what is wrong."""


class Invariants:
    """A subclass remembers what it needs of the steps, and raises Violation."""

    def __init__(self, nodes: list[str]) -> None:
        self.nodes = nodes

    def check(self, step: Json) -> None:
        """A step has `node`, `time`, the messages `received` and `sent`, and the `state` that it reported, or None."""
        raise NotImplementedError

    def summary(self) -> Json:
        """May list the invariants that were `checked`, and map those that are `unchecked` to the reason."""
        return {}


def serve(make: Callable[[list[str]], Invariants]) -> None:
    """Answers the harness until the run is over."""
    invariants = make(json.loads(input())["nodes"])
    print("{}", flush=True)
    for line in sys.stdin:
        event, answer = json.loads(line), {}
        try:
            if event["type"] == "step":
                invariants.check(event)
            else:
                answer = invariants.summary()
        except Violation as violation:
            answer = dict(zip(("violated", "why"), violation.args))
        print(json.dumps(answer), flush=True)

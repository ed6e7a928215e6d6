"""The request loop shared by the CRDT programs in this folder."""

import json
import sys
from typing import Any, Callable

Json = dict[str, Any]


def serve(description: Json | None, answer: Callable[[Json], Json]) -> None:
    """Answers requests from standard input. If `description` is None, `answer` gets the "describe" request too."""
    for line in sys.stdin:
        request = json.loads(line)
        described = description if request["op"] == "describe" else None
        print(json.dumps(described or answer(request)), flush=True)

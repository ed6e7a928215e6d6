"""JSON for the test store, straight from Python's C module. The tests start the store many thousands of times, and
importing `json` would take a quarter of each start."""

import _json

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


class Options:
    strict, object_hook, object_pairs_hook, parse_float, parse_int, parse_constant = True, None, None, float, int, float


c_module: "Any" = _json
scan = c_module.make_scanner(Options)
encode = c_module.make_encoder(None, None, c_module.encode_basestring_ascii, None, ": ", ", ", False, False, True)


def loads(text: bytes) -> "Any":
    try:
        return scan(text.decode(), 0)[0]
    except StopIteration as error:
        raise ValueError(f"this is not JSON: {text!r}") from error


def dumps(value: object) -> str:
    return "".join(encode(value, 0))

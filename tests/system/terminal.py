"""For tests that give a program a terminal."""

import os
from contextlib import suppress


def read_to_end(master: int) -> bytes:
    """Returns all that a pseudo-terminal shows until its other side is closed, and closes it."""
    shown = b""
    with suppress(OSError):  # Linux reports the end as an error
        while chunk := os.read(master, 65536):
            shown += chunk
    os.close(master)
    return shown

#!/usr/bin/env python3
"""Follows docs/tutorial.md in an empty folder: tutorial.py HARNESS PAGE.

A block of Python is saved as kv.py, and a diff changes one of its lines. A block that begins with `$ ` has a command,
its exit code in a comment unless that is 0, and its output, in which `…` stands for any text.
"""

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path


def run(block: str, folder: str) -> None:
    command, _, shown = block.removeprefix("$ ").partition("\n")
    done = subprocess.run(command, shell=True, cwd=folder, encoding="utf-8", stdout=subprocess.PIPE, check=False)
    print(f"$ {command}\n{done.stdout}", flush=True)
    code = int(command.partition("# exit code ")[2] or 0)
    if done.returncode != code:
        sys.exit(f"FAILED: the exit code is {done.returncode}, and the page says {code}")
    pattern = ".*".join(re.escape(" ".join(part.split())) for part in shown.split("…"))
    if not re.fullmatch(pattern, " ".join(done.stdout.split())):
        sys.exit(f"FAILED: the page shows other output:\n{shown}")


def main() -> None:
    harness, page = Path(sys.argv[1]).resolve(), Path(sys.argv[2]).read_text("utf-8")
    # The nodes get the system's Python: that of a version manager may take much longer to start.
    os.environ["PATH"] = f"{harness.parent}:{os.defpath}:{os.environ['PATH']}"
    commands = 0
    with tempfile.TemporaryDirectory() as folder:
        store = Path(folder, "kv.py")
        for language, block in re.findall(r"^```(\w+)\n(.*?)^```", page, re.MULTILINE | re.DOTALL):
            if language == "python":
                store.write_text(block)
            elif language == "diff":
                old, new = (line[1:] for line in block.splitlines())
                store.write_text(store.read_text().replace(old, new))
            elif block.startswith("$ "):
                run(block, folder)
                commands += 1
    if commands == 0 or commands != page.count("\n$ "):
        sys.exit(f"FAILED: only {commands} commands of the page were run")


if __name__ == "__main__":
    main()

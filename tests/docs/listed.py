#!/usr/bin/env python3
"""Fails unless every nemesis, workload and checker of `harness list` has a row in a table of the manual.

Usage: listed.py HARNESS DOCS
"""

import json
import re
import subprocess
import sys
from pathlib import Path

PAGES = {"nemeses": ["faults.md"], "workloads": ["targets.md", "maelstrom.md"], "checkers": ["checkers.md"]}


def names_in_tables(page: Path) -> set[str]:
    """Returns the words in the first column of the page's tables, without the addresses of links."""
    cells = re.findall(r"^\| ([^|]*) \|", page.read_text("utf-8"), re.MULTILINE)
    return {word for cell in cells for word in re.findall(r"[\w-]+", re.sub(r"\(.*?\)", "", cell))}


def main(harness: str, docs: Path) -> int:
    missing = []
    for kind, pages in PAGES.items():
        listed = json.loads(subprocess.run([harness, "list", kind, "--json"], capture_output=True, check=True).stdout)
        documented = {"none"}.union(*(names_in_tables(docs / page) for page in pages))
        missing += [f"{' or '.join(pages)} has no row for {each['name']}" for each in listed if each["name"] not in documented]
    print("\n".join(missing))
    return 1 if missing else 0


sys.exit(main(sys.argv[1], Path(sys.argv[2])))

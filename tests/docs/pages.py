#!/usr/bin/env python3
"""Checks the documents of a tree: pages.py TREE. Prints each line that is too long, and each broken link."""

import re
import sys
from pathlib import Path

WIDEST = 130


def anchors_of(page: Path) -> set[str]:
    """The anchors that GitHub derives from the page's headings."""
    headings = re.findall(r"^#+ (.+)$", page.read_text("utf-8"), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def complaints_about(page: Path) -> list[str]:
    found = []
    for number, line in enumerate(page.read_text("utf-8").splitlines(), 1):
        if len(line) > WIDEST and not line.startswith("|"):  # a row of a table cannot be broken
            found.append(f"{page}:{number}: {len(line)} characters, at most {WIDEST}")
        for link in re.findall(r"\]\(([^)\s]+)\)", line):
            path, _, anchor = link.partition("#")
            if re.match(r"\w+:", path):
                continue  # an external link
            target = page.parent / path if path else page
            if not target.exists():
                found.append(f"{page}:{number}: {link} is not there")
            elif anchor and anchor not in anchors_of(target):
                found.append(f"{page}:{number}: {path or 'this page'} has no heading #{anchor}")
    return found


def main() -> int:
    tree = Path(sys.argv[1])
    pages = [page for page in tree.rglob("*.md") if page.relative_to(tree).parts[0] not in {"build", "store"}]
    found = [complaint for page in sorted(pages) for complaint in complaints_about(page)]
    print("\n".join(found) or f"{len(pages)} documents are in order")
    return 1 if found or not pages else 0


if __name__ == "__main__":
    sys.exit(main())

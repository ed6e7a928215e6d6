"""Every nemesis, workload and checker of `harness list` has a row in a table of the manual."""

import re
from pathlib import Path

import pytest

from support.programs import TREE, listed

PAGES = {"nemeses": ["reference/faults.md"], "workloads": ["guides/targets.md", "guides/maelstrom.md"],
         "checkers": ["reference/checkers.md"]}


def names_in_tables(page: Path) -> set[str]:
    """Returns the words in the first column of the page's tables, without the addresses of links."""
    cells = re.findall(r"^\| ([^|]*) \|", page.read_text("utf-8"), re.MULTILINE)
    return {word for cell in cells for word in re.findall(r"[\w-]+", re.sub(r"\(.*?\)", "", cell))}


@pytest.mark.together
@pytest.mark.parametrize("kind", PAGES)
def test_the_manual_has_a_row_for_each(kind):
    documented = {"none"}.union(*(names_in_tables(TREE / "docs" / page) for page in PAGES[kind]))
    assert not listed(kind).keys() - documented, f"missing in {' or '.join(PAGES[kind])}"

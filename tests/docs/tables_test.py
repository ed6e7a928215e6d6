"""All rows of a Markdown table have as many cells as its heading. A renderer hides extra cells and pads short rows."""

import re

import pytest

from links_test import FOLDERS
from support.programs import TREE

pytestmark = pytest.mark.together

BAR = re.compile(r"(?<!\\)\|")  # A bar separates cells even inside `code`, unless it is escaped.


def uneven_rows(text: str) -> list[str]:
    found, heading, in_code = [], None, False
    for number, line in enumerate(map(str.strip, text.splitlines()), 1):
        in_code ^= line.startswith("```")
        if in_code or not line.startswith("|"):
            heading = None
            continue
        cells = len(BAR.split(line.removeprefix("|").removesuffix("|")))
        if heading is None:
            heading = cells
        elif cells != heading:
            found.append(f"{number}: the row has {cells} cells, but its heading has {heading}: {line}")
    return found


@pytest.mark.parametrize("row, is_even", [
    ("| a | b |", True), ("| | |", True), (r"| `a \| b` | c |", True), ("\n| another table |", True),
    ("```\n| code |\n| a | b | c |\n```", True), ("| a |", False), ("| a | b | c |", False), ("| `a | b` | c |", False)])
def test_cells_are_counted_as_a_renderer_counts_them(row, is_even):
    assert (not uneven_rows(f"| one | two |\n| --- | --- |\n{row}\n")) == is_even


def test_all_rows_of_a_table_have_the_same_number_of_cells():
    pages = sorted([*TREE.glob("*.md"), *(page for folder in FOLDERS for page in (TREE / folder).rglob("*.md"))])
    assert pages
    found = [f"{page.relative_to(TREE)}:{row}" for page in pages for row in uneven_rows(page.read_text("utf-8"))]
    assert not found, "\n".join(found)

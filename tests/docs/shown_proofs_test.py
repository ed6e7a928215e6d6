"""Each history in docs/reference/checkers.md is invalid, and the page shows the proof that `harness check` prints for it.

A history is a block of `csv` or `json`, and its proof is the next block, of `text`.
`pytest tests/docs/shown_proofs_test.py --renew` rewrites the proofs.
"""

import difflib
import re
import textwrap

import pytest

from support.programs import INVALID, TREE

pytestmark = pytest.mark.together

PAGE = TREE / "docs/reference/checkers.md"
EXAMPLE = re.compile(r"^```(?P<format>csv|json)\n(?P<history>[^`]*)```\n\n```text\n(?P<proof>[^`]*)```$", re.MULTILINE)
# A proof is a numbered line, and the indented lines below it.
PROOF = re.compile(r"^  \d+\. .*\n(?:     .*\n)+", re.MULTILINE)


def examples_in(page: str) -> dict[str, re.Match[str]]:
    """The examples, by the heading above each."""
    return {re.findall(r"^#+ (.+)$", page[:each.start()], re.MULTILINE)[-1]: each for each in EXAMPLE.finditer(page)}


def test_each_history_has_a_proof_and_a_heading_of_its_own():
    page = PAGE.read_text("utf-8")
    assert len(examples_in(page)) == len(re.findall(r"^```(?:csv|json)$", page, re.MULTILINE))


@pytest.mark.parametrize("heading", examples_in(PAGE.read_text("utf-8")))
def test_the_page_shows_the_proof_that_is_printed(harness, pytestconfig, heading):
    page = PAGE.read_text("utf-8")
    example = examples_in(page)[heading]
    file = harness.folder / f"history.{example['format']}"
    file.write_text(example["history"], "utf-8")
    printed = textwrap.dedent("\n".join(PROOF.findall(harness("check", file.name, expect=INVALID).stdout)))
    assert printed, "the output has no numbered proof"
    if pytestconfig.getoption("renew"):
        PAGE.write_text(page[:example.start("proof")] + printed + page[example.end("proof"):], "utf-8")
    elif printed != example["proof"]:
        difference = difflib.unified_diff(
            example["proof"].splitlines(True), printed.splitlines(True), f"{PAGE.name}, {heading}", "harness check")
        pytest.fail(f"{''.join(difference)}\nto renew the page: pytest tests/docs/shown_proofs_test.py --renew", pytrace=False)

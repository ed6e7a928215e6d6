"""No line of a document is too long, no link is broken, and each path in a document or a comment exists."""

import re
from pathlib import Path

from support.programs import TREE

WIDEST = 130
FOLDERS = ("bin", "checkers", "cmake", "docs", "harness", "lab", "nemesis", "node", "tests", "workloads")
# Matches a path from the repository's root: a file with a suffix, or a folder with a final slash.
PATH = re.compile(rf"(?<![\w/.$}}-])(?:{'|'.join(FOLDERS)})/(?:[\w+-]+/)*(?:[\w+-]+(?:\.[a-z]+)+\b|(?![\w*.<{{$…]))")
COMMENT = re.compile(r"(?:^|\s)(?://|#|/?\*+) (.*)")
SOURCES = {"", ".cc", ".cmake", ".css", ".go", ".h", ".js", ".py", ".sh", ".toml", ".ts", ".txt"}
# The guides tell their readers to create these files.
EXAMPLES = {
    "checkers/growing_ids.cc",
    "nemesis/faults/loose_cable.cc",
    "tests/checkers/growing_ids_test.cc",
    "workloads/likes.cc",
    "checkers/kinds/stack.cc",
    "workloads/stack.cc",
}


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


def missing_paths_in(file: Path, tree: Path) -> list[str]:
    """Reports each path in the file that does not exist. A path may be relative to the repository's root, to the
    file's own folder, or to any folder between the two."""
    starts = [folder for folder in file.parents if folder.is_relative_to(tree)]
    found = []
    for number, line in enumerate(file.read_text("utf-8", "replace").splitlines(), 1):
        text = line if file.suffix == ".md" else " ".join(COMMENT.findall(line))
        for path in PATH.findall(text):
            if path not in EXAMPLES and not any((start / path).exists() for start in starts):
                found.append(f"{file}:{number}: {path} is not in the tree")
    return found


def test_lines_are_short_and_links_lead_somewhere():
    files = [*TREE.glob("*.md"), *(file for folder in FOLDERS for file in (TREE / folder).rglob("*") if file.is_file())]
    pages, sources = [file for file in files if file.suffix == ".md"], [file for file in files if file.suffix in SOURCES]
    assert pages and sources
    found = [complaint for page in sorted(pages) for complaint in complaints_about(page)]
    found += [complaint for file in sorted(pages + sources) for complaint in missing_paths_in(file, TREE)]
    assert not found, "\n".join(found)

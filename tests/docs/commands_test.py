"""Generates the tables of docs/reference/commands.md from the program's own --help-all, so that the two cannot disagree.

In the page each table stands between `<!-- harness COMMAND --help -->` and `<!-- end -->`. Other text is left alone.
`pytest tests/docs/commands_test.py --renew` rewrites the tables.
"""

import functools
import re
import subprocess
from typing import NamedTuple

import pytest

from support.programs import HARNESS, PROGRAMS, TREE

pytestmark = pytest.mark.together

PAGE = TREE / "docs/reference/commands.md"
COLUMN = 26  # where descriptions begin in a help text
EXIT_CODES = "exit codes of harness --help"


class Entry(NamedTuple):
    left: str  # "--jobs COUNT"
    right: str  # "parallel runs (default: one per processor)"


@functools.cache
def help_of(program: str, command: str, flag: str = "--help-all") -> str:
    text = subprocess.run([program, *command.split(), flag], check=True, capture_output=True).stdout.decode()
    wide = [line for line in text.splitlines() if len(line) > 80]
    assert not wide, f"{program} {command} {flag} is wider than 80 columns: {wide}"
    return text


def groups_of(text: str) -> dict[str, list[Entry]]:
    """The entries of a help text by heading ("Options", "Commands", "The cluster" …)."""
    groups: dict[str, list[Entry]] = {}
    for heading, lines in re.findall(r"\n\n([A-Z].*):((?:\n  .*)+)", text):
        group = groups.setdefault(heading, [])
        for line in lines.strip("\n").splitlines():
            if line.startswith(" " * COLUMN):
                left, right = group.pop()
                group.append(Entry(left, f"{right} {line.strip()}".strip()))
            else:
                left, _, right = line.strip().partition("  ")
                group.append(Entry(left, right.strip()))
    return groups


def check_short_help(program: str, command: str) -> None:
    name = f"harness {command}".strip()
    text = help_of(program, command, "--help")
    lines = text.splitlines()
    assert len(lines) <= 50, f"{name} --help has {len(lines)} lines"
    assert text.split("\n\n")[1].startswith(f"Examples\n  {name}"), f"{name} --help does not start with examples"
    assert text == help_of(program, command) or f"{name} --help-all" in lines[-1], f"{name} --help hides its other flags"


def commands_below(program: str, command: str) -> list[str]:
    found = []
    for entry in groups_of(help_of(program, command)).get("Commands", []):
        name = f"{command} {entry.left}".strip()
        found += [name, *commands_below(program, name)]
    return found


def table(head: str, rows: list[str]) -> str:
    return "\n".join([f"| {head} | meaning |", "| --- | --- |", *rows]) + "\n"


def tables(program: str, command: str) -> str:
    heads = {"Options": "flag", "Arguments": "argument", "Commands": "command"}
    made = []
    for group, entries in groups_of(help_of(program, command)).items():
        made.append(table(heads.get(group, group), [f"| `{left}` | {right} |" for left, right in entries]))
    return "\n".join(made) or "No flags.\n"


def exit_codes(program: str) -> str:
    line = help_of(program, "").partition("Exit codes\n")[2].partition("\n")[0]
    codes = [code.partition(" ") for code in re.split(r"\s{2,}", line.strip())]
    return table("code", [f"| {code} | {meaning} |" for code, _, meaning in codes])


@pytest.fixture
def commands():
    """`version` has no flags, and `bench` is not listed in the help."""
    return {*commands_below(HARNESS, ""), "bench", *commands_below(HARNESS, "bench")} - {"version"}


def test_each_help_fits_a_screen_and_starts_with_examples(commands):
    help_of(str(PROGRAMS / "dynamo-node"), "", "--help")
    for command in (*commands, "", "version", "text"):
        check_short_help(HARNESS, command)


def test_the_page_has_a_part_for_each_command(commands):
    wanted = {EXIT_CODES, "harness --help", *(f"harness {command} --help" for command in commands)}
    assert not wanted - set(re.findall("<!-- (.*) -->", PAGE.read_text("utf-8")))


def test_the_tables_are_those_of_the_help(pytestconfig):
    def renew(match: re.Match[str]) -> str:
        command = match[1].removeprefix("harness").removesuffix("--help").strip()
        made = exit_codes(HARNESS) if match[1] == EXIT_CODES else tables(HARNESS, command)
        return f"<!-- {match[1]} -->\n\n{made}\n<!-- end -->"

    renewed = re.sub(r"<!-- ([^>]* --help) -->\n.*?<!-- end -->", renew, PAGE.read_text("utf-8"), flags=re.DOTALL)
    if pytestconfig.getoption("renew"):
        PAGE.write_text(renewed, "utf-8")
    assert PAGE.read_text("utf-8") == renewed, "to renew the page: pytest tests/docs/commands_test.py --renew"

#!/usr/bin/env python3
"""Generates the tables of docs/commands.md from the program's own --help-all, so that the two cannot disagree.

    commands.py PROGRAM PAGE           exits with 1 and a diff if the page differs from the help
    commands.py PROGRAM PAGE --renew   rewrites the tables

It also fails if a line of any help, that of dynamo-node too, is wider than 80 columns, or if the --help of any command
is longer than 50 lines or does not start with examples.
In the page each table stands between `<!-- harness COMMAND --help -->` and `<!-- end -->`. Other text is left alone.
"""

import difflib
import functools
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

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


def main() -> int:
    program, page = sys.argv[1], Path(sys.argv[2])
    text = page.read_text("utf-8")
    named: list[str] = []
    help_of(str(Path(program).with_name("dynamo-node")), "", "--help")

    def renew(match: re.Match[str]) -> str:
        named.append(match[1])
        command = match[1].removeprefix("harness").removesuffix("--help").strip()
        made = exit_codes(program) if match[1] == EXIT_CODES else tables(program, command)
        return f"<!-- {match[1]} -->\n\n{made}\n<!-- end -->"

    renewed = re.sub(r"<!-- ([^>]* --help) -->\n.*?<!-- end -->", renew, text, flags=re.DOTALL)
    if sys.argv[3:] == ["--renew"]:
        page.write_text(renewed, "utf-8")
        text = renewed

    # `version` has no flags; `bench` is not listed in the help.
    commands = {*commands_below(program, ""), "bench", *commands_below(program, "bench")} - {"version"}
    for command in (*commands, "", "version", "text"):
        check_short_help(program, command)
    wanted = {EXIT_CODES, "harness --help", *(f"harness {command} --help" for command in commands)}
    for absent in sorted(wanted - set(named)):
        print(f"{page} lacks a part <!-- {absent} -->")
    if renewed != text:
        sys.stdout.writelines(difflib.unified_diff(text.splitlines(True), renewed.splitlines(True), "page", "--help"))
        print(f"\n{page} is not what the program says. To renew it: {' '.join(sys.argv)} --renew")
    return 0 if renewed == text and wanted <= set(named) else 1


if __name__ == "__main__":
    sys.exit(main())

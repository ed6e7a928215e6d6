"""Runs the commands of docs/reference/findings.md, and checks what the comment above each claims.

A command is a finding, which must show an anomaly, or a control, which must be valid.
"""

import os
import re
from string import Template

import pytest

from databases import FINDINGS, expect_anomaly, expect_valid, path_with
from support.programs import TREE

FINDING = re.compile(r'# (?P<checker>[\w-]+) (?:reports|counts) "(?P<anomaly>[^"]+)" with \d of \d seeds')
CONTROL = re.compile(r"# control, .+: valid with \d of \d seeds")


def commands_of(page):
    """Yields a name, the comment and the command for each command in the page's shell blocks."""
    for section in page.replace("\\\n", "").split("\n## ")[1:]:
        blocks = "".join(re.findall(r"^```sh\n(.*?)^```", section, re.MULTILINE | re.DOTALL))
        for number, (claim, line) in enumerate(re.findall(r"((?:^#.*\n)*)^([^#\n].*)", blocks, re.MULTILINE), 1):
            yield f"{section.split()[0]}-{number}", claim.strip(), line


def test_each_command_has_a_claim():
    for _, claim, line in commands_of(FINDINGS):
        assert FINDING.fullmatch(claim) or CONTROL.fullmatch(claim), line


@pytest.mark.long("databases")
@pytest.mark.parametrize("claim, line", [pytest.param(claim, line, id=name) for name, claim, line in commands_of(FINDINGS)])
def test_the_command_shows_what_the_page_claims(harness, claim, line):
    (harness.folder / "docs").symlink_to(TREE / "docs")
    assignments, _, command = line.partition("bin/harness ")
    for name in re.findall(r"build/conda/([\w.-]+)", assignments):
        path_with(name)
    environment = dict(Template(each).substitute(os.environ, PWD=TREE).split("=", 1) for each in assignments.split())
    if finding := FINDING.fullmatch(claim):
        expect_anomaly(harness, command, finding["checker"], finding["anomaly"], **environment)
    else:
        expect_valid(harness, command, **environment)

"""Snapshots of whole outputs. Only they test the wording of findings; `bin/test --bless` rewrites them.

Beside its snapshot, a test asserts on structure, which blessing cannot change.
"""

import json
import re

import pytest

from support.programs import ANY_VERDICT, HARNESS, INVALID, TREE

SNAPSHOTS = TREE / "tests/wording/snapshots"


class Transcript:
    def __init__(self, harness):
        self.harness, self.text = harness, ""

    def show(self, words, expect=ANY_VERDICT):
        """Adds a command and its output, without what differs from run to run, and returns its result in JSON."""
        printed = self.harness(words, expect=expect).stdout
        printed = re.sub(r"(?m)^  (took|shrink) .*\n", "", printed).replace(HARNESS, "harness")
        self.text += f"$ harness {words}\n{printed}\n".replace(str(TREE), ".")
        return self.harness(words, "--json", expect=expect)

    def run(self, schedule, flags="", expect=INVALID):
        (self.harness.folder / "given.txt").write_text(schedule)
        self.harness(f"run --sim --schedule given.txt {flags}", expect=expect)

    def write(self, events, name="history.jsonl"):
        """Each event is (process, type, f, value). They are 10 ms apart."""
        lines = (dict(zip(("process", "type", "f", "value"), each), time=10**7 * number) for number, each in enumerate(events))
        (self.harness.folder / name).write_text("".join(json.dumps(line) + "\n" for line in lines))

    def story(self, words=""):
        return self.show(f"story {words}".strip()).json


@pytest.fixture
def snapshot(harness, request):
    transcript = Transcript(harness)
    yield transcript
    file = SNAPSHOTS / (re.sub(r"[^\w.-]+|_", "-", request.node.name.removeprefix("test_")).strip("-") + ".txt")
    if request.config.getoption("bless"):
        file.write_text(transcript.text)
    assert transcript.text == file.read_text(), f"if {file.name} is to change, run bin/test --bless"

"""What CI systems need of a JUnit file."""

import json
from xml.etree import ElementTree

import pytest

from support.programs import BAD_INPUT, INVALID

pytestmark = pytest.mark.together

BEGINNING = '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="DynamoCS">\n'
RUN = "run --sim --workload counter --nemesis pause --bug double-increment --time-limit 10s --seed 1"


def test_each_case_has_a_name_of_its_own_and_its_message_in_its_text(harness, folder):
    harness(f"{RUN} --junit run.xml", expect=INVALID)
    history = harness.history()
    last = [each for each in history if "index" in each][-1]
    files = [{"type": "info", "process": "nemesis", "f": "assertion", "time": last["time"], "index": last["index"] + number,
              "value": {"name": "n1.0", "state": state, "process": "n1"}}
             for number, state in ((1, "empty-file"), (2, "unreadable-file"))]
    history[history.index(last) + 1:history.index(last) + 1] = files
    (folder / "gaps.jsonl").write_text("".join(json.dumps(each) + "\n" for each in history))
    harness("check gaps.jsonl --junit gaps.xml", expect=INVALID)
    for file in "run.xml", "gaps.xml":
        cases = list(ElementTree.parse(folder / file).iter("testcase"))
        names = [case.get("name") for case in cases]
        assert len(set(names)) == len(names) and "failure" in [case[0].tag for case in cases]
        assert all(case[0].text.startswith(case[0].get("message", "")) for case in cases)
    assert {"not tested", "not tested (2)"} <= set(names)


@pytest.mark.parametrize("command", ["run --no-such-flag", "run --schedule missing", "fuzz --workload nothing", "check missing",
                                     "fuzz recheck missing", "fuzz reconcile --replay missing", "test"])
def test_bad_arguments_leave_no_old_file(harness, folder, command):
    for flag in "--junit old.xml", "--junit=old.xml":
        (folder / "old.xml").write_text(BEGINNING)
        harness(f"{command} {flag}", expect=BAD_INPUT)
        assert not (folder / "old.xml").exists()


def test_a_slip_removes_nothing_else(harness, folder):
    for name, command, code in (("history.edn", "check --junit history.edn --no-such-flag", BAD_INPUT),
                                ("history.xml", "check ./history.xml --junit history.xml", BAD_INPUT),
                                ("old.xml", "run --junit old.xml --help", 0)):
        (folder / name).write_text("precious")
        harness(command, expect=code)
        assert (folder / name).read_text() == "precious"
    (folder / "report").write_text('<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="DynamoCS">\n</testsuites>\n')
    harness("run --no-such-flag --junit report", expect=BAD_INPUT)
    assert not (folder / "report").exists()

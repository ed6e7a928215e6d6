"""The user's own rules, and the recovery of each kind of operation of a custom workload."""

import json
from xml.etree import ElementTree

import pytest

from support.programs import BAD_INPUT, INVALID, UNKNOWN, VALID
from targets import order, replay, write_application

# The worker asks for the marks and the orders, and then makes the two steps of the order.
HALF_DONE = [order(0, "a"), "@0.01s kill worker", "@1s kill worker after 3rd send", "@1s restart worker", "@2.5s restart worker"]
RESTART_OF_API = [order(0, "a"), "@0.5s kill api1 api2", "@1s restart api1 api2", order(2, "b")]


def printing(*lines, then="true"):
    text = "\n".join(line if isinstance(line, str) else json.dumps(line) for line in lines)
    return "command = " + json.dumps(["sh", "-c", f'printf "%s\\n" "$0"; {then}', text.replace("{", "{{")])


def verdicts_of_rules(ended):
    return {name: result["verdict"] for name, result in ended.results.items() if name.startswith("rule")}


def test_each_rule_is_a_row_with_its_proof_and_a_case_in_junit(harness, folder):
    write_application(folder, "marks-first")
    ended = replay(harness, *HALF_DONE, flags="--json --junit junit.xml", expect=INVALID)
    assert verdicts_of_rules(ended) == {"rule kept": "valid", "rule billed": "invalid"}
    explanation = ended.results["rule billed"]["witnesses"][0]["explanation"]
    assert "a is not among the bills. Let A = process 0's order" in explanation and ' on "' in explanation
    cases = ElementTree.parse(folder / "junit.xml").iter("testcase")
    assert [case.get("name") for case in cases if case.find("failure") is not None] == ["rule billed"]
    assert harness("check store/latest --json", expect=INVALID).violated == {"rule billed"}
    assert "just after worker sent to another node" in harness("story store/latest").text


def test_the_correct_application_survives_that_schedule(harness, folder):
    write_application(folder)
    replay(harness, *HALF_DONE)


@pytest.mark.long("soak")
def test_shrinking_keeps_the_rule(harness, folder):
    write_application(folder, "marks-first")
    replay(harness, *HALF_DONE, order(2.6, "b"), "@2.7s pause api2", "@2.8s resume api2", expect=INVALID)
    harness("shrink store/latest --out small", expect=INVALID)
    assert "pause" not in (folder / "small/schedule.txt").read_text().partition("\n@")[2]
    assert harness("run --sim --schedule small --json", expect=INVALID).violated == {"rule billed"}


HOLDS = {"rule": "a", "examined": 1}


@pytest.mark.parametrize("rules, verdicts, message", [
    (printing({"rule": "a", "examined": 0}), {"rule a": "unknown"}, "examined nothing"),
    (printing(HOLDS, {"rule": "a", "unknown": "no ledger"}), {"rule a": "unknown"}, "undecided: no ledger"),
    (printing(HOLDS, then="echo oops >&2; exit 3"), {"rule a": "valid", "rules": "unknown"}, "exited with code 3: oops"),
    (printing(HOLDS, then="sleep 100"), {"rule a": "valid", "rules": "unknown"}, "did not finish"),
    (printing(HOLDS, "connected"), {"rule a": "valid", "rules": "unknown"}, "logs belong on standard error"),
    (printing(HOLDS | {"borken": "x"}), {"rules": "unknown"}, "its fields may be"),
    (printing(HOLDS | {"broken": True}), {"rules": "unknown"}, "broken must be a sentence"),
    (printing(HOLDS | {"broken": "x", "operations": [10**6]}), {"rules": "unknown"}, "operations must list ids of the input"),
    (printing({"rule": "a b", "examined": 1}), {"rules": "unknown"}, "rule must be a name"),
    (printing(), {"rules": "unknown"}, "printed no rule"),
    ('command = ["yes"]', {"rules": "unknown"}, "printed more than 16 MiB"),
], ids=lambda value: value if isinstance(value, str) and not value.startswith("command") else "")
def test_without_a_clear_answer_the_run_is_unknown(harness, folder, rules, verdicts, message):
    write_application(folder, rules=rules)
    ended = replay(harness, order(0, "a"), flags="--json", expect=UNKNOWN)
    assert verdicts_of_rules(ended) == verdicts
    assert any(message in result["summary"] for result in ended.results.values())


def test_a_broken_rule_counts_although_its_program_then_fails(harness, folder):
    write_application(folder, rules=printing({"rule": "a", "broken": "No.", "unknown": None}, then="exit 1"))
    assert replay(harness, order(0, "a"), flags="--json", expect=INVALID).violated == {"rule a"}


def test_a_rule_is_not_broken_by_a_loss_that_the_file_allows(harness, folder):
    write_application(folder)
    ended = replay(harness, order(0, "a"), "@0.1s cut-power db", "@1s restart db", flags="--json", expect=UNKNOWN)
    assert "allows for data that was lost" in ended.results["rule kept"]["summary"]


def test_target_check_refuses_rules_that_fail(harness, folder):
    write_application(folder, rules=printing("hello"))
    assert 'printed "hello"' in harness("target check --sim shop.toml", expect=BAD_INPUT).text


@pytest.mark.parametrize("bugs, workload, code, message", [
    ("", "may_fail = []", VALID, "✓ valid recovery"),
    ("stuck-after-restart", "may_fail = []", INVALID, 'No "order" succeeds at the end of the run.'),
    ("stuck-after-restart", "", UNKNOWN, 'set may_fail = [] if a healthy system must accept "order" again'),
    ("stuck-after-restart", 'may_fail = ["order"]', VALID, 'not tested whether "order" can succeed again'),
])
@pytest.mark.parametrize("lines", [RESTART_OF_API, RESTART_OF_API[:-1]], ids=["refused", "not sent"])
def test_each_kind_of_operation_must_succeed_again(harness, folder, lines, bugs, workload, code, message):
    write_application(folder, bugs, workload=workload)
    assert message in replay(harness, *lines, expect=code).text

"""Histories that take paths of the checkers and readers which random and recorded ones do not reach."""

import json

import pytest

from support.programs import BAD_INPUT, INVALID, UNKNOWN, VALID

pytestmark = pytest.mark.together


def done(f, value, process=0, outcome="ok", **fields):
    """The two events of an operation. `fields` go into the second."""
    return [{"process": process, "type": "invoke", "f": f, "value": None if f == "read" else value},
            {"process": process, "type": outcome, "f": f, "value": value, **fields}]


@pytest.fixture
def check(harness):
    def run(records, code, flags=""):
        (harness.folder / "h.jsonl").write_text("".join(json.dumps(record) + "\n" for record in records))
        return harness(f"check h.jsonl {flags}", expect=code)

    return run


@pytest.mark.parametrize("seen, code", [([1, 2], VALID), ([2, 1], INVALID)])
def test_a_list_in_a_register_is_one_value(check, seen, code):
    check(done("write", [2, 1]) + done("write", [1, 2]) + done("read", seen), code, "--model register")


@pytest.mark.parametrize("again, code", [([], VALID), ([39], INVALID)])
def test_each_of_many_unanswered_writes_takes_effect_once(check, again, code):
    """Each value is written twice, so the search must count them, and the counters fill more than one word."""
    history = [event for n in range(80) for event in done("write", n // 2, n + 1, "info")]
    history += [event for n in [*range(40), *range(40)] for event in done("read", n)]
    check(history + done("write", 99) + [event for n in again for event in done("read", n)], code, "--model register")


@pytest.mark.parametrize("seen, code", [(1, VALID), (2, INVALID)])
def test_transactions_that_repeat_a_value_are_searched(check, seen, code):
    writes = [event for n in (2, 1) * 20 for event in done("txn", [["w", "x", n]])]
    check(writes + done("txn", [["r", "x", seen]]), code, "--checker rw-register")


def test_an_append_on_top_of_a_failed_one_is_a_dirty_update(check):
    history = done("txn", [["append", "x", 1]], 0, "fail") + done("txn", [["append", "x", 2]]) + done("txn", [["r", "x", [1, 2]]])
    assert "dirty-update" in check(history, INVALID, "--json").stdout


@pytest.mark.parametrize("status, code", [(200, INVALID), (503, UNKNOWN)])
def test_a_status_that_tells_of_a_failure_leaves_a_loss_in_doubt(check, status, code):
    check(done("add", 1, status=200) + done("add", 2, status=status) + done("read", [1], status=200), code)


def test_reads_in_another_encoding_get_no_verdict(check):
    rows = [{"process": 0, "f": f, "key": "k", "input": value, "output": seen, "start": 4 * n + at, "end": 4 * n + at + 1}
            for n in range(9) for f, value, seen, at in (("write", f"v{n}", None, 0), ("read", None, f"#{n * 7}#", 2))]
    assert "--values exact" in check(rows, UNKNOWN).text


@pytest.mark.parametrize("escape", [r"\u12zz", r"\uzzzz"])
def test_a_broken_escape_is_refused(harness, escape):
    text = "".join(json.dumps(event) + "\n" for event in done("write", "a") + done("read", "?") + done("read", "a"))
    (harness.folder / "h.jsonl").write_text(text.replace("?", escape))
    assert "four hex digits" in harness("check h.jsonl", expect=BAD_INPUT).text


def test_a_report_of_etcd_without_operations_is_refused(harness):
    (harness.folder / "report/client-1").mkdir(parents=True)
    (harness.folder / "report/client-1/operations.json").write_text("\n")
    assert "expected operations, found none" in harness("check report", expect=BAD_INPUT).text


def test_the_workload_of_an_export_is_a_keyword(harness):
    harness("run --sim --seed 1 --time-limit 1s")
    assert ":workload :cart" in (harness.latest / "history.edn").read_text()


@pytest.mark.parametrize("nemesis, statuses", [("pause", ["promised"]), ("lose-disk", ["promised", "not judged"])])
def test_the_promises_say_that_lost_disks_may_cost_writes(harness, nemesis, statuses):
    harness(f"run --sim --seed 1 -w register --plain --time-limit 3s --nemesis-interval 1s --nemesis {nemesis}")
    assert [row["status"] for row in harness.history()[0]["promises"] if row["checker"] == "durability"] == statuses

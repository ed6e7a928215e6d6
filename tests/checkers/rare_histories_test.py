"""Histories that take paths of the checkers and readers which random and recorded ones do not reach."""

import json

import pytest

from support.programs import BAD_INPUT, INVALID, UNKNOWN, VALID

pytestmark = pytest.mark.together


def done(f, value, process=0, outcome="ok", **fields):
    """The two events of an operation. `fields` go into the second."""
    return [{"process": process, "type": "invoke", "f": f, "value": None if f == "read" else value},
            {"process": process, "type": outcome, "f": f, "value": value, **fields}]


def answered(f, request, response):
    return [{"process": 0, "type": "invoke", "f": f, "value": request}, {"process": 0, "type": "ok", "f": f, "value": response}]


def in_sequence(*rows):
    return [{"process": 0, "start": 2 * n, "end": 2 * n + 1, **row} for n, row in enumerate(rows)]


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


@pytest.mark.parametrize("expected, code", [("a", VALID), ("c", INVALID)])
def test_the_arguments_of_a_cas_may_be_a_list_that_begins_with_the_key(check, expected, code):
    check(in_sequence({"f": "put", "args": ["x", "a"]}, {"f": "put", "args": ["y", "c"]},
                      {"f": "cas", "args": ["x", expected, "b"], "output": True},
                      {"f": "get", "args": ["x"], "output": "b"}), code)


@pytest.mark.parametrize("seen, code", [(["1", "2"], VALID), (["2", "1"], INVALID)])
def test_lists_are_compared_as_text_element_by_element(check, seen, code):
    writes = [{"f": "write", "key": "k", "input": value} for value in ([2, 1], [1, 2])]
    check(in_sequence(*writes, {"f": "read", "key": "k", "output": seen}), code, "--values text")


@pytest.mark.parametrize("events", [("call", "call", "return"), ("call", "return", "return")])
def test_calls_and_returns_that_do_not_pair_are_refused_with_advice(check, events):
    rows = [{"process": 0, "event": event, "time": n, "f": "write", "key": "k", "value": 1} for n, event in enumerate(events)]
    assert f"--skip event={events[1]}" in check(rows, BAD_INPUT).text


@pytest.mark.parametrize("fields, code", [({}, INVALID), ({"priority": 9}, UNKNOWN)])
def test_a_queue_with_fields_of_unknown_meaning_gets_no_verdict_on_its_order(check, fields, code):
    second = [event | fields for event in done("enqueue", 2)]
    check(done("enqueue", 1) + second + done("dequeue", 2) + done("dequeue", 1), code, "--checker linearizable")


@pytest.mark.parametrize("seen, code", [([None, None], VALID), ([None, 1], INVALID)])
def test_the_reads_of_a_long_fork_test_may_be_stale_but_not_forked(check, seen, code):
    history = done("write", [["w", "x", 1]]) + done("write", [["w", "y", 1]])
    for x, y in ([1, None], seen):
        history += answered("read", [["r", "x", None], ["r", "y", None]], [["r", "x", x], ["r", "y", y]])
    check(history, code, "--checker linearizable")


@pytest.mark.parametrize("second, code", [(2, VALID), (1, UNKNOWN)])
def test_appends_of_the_same_element_get_no_verdict(check, second, code):
    history = done("txn", [["append", "x", 1]]) + done("txn", [["append", "x", second]]) + done("txn", [["r", "x", [1, second]]])
    check(history, code, "--checker linearizable")


@pytest.mark.parametrize("existed", [False, True])
@pytest.mark.parametrize("reported", [False, True])
def test_a_watch_of_etcd_reports_a_deletion_only_if_the_key_existed(check, existed, reported):
    def put(key):
        return {"Type": "put-operation", "Put": {"Key": key, "Value": {"Value": "v"}}}

    def transaction(revision, steps, deleted):
        return answered("txn", {"Txn": {"OperationsOnSuccess": steps}},
                        {"Txn": {"Results": [{"Deleted": each} for each in deleted]}, "Revision": revision})

    def event(revision, step):
        return {"Type": step["Type"], "Revision": revision, **(step.get("Put") or step["Delete"])}

    deletion = {"Type": "delete-operation", "Delete": {"Key": "k1"}}
    events = [event(3, deletion)] * reported + [event(3, put("k2")), event(4, put("k3"))]
    history = transaction(2, [put("k1" if existed else "k0")], [0])
    history += transaction(3, [deletion, put("k2")], [int(existed), 0]) + transaction(4, [put("k3")], [0])
    history += answered("watch", {"Watch": {"Key": "k", "WithPrefix": True, "Revision": 3}}, {"Responses": [{"Events": events}]})
    check(history, VALID if reported == existed else INVALID)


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

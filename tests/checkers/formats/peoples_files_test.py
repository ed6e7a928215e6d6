"""Gives `harness check` the files that other people and tools write."""

import csv
import io
import itertools
import json
import random
import resource
import shlex
import struct
import subprocess
import tempfile
from pathlib import Path
from typing import Any, Callable, Iterable

import pytest

from support.programs import HARNESS, expect_exit

pytestmark = [pytest.mark.slow, pytest.mark.together]

VALID, INVALID, UNKNOWN, REFUSED = 0, 1, 2, 254
Row = dict[str, Any]


def lines(rows: Iterable[Row]) -> str:
    return "".join(json.dumps(row) + "\n" for row in rows)


def row(process: Any, f: str, value: Any, start: Any, end: Any) -> Row:
    asked, answer = (None, value) if f == "read" else (value, None)
    return {"process": process, "f": f, "key": "k", "input": asked, "output": answer, "start": start, "end": end}


def events(rows: Iterable[Row], time: str = "time") -> list[Row]:
    return [{"process": one["process"], "type": kind, "f": one["f"], "value": one[value], time: one[at]}
            for one in rows for kind, value, at in (("invoke", "input", "start"), ("ok", "output", "end"))]


def table(rows: list[Row], **dialect: Any) -> str:
    out = io.StringIO()
    csv.writer(out, **dialect).writerows([rows[0].keys(), *(one.values() for one in rows)])
    return out.getvalue()


class Case:
    def expect(self, code: int, history: str | bytes | dict[str, bytes], says: str = "", *flags: str) -> str:
        with tempfile.TemporaryDirectory() as folder:
            files = history if isinstance(history, dict) else {"": history.encode() if isinstance(history, str) else history}
            for name, content in files.items():
                Path(folder, "h", name).parent.mkdir(parents=True, exist_ok=True)
                Path(folder, "h", name).write_bytes(content)
            ended = subprocess.run([HARNESS, "check", f"{folder}/h", *flags], capture_output=True, text=True)
        told = " ".join((ended.stdout + ended.stderr).split())
        expect_exit(ended.returncode, code, f"{str(history)[:2000]}\n{told}")
        assert says in told
        return ended.stdout


class TestOperations(Case):
    def test_every_form_agrees_with_brute_force(self) -> None:
        def explains(order: tuple[Row, ...]) -> bool:
            written: list[int | None] = [one["input"] for one in order]
            held = itertools.accumulate(written, lambda old, new: new or old)
            return (all(one["f"] == "write" or one["output"] == value for one, value in zip(order, held))
                    and all(a["start"] <= b["end"] for a, b in itertools.combinations(order, 2)))

        draw, verdicts = random.Random(1), set()
        for _ in range(20):
            rows = []
            for process in range(3):
                times = sorted(draw.choices(range(1, 12), k=4))
                rows += [row(process, "write", process + 1, *times[:2]), row(process, "read", draw.randint(1, 3), *times[2:])]
            code = VALID if any(map(explains, itertools.permutations(rows))) else INVALID
            verdicts.add(code)
            mixed = draw.sample(rows, len(rows))
            for form in (lines(events(rows)), lines(events(rows, "timestamp")), json.dumps(mixed, indent=1), table(mixed),
                         lines({**one, "process": None} for one in mixed)):
                self.expect(code, form)
        assert verdicts == {VALID, INVALID}

    def test_a_shared_log_keeps_its_order_or_is_refused(self) -> None:
        def log(start: int, end: int) -> str:
            around = events([row(2, "read", 1, 100, 140)])
            return lines([around[0], *events([row(0, "write", 1, 110, 120), row(1, "read", None, start, end)]), around[1]])

        self.expect(INVALID, log(119, 130), "events are ordered by line")
        self.expect(REFUSED, log(10, 20), "the times contradict the order")
        self.expect(REFUSED, lines(events([row(0, "write", 1, 5, 6), row(0, "read", None, 1, 2)])), "within process 0")
        self.expect(REFUSED, lines(events([row(0, "write", 1, 5, 6), row(1, "read", None, 1, None)])), "have no time")

    def test_joined_logs_are_ordered_by_any_time_that_they_have(self) -> None:
        forms: list[tuple[str, Any]] = [
            ("timestamp_ns", lambda at: at), ("timeMs", lambda at: at), ("time", lambda at: at // 2 if at % 2 == 0 else at / 2),
            ("time", "2026-01-31T12:00:0{}Z".format), ("ts", "12:00:0{}".format), ("when", "2026-01-31 12:00:0{} +0000 UTC".format)]
        for name, written in forms:
            for code, seen in ((VALID, 1), (INVALID, None)):
                rows = [row(1, "read", seen, written(5), written(6)), row(0, "write", 1, written(1), written(2))]
                self.expect(code, lines(events(rows, name)), "ordered and numbered by their times")

    def test_threads_may_write_both_lines_after_the_call(self) -> None:
        log = events([row(0, "read", 1, 100, 300), row(1, "write", 1, 110, 500), row(0, "read", 1, 301, 501),
                      row(1, "read", 1, 502, 700), row(0, "read", 1, 503, 710)])
        log[3:5] = log[4], log[3]
        self.expect(VALID, lines(log), "ordered and numbered by their times")

    def test_an_error_is_an_answer_only_if_it_says_that_there_is_no_key(self) -> None:
        cases: list[tuple[int, Row]] = [
            (INVALID, {"error": "key not found"}), (INVALID, {"Err": "ErrNoKey"}), (INVALID, {"status": 200, "ok": True}),
            (VALID, {"error": "leader not found"}), (VALID, {"error_message": "timeout"}), (UNKNOWN, {"is_error": True}),
            (VALID, {"timed_out": True})]
        for code, change in cases:
            self.expect(code, lines([row(0, "write", 1, 1, 2), row(0, "read", 1, 3, 4), row(0, "read", None, 5, 6) | change]))

    def test_the_structs_of_a_versioned_store(self) -> None:
        for code, answer in ((VALID, "OK"), (INVALID, "ErrVersion")):
            calls = [("put", "a", 0, "", 0, "OK"), ("get", "", 0, "a", 1, "OK"), ("put", "b", 1, "", 0, answer)]
            self.expect(code, lines(
                {"Input": {"Op": f, "Key": "k", "Value": asked, "Version": version}, "Call": 2 * at, "Return": 2 * at + 1,
                 "Output": {"Value": got, "Version": found, "Err": error}}
                for at, (f, asked, version, got, found, error) in enumerate(calls)))

    def test_cells_keep_their_values(self) -> None:
        for code, seen in ((VALID, "b"), (INVALID, "c")):
            self.expect(code, f"f,input,output,start,end\nappend,a ,,1,2\nappend,b,,3,4\nget,,a {seen},5,6\n")
            self.expect(code, f"f,input,output,start,end\nappend, a, , 1, 2\nappend, b, , 3, 4\nget, , a{seen}, 5, 6\n")
            self.expect(code, f"op,request,response,start,end\nput,b,OK,1,2\nget,,{seen},3,4\n")
        for pair in ("['1', '2']", "[1.0, 2.0]"):
            self.expect(VALID, f'f,input,output,start,end\nput,1,,1,2\ncas,"{pair}",True,3,4\nget,,2,5,6\nput,3,,7,inf\n')
        for spoilt in ("append,1.0", "put,1.2345678901234568e+16"):
            self.expect(REFUSED, f"f,value,start,end\n{spoilt},1,2\n", "save that column as text")

    def test_times_are_compared_exactly(self) -> None:
        day = "2026-01-31"
        for early, late in ((1, 1.5), (2**60, 2**60 + 1), (f"{day}T13:00:00+01:00", f"{day} 12:00:00.000000001Z")):
            for code, at in ((VALID, early), (INVALID, late)):
                rows = [row("a", "write", 1, early, early), row("b", "read", None, at, late)]
                self.expect(code, lines(rows))
                self.expect(code, table(rows, delimiter=";", quoting=csv.QUOTE_ALL).replace(".", ",").encode("utf-16"))

    def test_an_unknown_outcome_may_take_effect_late(self) -> None:
        later = [row(0, "read", None, 5, 6), row(0, "read", 1, 7, 8), row(0, "write", 2, 9, 10)]
        cases: list[tuple[int, Row]] = [
            (INVALID, {}), (VALID, {"end": None}), (VALID, {"end": 0}), (VALID, {"end": 2**63 - 1}), (VALID, {"error": "EOF"}),
            (VALID, {"status": "info"}), (INVALID, {"outcome": "fail", "end": None}), (UNKNOWN, {"outcome": "so-so"}),
            (VALID, {"end": float("nan")}), (VALID, {"status": "failed", "error": "timed out"}),
            (UNKNOWN, {"status": "failed", "error": "no leader"}), (INVALID, {"status": "fail", "error": "no leader"})]
        for code, change in cases:
            self.expect(code, lines([row(0, "write", 1, 1, 2) | change, *later]))

    def test_other_names_and_notations(self) -> None:
        for code, seen in ((VALID, 2), (INVALID, 1)):
            self.expect(code, lines(
                {"ClientId": 0, "Input": {"Op": f, "Key": "k", "Value": asked}, "Call": at, "Output": {"Value": got},
                 "Return": at + 1} for f, asked, got, at in (("put", "2", "", 1), ("get", "", str(seen), 3))))
            self.expect(code, lines([row(0, "write", 2, 1, 2), row(0, "read", float(seen), 3, 4)]))
            header = ",Client ID,Op,Value,Start (ms),End (ms)\n"
            self.expect(code, f'Run 7\n\n{header}0,0,cas,"(None, 2)",1,NaN\n,,,,,\n{header}0,1,read,{seen}.0,3,4.0\n'
                        f'0,1,cas,"({seen}, 3)",5,6\n', "", "--initial=null")
            self.expect(code, f"op,key,value,call,return\nput,k,1,1,2\nappend,k,2,3,4\nget,k,1{seen},5,6")

    def test_a_refusal_shows_a_good_line(self) -> None:
        self.expect(REFUSED, '{"what": 1}\n', 'example of a valid line: {"process":0,"f":"put"')
        self.expect(REFUSED, "{:f :read}\n", "example of a valid line: {:process 0")
        for cells, why in (("5,4", "h:2:1: the operation ends at 4"), (",4", "no start"), ("1,2,3", "4 cells"),
                           ("1.7E+18,1.7E+18", "rounded"), ("1/2/2026,", "a time must be"), ('"1,2', "quote"),
                           ("1,2026-01-31T12:00:00", "all numbers")):
            self.expect(REFUSED, f"f,start,end\nread,{cells}\n", why)


def calls(*each: Row) -> list[Row]:
    """One after another, on the key x."""
    return [{"key": "x", "start": 10 * at + 1, "end": 10 * at + 5} | one for at, one in enumerate(each)]


def put(value: Any, **more: Any) -> Row:
    return {"op": "put", "value": value} | more


def get(value: Any = None, **more: Any) -> Row:
    return {"op": "get", "value": value} | more


class TestReadings(Case):
    def test_the_shapes_of_recorders_need_no_flag(self) -> None:
        def times(one: Row) -> Row:
            return {"Call": one["start"], "Return": one["end"]}

        def asked(one: Row, name: Any) -> Row:
            return {"Op": name, "Key": "x", "Value": one["value"] if one["op"] == "put" else ""}

        def seen(one: Row) -> Row:
            return {"Value": one["value"] if one["op"] == "get" else "", "Found": one["op"] == "get"}

        for code, last in ((VALID, "b"), (INVALID, "a")):
            rows = calls(put("a"), put("b"), get(last))
            shapes: list[Any] = [
                {"start": 0, "end": 99, "faults": [{"node": "n1"}], "run": {"ops": rows}},
                [one | {"result": "ok"} for one in rows],
                [one | {"outcome": "ok"} for one in rows] + [rows[0] | {"value": "z", "outcome": "rejected"}],
                [{"Input": asked(one, one["op"]), "Output": seen(one)} | times(one) for one in rows],
                [{"op": one["op"], "args": ["x"] + [one["value"]] * (one["op"] == "put"), "result": seen(one)["Value"]}
                 | times(one) for one in rows],
                [{"op": {one["op"].title(): {"key": "x"} | ({"value": one["value"]} if one["op"] == "put" else {})},
                  "result": seen(one)["Value"]} | times(one) for one in rows],
                [{"Kind": kind, "Id": i, "Value": seen(one) if kind else asked(one, one["op"])}
                 for i, one in enumerate(rows) for kind in (False, True)],
                [{"type": kind, "client": 1, "op": one["op"], "key": "x", "value": one["value"], "ts": one[at]}
                 for one in rows for kind, at in (("invoke", "start"), ("return", "end"))],
                [{"op": one["op"], "value": one["value"], "ts_start": one["start"], "latency": 4} for one in rows],
                [one | {"status": "found" if one["op"] == "get" else "ok"} for one in rows],
                [{"op": one["op"], "input_value": asked(one, 0)["Value"], "response_value": seen(one)["Value"],
                  "verdict": "SUCCESS", "final_success": True} | times(one) for one in rows],
                [{"Kind": one["op"], "Key": "x", "Value": asked(one, 0)["Value"], "Outcome": seen(one)}
                 | times(one) for one in rows],
                [{"invoke": {"op": {"kind": one["op"], "key": "x"}}, "value": one["value"], "invoke_time": one["start"],
                  "ret_time": one["end"]} for one in rows],
                [{"op": {"get": "read", "put": "write"}[one["op"]], "input": asked(one, 0)["Value"], "output": seen(one)["Value"]}
                 | times(one) for one in rows],
                *([{"proc": 1, name: kind, "f": one["op"], "data": one["value"]} for one in rows for kind in kinds]
                  for name, kinds in (("type", ("invoke", "ok")), ("action", ("call", "return")))),
                [{"t": one["op"], "k": "x", "v": one["value"]} | times(one) for one in rows],
                [part for i, one in enumerate(rows) for part in ({"id": i, "at": one["start"], "input": asked(one, one["op"])},
                                                                 {"id": i, "at": one["end"], "output": seen(one)})]]
            for shape in shapes:
                self.expect(code, json.dumps(shape))
            self.expect(code, lines([{"seed": 7}, *rows]), "1 skipped")

    def test_a_field_is_bookkeeping_only_if_its_name_says_so(self) -> None:
        def history(last: int, field: Callable[[int, Row], Row]) -> str:
            rows = calls(*(one for value in range(1, 21) for one in (put(value), get(value))), get(last))
            return lines(one | field(at, one) for at, one in enumerate(rows))

        for code, last in ((VALID, 20), (INVALID, 19)):
            self.expect(code, history(last, lambda at, _: {"node": f"n{at % 5}", "log_index": at}), '"node" in 41')
            unclear = history(last, lambda at, _: {"target": f"n{at % 5}", "pos": at})
            self.expect(UNKNOWN, unclear, "--ignore target")
            self.expect(code, unclear, "", "--ignore", "target,pos")
        # An argument of writes, a word that only writes have, a lifetime, and a kind of read.
        self.expect(UNKNOWN, history(19, lambda at, one: {"keep": at} if one["op"] == "put" else {}), "--ignore keep")
        self.expect(UNKNOWN, history(19, lambda at, _: {"rc": 9 if at == 38 else at % 5}), "--ignore rc")
        self.expect(UNKNOWN, history(19, lambda at, _: {"ttl": 5}), "--ignore ttl")
        self.expect(UNKNOWN, history(19, lambda at, _: {"how": "weak" if at in (0, 40) else "strong"}), "--ignore how")
        blocks = calls(*(put(block, offset=block, op=f) for f in ("put", "get") for block in range(1, 21)))
        self.expect(UNKNOWN, lines(blocks), "--ignore offset")

    def test_a_status_that_only_some_answered_reads_have_stays_in_doubt(self) -> None:
        self.expect(UNKNOWN, lines(calls(put("a"), put("b"), get("b", status="ok"), get("a", status="cached"))), "--ok status=cached")
        self.expect(INVALID, lines(calls(put("a", status="ok"), get(status="nil"))), "1 of them found no value")

    def test_a_swap_may_return_the_value_that_it_left(self) -> None:
        swap = {"op": "cas", "expected": "a", "new": "b", "swapped": True, "output": "b"}
        refused = {"op": "cas", "expected": "z", "new": "c", "output": "b"}
        for code, last in ((VALID, "b"), (INVALID, "a")):
            self.expect(code, lines(calls(put("a"), swap, refused, {"op": "get", "output": last})))

    def test_a_flag_of_writes_says_nothing_of_reads(self) -> None:
        swap = {"op": "cas", "key": "x", "expected": "z", "value": "c", "applied": False, "outcome": "ok"}
        for code, last in ((VALID, "b"), (INVALID, "a"), (INVALID, "c")):
            writes = [put(value, applied=True, outcome="ok") for value in "ab"]
            swapped = swap | {"expected": "b", "applied": True}
            self.expect(code, lines(calls(*writes, swap, get(last, applied=False, outcome="ok"), swapped)))

    def test_an_answer_without_a_meaning_gets_advice(self) -> None:
        history = lines(calls(put("a"), {"op": "cas", "expected": "z", "new": "c", "output": "mismatch"}, get("a"),
                              {"op": "cas", "expected": "a", "new": "c", "output": True}))
        self.expect(UNKNOWN, history, "--refused TEXT")
        self.expect(VALID, history, "", "--refused", "mismatch")

    def test_a_table_without_a_header_needs_its_columns_named(self) -> None:
        rows = "1, put, k, a, 1, 2\n1, put, k, b, 3, 4\n2, get, k, {}, 5, 6\n"
        flags = ("--columns", "process,operation,key,value,start,end")
        self.expect(REFUSED, rows.format("b"), " ".join(flags))
        self.expect(VALID, rows.format("b"), "", *flags)
        self.expect(INVALID, rows.format("a"), "line 3", *flags)
        self.expect(REFUSED, rows.format("b"), "names 2 columns", "--columns", "operation,start")

    def test_the_status_of_a_delete_shows_whether_the_key_existed(self) -> None:
        for detail, kind in itertools.permutations(("status", "result_class")):
            ok = {"status": "OK", "result_class": "OK"}
            deleted = {"op": "delete", **ok}
            missed = {**deleted, detail: "KEY_NOT_FOUND", kind: "APPLICATION_ERROR"}
            written = put("a", **ok), get("a", **ok)
            self.expect(VALID, lines(calls(missed, *written, deleted, missed)))
            self.expect(INVALID, lines(calls(*written, missed)))
            self.expect(INVALID, lines(calls(missed, *written, deleted, deleted)))
            self.expect(VALID, lines(calls(*written, deleted, deleted)))
            self.expect(UNKNOWN, lines(calls(*written, {**missed, detail: "404"})), "--refused result_class=")
        written = put("a", status="ok"), get("a", status="ok")
        self.expect(UNKNOWN, lines(calls(*written, {"op": "delete", "status": "MISSING"})), "--refused status=MISSING")
        later = lines(calls(*written, {"op": "delete", "status": "LATER"}, put("b", status="LATER"),
                            {"op": "delete", "status": "ok"}))
        self.expect(UNKNOWN, later, "--unknown status=LATER")
        self.expect(VALID, later, "", "--unknown", "LATER")

    def test_log_lines_need_their_columns_named(self) -> None:
        for columns, log in (
                ("process,event,operation,value", "1 Call Write YQ==\n1 Return Write\n1  Call Write Yg==\r\n1 Return Write\n"
                                                  "2 Call Read\n2 Return Read {}\n"),
                ("operation,key,start,end", 'put "a \\" b" 1 2 value="YQ=="\n# a comment\n\nget k 1 2 error="timed out"\n'
                                            'put "a \\" b" 3 4 node=n1 value=Yg== error=\nget "a \\" b" 5 6 output={}\n')):
            self.expect(REFUSED, log.format("Yg=="), "--columns")
            self.expect(VALID, log.format("Yg=="), "", "--columns", columns)
            self.expect(INVALID, log.format("YQ=="), "", "--columns", columns)

    def test_a_malformed_log_line_is_refused(self) -> None:
        for line, says in (("get 3 4 a b\n", "--columns names 4 columns"), ('get 3 4 "a\\\n', "a word that begins with a quote"),
                           ("get 3 4 n=1 a\n", "expected another NAME=VALUE"), ("get 3 4", "the last line may be cut off"),
                           ("get 3 4 a value=b\n", 'column "value" appears twice')):
            self.expect(REFUSED, "put 1 2 a\n" + line, f":2:1: {says}", "--columns", "operation,start,end,value")

    def test_a_refused_write_that_is_read_is_not_valid(self) -> None:
        writes = put("a", outcome="ok"), put("b", outcome="refused")
        self.expect(VALID, lines(calls(*writes, get("a", outcome="ok"))))
        self.expect(UNKNOWN, lines(calls(*writes, get("b", outcome="ok"))), "invalid with --failed outcome=refused")

    def test_an_answer_may_repeat_the_key_but_not_name_another(self) -> None:
        def history(value: str, key: str) -> str:
            return lines([{"op": "put", "key": "k", "args": {"value": "a"}, "start": 1, "end": 2, "response": {"ok": True}},
                          {"op": "get", "key": "k", "start": 3, "end": 4, "response": {"key": key, "value": value}}])
        self.expect(VALID, history("a", "k"))
        self.expect(UNKNOWN, history("a", "other"), "--ignore response.key")

    def test_a_queue_may_have_a_word_for_empty(self) -> None:
        history = lines(calls(*({"op": f, "value": value} for f, value in (("enqueue", 1), ("poll", 1), ("poll", -1)))))
        self.expect(UNKNOWN, history, "--absent=-1", "--model", "queue")
        self.expect(VALID, history, "", "--model", "queue", "--absent=-1")

    def test_spellings_of_a_correct_store(self) -> None:
        for rows in (calls(get("NotFound"), put("a"), get("a")),
                     calls(put("a"), put("b", client_timeout=True), get("a")),
                     calls(put("a"), get("a", found=True), get("", key="y", found=False)),
                     calls(put("a"), {"op": "cas", "old": "z", "value": "b"}, get("a"),
                           {"op": "cas", "old": "a", "value": "c", "swapped": True}, get("c"))):
            self.expect(VALID, lines(rows))
        as_text = lines(calls(put(1), get("1"), put(2), get("b'2'")))
        self.expect(UNKNOWN, as_text, "--values text")
        self.expect(VALID, as_text, "compared as text", "--values", "text")
        self.expect(INVALID, lines(calls(put(1), put(2), get("1"))), "even with --values text")
        self.expect(INVALID, lines(calls(put("a"), get("NotFound"))), "1 of them found no value")
        self.expect(VALID, lines(calls(put("NotFound"), get("NotFound"))), "2 ok; 0 failed")
        self.expect(VALID, lines(calls(get(), put("a"), get("a"))), "1 of them found no value")
        for code, existed in ((VALID, False), (INVALID, True)):
            self.expect(code, lines(calls(put("a"), {"op": "delete", "found": True}, {"op": "delete", "found": existed},
                                          {"op": "delete", "found": False})))
        self.expect(VALID, "op;input;output;start;end\nput;1;;1;2\nget;;1,0;3;4\n")

    def test_a_verdict_that_depends_on_a_guess_names_both_readings(self) -> None:
        counter = [{"op": "add", "value": 1, "shard": 1}, {"op": "add", "value": 1, "shard": 2},
                   {"op": "read", "value": 1, "shard": 1}]
        timed = [{"op": f, "value": value, "ts": ts, "latency": latency}
                 for f, value, ts, latency in (("put", "a", 1, 1), ("put", "b", 10, 5), ("get", "a", 12, 1))]
        for rows in (calls(put("a"), get("a"), get(error="redis: nil")),
                     calls(put("a"), get("a"), get(error="no entry x in shard 12"), get(error="timeout")),
                     calls(put("a"), get("a"), get(error="leveldb: not found")),
                     calls(put("a"), get("a"), get(error="oops"), put("b", error="oops")),
                     calls(put("a"), get("a"), get(ok=False)),
                     calls(put("a"), put("b", status="stored"), get("a", status="ok")),
                     calls(put("a", status="failed"), get("a"), put("b", status="ok")),
                     calls(get(-1), put(1), get(1)),
                     calls(put(1), get(1), get("1")),
                     calls(get(-1), put(1), get(1), get("1")),
                     calls(*(one | {"key": None} for one in counter)),
                     timed):
            results = json.loads(self.expect(UNKNOWN, lines(rows), "depends on what a value or field", "--json"))["results"]
            readings = results[-1]["details"]["readings"]
            assert {one["verdict"] for one in readings} == {"valid", "invalid"}
            for one in readings:
                self.expect(VALID if one["verdict"] == "valid" else INVALID, lines(rows), "", *shlex.split(one["flags"]))

    def test_a_guess_that_changes_nothing_is_no_obstacle(self) -> None:
        self.expect(VALID, lines(calls(get(error="redis: nil"), put("a"), get("a"))))
        self.expect(VALID, lines(calls(get(error="oops"), put("a"), get("a"), put("b", error="oops"))))
        self.expect(INVALID, lines(calls(get(-1), put(1), put(2), get(1))), "time 35 (line 4)")
        self.expect(INVALID, lines(calls(put("a", node="n1"), get(node="n2"), get("a", node="n1"))))

    def test_flags_correct_the_reading(self) -> None:
        flags = shlex.split("--rows log --field start=at.a --field duration=at.b --field operation=do --field key=db,row"
                            " --field value=data --field outcome=how --operation store=put --operation load=get --absent gone"
                            " --ok fine --failed 'no *' --skip do=kill --ignore colour --unit start=s --unit duration=ms")
        for code, db in ((VALID, 2), (INVALID, 1)):
            rows = [("store", 1, 1, "fine"), ("store", 1, 2, "no room"), ("kill", 1, 0, ""),
                    ("load", 1, 1, "fine"), ("load", db, 0, "gone")]
            history = json.dumps({"log": [{"at": {"a": 5 * at, "b": 9}, "do": do, "db": of, "row": "r",
                                           "data": data, "how": how, "colour": at}
                                          for at, (do, of, data, how) in enumerate(rows)]})
            self.expect(code, history, "", *flags)
        plain = lines(calls(put("a"), get("a")))
        for says, flag in (("no row has the field", "--field=key=k"), ("the roles are", "--field=keys=key"),
                           ("no such array", "--rows=a"), ("text or numbers", "--values=7"), ("ns, us, ms or s", "--unit=start=days")):
            self.expect(REFUSED, plain, says, flag)
        self.expect(REFUSED, "0 :invoke :read nil\n", "do not apply to the format jepsen-log", "--field=key=k")
        self.expect(REFUSED, "w(1,1,0,0)\n", "do not apply to the format plume", "--absent=0")
        self.expect(REFUSED, json.dumps({"a": calls(put("a")), "b": calls(get("a"))}), "--rows a, --rows b")
        self.expect(UNKNOWN, lines({"op": f, "input": asked, "output": got, "start": at, "end": at}
                                   for f, asked, got, at in (("store", 1, None, 1), ("load", None, 1, 2))),
                    "--operation load=NAME --operation store=NAME")

    def test_the_reading_is_shown(self) -> None:
        history = lines(calls(put("a", node="n1"), put("b", error="EOF"), get("a"), get(key="y", error="key not found")))
        self.expect(VALID, history, "start=start end=end operation=op key=key value=value error=error")
        reading = json.loads(self.expect(VALID, history, '1 unknown (because of "EOF" in 1 row) ignored the field "node"', "--json"))["reading"]
        assert ((reading["fields"]["operation"], reading["outcomes"]["absent"], reading["ignored"])
                == (["op"], {"rows": 1, "by": {"key not found": 1}}, {"node": 1}))

    def test_dates_and_durations_of_spreadsheets_and_data_frames(self) -> None:
        forms = [("12/31/2026 11:59:5{} PM", "1/1/2027 12:00:0{} AM"), ("12/1/2026 23:59:5{}", "13/1/2026 0:00:0{}"),
                 ("31.01.2026 23:59:5{},5", "01.02.2026 00:00:0{}"), ("0 days 23:59:5{}.500000", "1 days 00:00:0{}"),
                 ("9:59:5{}", "10:00:0{}"), ("P0DT0H0M5{}S", "P0DT0H1M{}.5S"), ("99{}.5ms", "1.{}s")]
        for early, late in forms:
            rows = [row(0, "read", None, late.format(1), late.format(2)), row(1, "write", 1, early.format(1), early.format(2))]
            self.expect(INVALID, table(rows, delimiter=";"))
        self.expect(REFUSED, table([row(0, "write", 1, "1/2/2026 1:00:00", "2/1/2026 1:00:00")]), "day or the month first")
        for code, took in ((VALID, "0 days 00:00:09"), (INVALID, "1.5ms")):
            self.expect(code, f"op,value,start,duration\nput,1,2026-01-31 12:00:00.25,{took}\nget,,2026-01-31 12:00:05.5,1ms\n")
        self.expect(REFUSED, "op,value,start,duration\nput,1,1767100000250,3\n", "--unit duration=ms")

    def test_times_that_have_lost_their_order_are_refused(self) -> None:
        stale = [put("a"), put("b"), get("a")]
        rounded = lines(one | {"start": 1767100000700000000 + 2 * 10**7 * at, "end": 1.767100001e18}
                        for at, one in enumerate(stale))
        self.expect(REFUSED, rounded, "rounded to multiples")
        instants: list[Row] = [{"start": 1.7671e9, "end": 1.7671e9}, {"client": 1, "start": 3, "end": 3}]
        for same in instants:
            self.expect(REFUSED, table([one | same for one in stale]), "too coarse")
            self.expect(VALID, table([one | same for one in stale]), "", "--times=exact")

    def test_proofs_point_into_the_file(self) -> None:
        rows = calls(put("a", key="late"), put("event 1", client="c7"), put("b"), get("event 1"), get(key="late"))
        self.expect(INVALID, "\n" + lines(rows), '"event 1" to "x" (line 3, start 11, end 15)')
        self.expect(INVALID, lines(rows), 'line 4 {"key":"x","start":31,"end":35,"op":"get"', "--explain")
        self.expect(INVALID, table(calls(put("a"), get())), "(line 2, start 1, end 5)")
        first = json.loads(self.expect(INVALID, json.dumps(rows), "", "--json"))["results"][0]["witnesses"][0]
        assert (first["key"], first["places"]) == ("x", ["row 2", "row 3", "row 4"])


def session_forms(sessions: list[list[list[tuple[str, int, int]]]]) -> list[str | bytes | dict[str, bytes]]:
    def counted(parts: list[bytes]) -> bytes:
        return struct.pack("<Q", len(parts)) + b"".join(parts)

    def cobra(f: str, key: int, value: int) -> bytes:
        return (b"W" if f == "w" else b"R" + struct.pack(">Q", value or 0xbebeebee)) + struct.pack(">3Q", value, key, 7)

    return [
        "".join(f"{f}({k},{v},{i},{10 * i + j})\n" for i, s in enumerate(sessions) for j, t in enumerate(s) for f, k, v in t),
        "\n---\n".join("".join("[" + " ".join(f"k{k}{':' if f == 'w' else '='}={v or '?'}" for f, k, v in t) + "]" for t in s)
                       for s in sessions),
        json.dumps([[{"events": [{"Write" if f == "w" else "Read": {"variable": k, "version": v or None}} for f, k, v in t],
                      "committed": True} for t in s] for s in sessions]),
        json.dumps([[{"events": [[f, k, v or None] for f, k, v in t], "committed": True} for t in s] for s in sessions]),
        bytes(40) + 3 * counted([b"x"]) + counted([counted([
            counted([struct.pack("<?QQ?", f == "w", k, v, True) for f, k, v in t]) + b"\1" for t in s]) for s in sessions]),
        {f"T{i}.log": b"".join(b"S" + bytes(8) + b"".join(cobra(*step) for step in t) + b"C" + bytes(8) for t in s)
         for i, s in enumerate(sessions)}]


class TestNumbers(Case):
    def test_an_initial_value_with_a_point_matches_in_each_format(self) -> None:
        rows = [row(0, "read", 1.0, 1, 2), row(0, "write", 2.5, 3, 4), row(0, "read", 2.5, 5, 6)]
        edn = "".join("{{:process 0 :type :{type} :f :{f} :value {value}}}\n".format(**each) for each in events(rows))
        for form in (lines(rows), lines(events(rows)), table(rows), edn.replace("None", "nil")):
            self.expect(VALID, form, "", "--initial", "1.0")
            self.expect(INVALID, form, "", "--initial", "3.0")


class TestSessions(Case):
    def test_sessions_have_an_order_but_no_real_time(self) -> None:
        for form in session_forms([[[("w", 1, 13)]], [[("r", 1, 0)], [("r", 1, 13)]]]):
            self.expect(VALID, form, "neither real time")
        for form in session_forms([[[("w", 1, 13)], [("r", 1, 0)]]]):
            self.expect(INVALID, form, "-process")
        self.expect(UNKNOWN, "w(1,1,0,0)\nr(1,1,1,1)\n", "name the level with --model", "--model", "strict-serializable")
        elle = lines({"process": 0, "type": "ok", "value": [step]} for step in (["append", 1, 1], ["r", 1, []]))
        self.expect(VALID, elle)
        self.expect(INVALID, elle, "", "--model", "strong-session-serializable")

    def test_the_level_may_be_named(self) -> None:
        for skew in session_forms([[[("r", 1, 0), ("w", 2, 1)]], [[("r", 2, 0), ("w", 1, 2)]]]):
            self.expect(INVALID, skew)
            self.expect(VALID, skew, "", "--model", "strong-session-snapshot-isolation")

    def test_aborted_writes_must_not_be_read(self) -> None:
        self.expect(INVALID, "w(1,1,0,-1)\nr(1,1,1,0)\n", "G1a")
        self.expect(INVALID, "// two sessions\n---\n[x:=1]!\n-\n[x==1]\n", "G1a")

    def test_files_that_break_off_are_refused(self) -> None:
        for form in session_forms([[[("w", 1, 1)]]]):
            self.expect(REFUSED, {"T0.log": form["T0.log"][:-2]} if isinstance(form, dict) else form[:-2].rstrip())


def operation(f: str, asked: Any, answer: Any, outcome: str = "ok", **fields: Any) -> str:
    return lines({"process": 0, "type": kind, "f": f, "value": value, **fields}
                 for kind, value in (("invoke", asked), (outcome, answer)))


def send(*offsets: int, outcome: str = "ok") -> str:
    return operation("send", [["send", 9, at] for at in offsets], [["send", 9, [at, at]] for at in offsets], outcome)


def poll(*offsets: int, outcome: str = "ok", process: int = 0) -> str:
    return operation("poll", [["poll"]], [["poll", {9: [[at, at] for at in offsets]}]], outcome, process=process)


class TestKafka(Case):
    def test_jepsens_form(self) -> None:
        begun = send(0, 1, 3) + poll(0, 1, 3, process=1) + poll(0)
        rewind: Row = {"seek-to-beginning?": True}
        for code, history, says in (
                (VALID, begun + poll(1, outcome="fail") + poll(1, 3), ""),
                (INVALID, begun + poll(3), "poll skips"),
                (INVALID, begun + operation("assign", [9], [9]) + poll(0), "poll goes back"),
                (VALID, begun + operation("assign", [9], [9], **rewind) + poll(0), ""),
                (VALID, operation("subscribe", [9], [9]) + begun + poll(3), "consumers that use subscribe"),
                (INVALID, send(0, 1) + poll(1), "lost message"),
                (VALID, send(0, outcome="info") + send(1) + poll(1), ""),
                (UNKNOWN, send(0, 1) + poll(0), "final polls reach the end"),
                (INVALID, send(0, outcome="fail") + poll(0), "INVALID kafka"),
                (INVALID, send(1, 0), "send goes back"),
                (UNKNOWN, send(0) + send(0) + poll(0), "twice"),
                (INVALID, operation("txn", [["send", 9, 0], ["poll"]], [["send", 9, [0, 0]], ["poll", {9: [[0, 0]]}]]), "poll before the commit")):
            self.expect(code, history, says)

    def test_transactions_may_poll_each_other_in_a_chain_but_not_in_a_circle(self) -> None:
        for code, last_polls, says in ((VALID, {}, ""), (INVALID, {1: [[0, 0]]}, "G1c")):
            events = [operation("txn", [["send", key, 0], ["poll"]], [["send", key, [0, 0]], ["poll", polled]], process=key)
                      .splitlines(True) for key, polled in ((1, {2: [[0, 0]]}), (2, {3: [[0, 0]]}), (3, last_polls))]
            at_once = "".join(pair[side] for side in (0, 1) for pair in events)
            self.expect(code, at_once + operation("poll", [["poll"]], [["poll", {1: [[0, 0]]}]]), says)

    def test_time_grows_with_the_log(self) -> None:
        def seconds(messages: int) -> float:
            turn = (operation("send", {"key": "k", "msg": 7}, {"offset": 7}) + operation("commit", {"k": 7}, {"k": 7})
                    + operation("poll", {"k": 7}, {"k": [[7, 7]]}, final=True) + operation("assign", {"k": 0}, {"k": 7}))
            before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
            self.expect(VALID, "".join(turn.replace("7", str(i)) for i in range(messages)), "", "--checker", "kafka")
            return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before

        assert seconds(16000) < 64 * seconds(1000)


def etcd_txn(step: Row, revision: int, expects: int | None = None, refused: bool = False) -> Row:
    conditions = [] if expects is None else [{"Key": "k", "ExpectedRevision": expects}]
    answer = {"Failure": refused, "Results": [] if refused else [{"Deleted": int("Delete" in step)}]}
    return {"Input": {"Type": "txn", "Txn": {"Conditions": conditions, "OperationsOnSuccess": [step]}},
            "Output": {"Txn": answer, "Revision": revision} if revision else {"Error": "timed out"}}


def etcd_range(revision: int, value: str = "", modified: int = 0, at: int = 0) -> Row:
    pairs = [{"Key": "k", "Value": {"Value": value}, "ModRevision": modified}] if value else []
    return {"Input": {"Type": "range", "Range": {"Start": "a", "End": "z", "Revision": at}},
            "Output": {"Range": {"KVs": pairs, "Count": len(pairs)}, "Revision": revision}}


class TestNumberedOperations(Case):
    @staticmethod
    def history(*each: tuple[int, str, str]) -> str:
        return lines(calls(*({"op": op, "value": value, "output": output} for op, value, output in each)))

    def test_the_user_says_what_the_numbers_mean(self) -> None:
        for read, code in ("49249", VALID), ("49", INVALID):
            history = self.history((1, "49", ""), (2, "249", ""), (0, "", "49249"), (0, "", read))
            self.expect(UNKNOWN, history, "--operation 0=NAME --operation 1=NAME --operation 2=NAME")
            self.expect(code, history, "", "--operation", "0=get", "--operation", "1=put", "--operation", "2=append")

    def test_reads_may_carry_an_unused_value(self) -> None:
        named = "--operation", "0=get", "--operation", "1=put"
        for read, code in ("b", VALID), ("a", INVALID):
            history = self.history((1, "a", ""), (1, "b", ""), (0, "c", read))
            self.expect(UNKNOWN, history, "--operation 0=NAME")
            self.expect(UNKNOWN, history, "--ignore input-of-reads", *named)
            self.expect(code, history, "the input of reads is ignored", *named, "--ignore", "input-of-reads")


class TestCorrections(Case):
    def test_an_append_may_return_a_later_value(self) -> None:
        appends = [row(0, "append", "a", 1, 4) | {"output": "ab"}, row(1, "append", "b", 2, 3) | {"output": "ab"}]
        history = lines([*appends, row(0, "read", "ab", 5, 6)])
        self.expect(UNKNOWN, history, "--append-output ignored")
        self.expect(VALID, history, "the output of appends is ignored", "--append-output", "ignored")
        self.expect(INVALID, history, "", "--append-output", "exact")
        self.expect(INVALID, lines([*appends, row(0, "read", "a", 5, 6)]))

    def test_a_refusal_that_a_flag_misses_is_no_success(self) -> None:
        history = lines([row(0, "cas", ["x", "y"], 1, 2) | {"output": {"mismatch": None}}, row(0, "write", "a", 3, 4),
                         row(0, "cas", ["x", "y"], 5, 6) | {"output": {"mismatch": "a"}}, row(0, "read", "a", 7, 8),
                         row(0, "cas", ["a", "y"], 9, 10) | {"output": True}])
        self.expect(UNKNOWN, history, "--model ./PROGRAM", "--refused", "output.mismatch=*")
        self.expect(VALID, history, "", "--refused", "*mismatch*")

    def test_a_field_in_an_impossible_role_is_refused(self) -> None:
        history = lines({"start": 2 * i, "end": 2 * i + 1, **one} for i, one in enumerate[Row](
            [{"op": "put", "value": "a"}, {"op": "put", "value": "b"}, {"op": "get", "present": True, "saw": "a"}]))
        self.expect(REFUSED, history, "cannot be the key", "--field", "key=saw")
        self.expect(REFUSED, history, "--field output=NAME", "--ignore", "saw")
        self.expect(INVALID, history, "", "--field", "output=saw")

    def test_flags_apply_to_edn(self) -> None:
        for success, code in ("false", VALID), ("true", INVALID):
            history = "".join(f'{{:process 0, :type :invoke, :key "k", :f {call}}}\n{{:process 0, :type :ok, :key "k", :f {answer}}}\n'
                              for call, answer in ((':set, :value "a"', ":set"), (":get", ':get, :value "a"'),
                                                   (':cas, :value "c", :oldValue "b"', f':cas, :success "{success}"'),
                                                   (':cas, :value "d", :oldValue "a"', ':cas, :success "true"')))
            self.expect(UNKNOWN, history, "--field ROLE=NAME")
            self.expect(code, history, "", "--field", "expected=oldValue")
            self.expect(code, f"[{history}]", "", "--field", "expected=oldValue")
            self.expect(REFUSED, f"[{history}", "", "--field", "expected=oldValue")

    def test_times_in_edn_may_have_a_fraction(self) -> None:
        for seen, code in (2, VALID), (1, INVALID):
            rows = events([row(0, "write", 1, 0.5, 1), row(0, "read", seen, 3.5, 4), row(1, "write", 2, 2, 2.5)])
            for form in "{time} : {{{}}}\n", "{{{}, :time {time}}}\n":
                fields = ":process {process}, :type :{type}, :f :{f}, :value {value}"
                self.expect(code, "".join(form.format(fields.format(**one), **one) for one in rows).replace("None", "nil"))

    def test_the_first_write_may_delete(self) -> None:
        self.expect(VALID, lines(events([row(0, "write", None, 1, 2), row(0, "write", 1, 3, 4) | {"output": 1}, row(0, "read", 1, 5, 6)])))


class TestEtcd(Case):
    def test_reports(self) -> None:
        a, b = ({"Type": "put-operation", "Put": {"Key": "k", "Value": {"Value": value}, "LeaseID": 5}} for value in "ab")
        delete = {"Type": "delete-operation", "Delete": {"Key": "k"}}
        revoke: Row = {"Input": {"Type": "leaseRevoke", "LeaseRevoke": {"LeaseID": 5}}, "Output": {"Revision": 3}}
        for code, says, later in (
                (VALID, "watches", [etcd_txn(b, 3, 2), etcd_range(3, "a", 2, at=2), etcd_txn(delete, 4), etcd_range(4)]),
                (VALID, "", [etcd_txn(b, 0), etcd_range(2, "a", 2), etcd_range(3, "b", 3)]),
                (VALID, "may explain", [etcd_txn(delete, 0), etcd_range(3)]),
                (VALID, "", [revoke, etcd_range(3)]),
                (INVALID, "outlives its lease", [revoke, etcd_range(3, "a", 2)]),
                (INVALID, "revision goes back", [etcd_range(1)]),
                (INVALID, "from the future", [etcd_range(3, "a", 2)]),
                (INVALID, "two writes", [etcd_txn(b, 2)]),
                (INVALID, 'put of "b" to "k" (client-1/operations.json:1, Call 2, Return 3)', [etcd_txn(b, 2)]),
                (INVALID, "wrong state", [etcd_range(2)]),
                (INVALID, "wrong state", [etcd_range(2, "b", 2)]),
                (INVALID, "wrong state", [etcd_txn(b, 0, 0), etcd_range(3, "b", 3)]),
                (INVALID, "wrong state of a key", [etcd_txn(b, 2, 2, refused=True)])):
            self.expect(code, {
                f"client-{i}/operations.json": json.dumps({"ClientId": i, **one, "Call": 2 * i, "Return": 2 * i + 1},
                                                          indent=2).encode()
                for i, one in enumerate([etcd_txn(a, 2), *later])}, says)
        self.expect(UNKNOWN, lines([etcd_range(9, "a", 2) | {"Call": 1, "Return": 2}]), "? unknown etcd")

    def test_watches(self) -> None:
        def put(key: str, value: str) -> Row:
            return {"Type": "put-operation", "Put": {"Key": key, "Value": {"Value": value}}}

        def event(revision: int, value: str = "", key: str = "k") -> Row:
            kind = "put-operation" if value else "delete-operation"
            return {"Type": kind, "Key": key, "Value": {"Value": value}, "Revision": revision, "IsCreate": bool(value)}

        both = etcd_txn(put("k", "b"), 0)  # its revision is known only from the watch
        both["Input"]["Txn"]["OperationsOnSuccess"] += [put("k2", "c"), put("j", "d")]
        writes = [etcd_txn(put("k", "a"), 2), etcd_txn({"Type": "delete-operation", "Delete": {"Key": "k"}}, 3), both]
        operations = "".join(json.dumps({"ClientId": 1, **one, "Call": 2 * i, "Return": 2 * i + 1}) for i, one in enumerate(writes))
        a, gone, b, c = event(2, "a"), event(3), event(4, "b"), event(4, "c", "k2")
        cases: list[tuple[int, str, int, list[list[Row] | int]]] = [  # a number is a progress notification
            (VALID, "", 2, [[a], 2, [gone | {"PrevValue": {"Value": {"Value": "a"}, "ModRevision": 2}}, b, c], 4]),
            (VALID, "", 0, [[gone]]),
            (VALID, "", 2, []),
            (INVALID, "missing event", 2, [[a, b, c]]),
            (INVALID, "client-2/watch.json:1", 2, [[gone]]),
            (INVALID, "missing event", 0, [1, [a], 3]),
            (INVALID, "missing event", 4, [[b]]),
            (INVALID, "duplicate event", 2, [[a], [a]]),
            (INVALID, "reordered events", 2, [[gone, a]]),
            (INVALID, "watch goes back", 3, [[a, gone]]),
            (INVALID, "split revision", 4, [[b], [c]]),
            (INVALID, "wrong progress", 2, [2, [a]]),
            (INVALID, "wrong progress", 2, [[a, gone], 2]),
            (INVALID, "event of another key", 4, [[b, c, event(4, "d", "j")]]),
            (INVALID, "wrong state", 2, [[event(2, "z")]]),
            (INVALID, "wrong state", 2, [[a | {"IsCreate": False}, gone, b, c]]),
            (INVALID, "wrong state", 3, [[gone | {"PrevValue": {"Value": {"Value": "z"}, "ModRevision": 2}}]]),
        ]
        for code, says, start, responses in cases:
            watch = {"Request": {"Key": "k", "WithPrefix": True, "Revision": start}, "Responses": [
                {"Time": 9, "Events": each} if isinstance(each, list) else {"Time": 9, "IsProgressNotify": True, "Revision": each}
                for each in responses]}
            twice = 2 * json.dumps(watch, indent=2)
            self.expect(code, {"client-1/operations.json": operations.encode(), "client-2/watch.json": twice.encode()}, says)
        self.expect(INVALID, {"client-1/operations.json": operations.encode("utf-16"), "client-2/watch.json": twice.encode("utf-8-sig")})
        self.expect(254, {"client-1/operations.json": operations.encode(), "client-2/watch.json": b"{}"}, "expected a watch")


Step = tuple[Any, ...]  # f, input, output; then the outcome and the key, unless they are "ok" and "k"


def in_every_format(*steps: Step) -> list[str]:
    """Returns sequential operations as events in JSON and EDN, and as rows in JSON and CSV."""
    def edn(value: Any) -> str:
        if isinstance(value, dict):
            return "{" + " ".join(f":{k} " + (f":{v}" if k in ("type", "f") else edn(v)) for k, v in value.items()) + "}"
        return "[" + " ".join(map(edn, value)) + "]" if isinstance(value, list) else "nil" if value is None else json.dumps(value)

    rows: list[Row] = [{"process": 0, "outcome": "ok", "key": "k", "start": 10 * at + 1, "end": 10 * at + 5}
                       | dict(zip(("f", "input", "output", "outcome", "key"), step)) for at, step in enumerate(steps)]
    apart = [{"type": kind, "process": 0, "f": one["f"], "key": one["key"], "value": one[part]}
             for one in rows for kind, part in (("invoke", "input"), (one["outcome"], "output"))]
    return [lines(apart), "".join(edn(one) + "\n" for one in apart), lines(rows), table(rows)]


class TestWhatWasNotRead(Case):
    def everywhere(self, code: int, steps: list[Step], says: str = "", *flags: str) -> None:
        for form in in_every_format(*steps):
            print(flags)
            self.expect(code, form, says, *flags)

    def test_writes_need_values(self) -> None:
        history = "op,seq,start,end\nwrite,1,1,2\nwrite,2,3,4\nread,1,5,6\n"
        self.expect(UNKNOWN, history, "--field value=NAME")
        self.expect(INVALID, history, "", "--field", "value=seq")
        self.expect(UNKNOWN, "op,value,seq,start,end\nwrite,1,,1,2\nread,,1,5,6\n", "valid with --field output=seq")
        for flag in ("--model=register", "--model=kv", "--checker=regular", "--checker=causal", "--checker=sessions"):
            self.everywhere(UNKNOWN, [("write", None, None), ("read", None, None)], "no write has a value", flag)
        self.everywhere(UNKNOWN, [("put", "", ""), ("get", None, "")], "no put has a value")
        self.everywhere(UNKNOWN, [("cas", [None, None], True), ("read", None, None)], "no cas has a value")
        self.everywhere(UNKNOWN, [("txn", [[f, "x", None]], [[f, "x", None]]) for f in "wr"], "[f, key, value]")
        self.everywhere(UNKNOWN, [("add", 1, None), ("add", None, None), ("read", None, 1)], "--field input=NAME")
        self.everywhere(UNKNOWN, [("echo", None, None)], "--field input=NAME")
        self.everywhere(VALID, [("write", None, None), ("write", 1, None), ("read", None, 1)])

    def test_answers_need_the_form_that_the_checker_reads(self) -> None:
        watched: list[Step] = [("write", "a", {"revision": 2}), ("watch", {"from": 1}, {"events": [[2, "a"]]})]
        self.everywhere(VALID, watched, "", "--checker=watch")
        odd: list[Step] = [("write", "b", 3), ("write", "b", {"revision": "r3"}), ("delete", None, {"rev": 3}),
                           ("put", "b", {"revision": 3}), ("watch", 1, {"events": []}), ("watch", {"from": 1}, [[2, "z"]]),
                           ("watch", {"from": 1}, {"events": [{"revision": 2}]})]
        for step in odd:
            self.everywhere(UNKNOWN, [*watched, step], "? unknown", "--checker=watch")
        self.everywhere(UNKNOWN, [("append", "a", None), ("read", None, ["a"])], "[offset, record]", "--checker=log")
        self.everywhere(UNKNOWN, [("read", None, {"term": 1, "leader": 2})], "=NAME", "--checker=election")
        self.everywhere(UNKNOWN, [("add", 1, None), ("sub", 1, None), ("read", None, 1)], '"sub"', "--checker=counter")

    def test_the_answer_of_an_addition_is_not_dropped(self) -> None:
        cases: list[list[Step]] = [[("add", 1, 7), ("read", None, 1)], [("add", 1, False), ("read", None, [1])],
                                   [("enqueue", 1, 7), ("dequeue", None, 1)]]
        for steps in cases:
            self.everywhere(UNKNOWN, steps, "--ignore output-of-writes")
            self.everywhere(VALID, steps, "the output of writes is ignored", "--ignore=output-of-writes")
        self.everywhere(INVALID, [("add", 1, 1), ("add", 1, 2), ("read", None, 1)])
        full: list[Step] = [("add", 1, True), ("add", 2, False), ("read", None, [1])]
        self.everywhere(UNKNOWN, full, "--failed TEXT")
        self.everywhere(VALID, full, "", "--failed=false")
        self.expect(UNKNOWN, lines(calls({"op": "add", "value": 1, "total": 7}, {"op": "read", "value": 1})), "--ignore total")

    def test_the_answer_of_a_refusal_is_not_dropped(self) -> None:
        refusals: list[Row] = [{"op": "cas", "old": "z", "new": "c", "swapped": False}, {"op": "setnx", "value": "c", "applied": False},
                               {"op": "cas", "old": "z", "new": "c", "outcome": "fail", "error": "mismatch"}]
        for refusal in refusals:
            success = {name: {"z": "b", "fail": "ok", False: True}.get(value, value) for name, value in refusal.items()}
            success |= {"error": None} if refusal["op"] == "cas" else {"key": "y"}
            fresh, stale = (lines(calls(put("a"), put("b"), get("b"), refusal | {"output": held}, success)) for held in "ba")
            self.expect(VALID, fresh)
            self.expect(UNKNOWN, stale, "invalid with --cas-output exact")
            self.expect(INVALID, stale, "", "--cas-output=exact")
            self.expect(VALID, stale, "", "--cas-output=ignored")
            self.expect(UNKNOWN, stale.replace("output", "actual"), "--ignore actual")
        written: list[Step] = [("write", 2, 2), ("cas", [2, 3], [2, 3]), ("read", None, 3)]
        self.everywhere(UNKNOWN, [*written, ("cas", [8, 9], 2, "fail")], "--cas-output exact")
        for code, found in ((VALID, 3), (INVALID, 2)):
            self.everywhere(code, [*written, ("cas", [8, 9], found, "fail")], "", "--cas-output=exact")
            self.everywhere(code, [*written, ("cas", [8, 9], {"held": found})])

    def test_a_first_value_that_nobody_wrote_needs_a_flag(self) -> None:
        cases: list[tuple[str, list[Step]]] = [
            ("0", [("read", None, 0), ("cas", [0, 5], True), ("read", None, 5)]),
            ("7", [("cas", [1, 2], False), ("cas", [7, 5], True), ("read", None, 5)]),
            ('"v0"', [("get", None, "v0"), ("put", "v1", None), ("get", None, "v1")]),
            ("100", [("read", None, 100), ("add", 1, None), ("read", None, 101)]),
            ("[7]", [("read", None, [7]), ("add", 1, None), ("read", None, [1, 7])]),
            ("0", [("txn", [["r", "x", None], ["w", "x", 1]], [["r", "x", 0], ["w", "x", 1]])])]
        for first, steps in cases:
            self.everywhere(UNKNOWN, steps, "--initial")
            self.everywhere(VALID, steps, "", "--initial", first)
            self.everywhere(INVALID, steps, "", "--initial", "null")
        self.everywhere(VALID, [*cases[0][1], ("write", 0, 0), ("read", None, 0)], "", "--absent=0")
        loaded: list[Step] = [("read", None, 7), ("read", None, 8, "ok", "j"), ("write", 1, 1)]
        self.everywhere(UNKNOWN, loaded, "a write of what each key held")
        self.everywhere(INVALID, [*loaded, ("read", None, 7)])
        self.everywhere(INVALID, [*loaded, ("read", None, 9, "ok", "j")])
        self.everywhere(INVALID, [("read", None, None), *loaded])
        self.everywhere(INVALID, [("read", None, 1), ("write", 1, 1)])

"""Key-value histories, models and workloads as programs, and the recorders of the manual."""

import csv
import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from support.programs import InFolder, expect_exit

ROOT = Path(__file__).resolve().parents[2]
STARTERS = ROOT / "docs/examples/models"
LOOP = "".join((STARTERS / "model.py").read_text().partition("for line in")[1:])
VALID, INVALID, UNKNOWN, REFUSED = 0, 1, 2, 254
Call = tuple[Any, ...]  # f, input, output, and perhaps more fields
PUT, GET = ("put", "a", None), ("get", None, "a")


def block(page: str, language: str, number: int = 1) -> str:
    return (ROOT / "docs" / page).read_text().split(f"```{language}\n")[number].split("```")[0]


def at(value: str, version: int) -> dict[str, Any]:
    return {"value": value, "version": version}


class Case(InFolder):
    def expect(self, code: int, *command: str | Path, given: str = "") -> str:
        done = subprocess.run(command, cwd=self.folder, input=given, capture_output=True, text=True)
        expect_exit(done.returncode, code, f"{command}\n{given}\n{done.stdout}{done.stderr}")
        return " ".join((done.stdout + done.stderr).split())

    def check(self, code: int, calls: list[Call], *flags: str) -> str:
        """The calls follow one another. An output of ... never comes."""
        lines = []
        for process, (f, given, output, *more) in enumerate(calls):
            same = {"process": process, "f": f, "key": "k"} | dict(*more)
            lines.append(same | {"type": "invoke", "value": given})
            lines += [] if output is ... else [same | {"type": "ok", "value": output}]
        return self.expect(code, "harness", "check", "-", *flags, given="".join(json.dumps(line) + "\n" for line in lines))

    def model(self, functions: str) -> str:
        (self.folder / "model.py").write_text(f"import json, sys\ndef init(): return 0\n{functions}\n{LOOP}")
        return f"--model={sys.executable} model.py"

    def judges_etcd_logs(self, model: str, every: int) -> None:
        corpus = ROOT / "tests/checkers/corpus"
        rows = [row for row in csv.reader((corpus / "verdicts.tsv").read_text().splitlines(), delimiter="\t") if "etcd/" in row[0]]
        for verdict, code in (("valid", VALID), ("invalid", INVALID)):
            files = [row[0] for row in rows if row[4] == verdict][::every]
            assert files
            for file in files:  # the labels are about linearizability, also where no cas has succeeded
                self.expect(code, "harness", "check", corpus / file, "--model", model, "--checker", "linearizable")


class TestStory(Case):
    def test_it_marks_the_read_that_its_first_sentence_blames(self) -> None:
        model = self.model('def step(n, op): return [n + op["input"]] if op["f"] == "order" else [n] * (op["output"] == n)')
        events = [(0, "invoke", "order", 4), (0, "ok", "order", 4),
                  (1, "invoke", "read", None), (2, "invoke", "read", None), (1, "ok", "read", 8), (2, "ok", "read", 8)]
        (self.folder / "history.jsonl").write_text(
            "".join(json.dumps(dict(zip(("process", "type", "f", "value"), each))) + "\n" for each in events))
        results = subprocess.run(["harness", "check", "history.jsonl", model, "--json"], cwd=self.folder, capture_output=True)
        (self.folder / "results.json").write_bytes(results.stdout)
        story = self.expect(VALID, "harness", "story", ".")
        assert re.findall(r"✗ process (\d)", story) == re.findall(r"^Process (\d)'s", story) == ["1"]


@pytest.mark.together
class TestKeyValue(Case):
    def test_each_answer_is_judged(self) -> None:
        versions: list[Call] = [("put", at("a", 0), "OK"), ("get", None, at("a", 1))]
        cases: list[tuple[list[Call], str, Any, Any, Any]] = [  # what came before, f, input, the right output, a wrong one
            ([PUT, ("delete", None, None)], "get", None, None, "a"),
            ([("SET", 1, "OK"), ("DEL", None, 1), ("DEL", None, 0)], "DEL", None, 0, 1),
            ([PUT, ("append", "b", "a")], "append", "c", "ab", "a"),
            ([PUT, ("append", "b", "ab")], "append", "c", "abc", "ac"),
            ([("append", "x", ""), ("append", "x", "x")], "append", "x", "xx", "xxx"),
            ([PUT, ("del", None, 1)], "del", None, 0, 1),
            ([PUT, ("del", None, "1")], "del", None, "0", "1"),
            ([("setnx", "a", "OK")], "setnx", "b", None, "OK"),
            ([("putIfAbsent", "a", None)], "putIfAbsent", "a", "a", None),
            ([("setnx", "a", True)], "setnx", "b", None, True),
            ([("cas", ["a", "b"], None), PUT, ("cas", ["a", "b"], True)], "cas", ["b", "c"], True, None),
            ([("read", None, ""), ("write", 1, None)], "read", None, 1, ""),
            ([("put", 1, None), ("get", None, 1), ("get", None, "ErrNoKey", {"key": "j"})], "get", None, 1, "ErrNoKey"),
            ([("put", at("a", 0), 1), ("get", None, at("a", 1)), ("put", at("b", 1), 1)], "put", at("c", 1), 0, 1),
            ([], "cas", [None, "a"], True, False),
            ([PUT], "append", "bc", 3, 2),
            ([PUT], "append", "bc", "3", "2"),
            ([PUT], "append", "é", 2, 4),
            ([("setnx", "a", "ok")], "setnx", "b", None, "ok"),
            ([("put", "7", None)], "append", "8", "7", "9"),
            (versions, "put", at("b", 5), "ErrVersion", "ErrNoKey"),
            ([*versions, ("put", at("b", 1), "ErrMaybe"), versions[1]], "get", None, at("a", 1), at("b", 2)),
            ([PUT], "cas", ["a", "b"], True, False),
            ([("write", 4, 4), ("cas", [4, 1], True)], "cas", [2, 3], False, True),
            ([("CompareAndSwap", {"from": None, "to": 1}, True)], "CompareAndSwap", {"from": 2, "to": 3}, False, True),
            ([("cas", [None, "a"], True), ("cas", ["a", "b"], ...)], "get", None, "b", "c"),
            ([("putIfAbsent", "a", True)], "put_if_absent", "b", False, True),
            (versions, "put", at("b", 0), "ErrVersion", "OK"),
            (versions, "put", at("b", 1), 2, False),
            ([*versions, ("put", at("b", 1), "ErrMaybe")], "get", None, at("b", 2), at("b", 3)),
            ([("put", "a", None, {"version": 0})], "get", None, at("a", 1), at("", 0)),
            ([("put", at("a", 7), None), ("put", at("b", 3), None)], "get", None, at("b", 3), at("a", 7)),
        ]
        for before, f, given, right, wrong in cases:
            print(before, f)
            self.check(VALID, [*before, (f, given, right)])
            self.check(INVALID, [*before, (f, given, wrong)])

    def test_a_large_first_value_does_not_hide_the_format(self) -> None:
        large = "a" * 200_000
        rows = [{"f": "put", "input": large, "start": 1, "end": 2}, {"f": "get", "output": large, "start": 3, "end": 4}]
        for text in json.dumps(rows, indent=1), "\n".join(map(json.dumps, rows)):
            self.expect(VALID, "harness", "check", "-", given=text)

    def test_what_would_be_ignored_is_named(self) -> None:
        for field in ("ttl", "ifMatch", "table"):
            for shown in ("a", None):
                assert field in self.check(UNKNOWN, [(*PUT, {field: 1}), ("get", None, shown)])
        for field, value in (("error", "timeout"), ("error", 503), ("lastError", "EOF"), ("mode", "NX"), ("version", 0)):
            assert field in self.check(UNKNOWN, [PUT, ("put", "b", None, {field: value}), GET])
        assert "answer" in self.check(UNKNOWN, [("put", "a", "before"), GET])
        assert "answer" in self.check(UNKNOWN, [("append", "a", 0), GET])
        for status in (1, "1", 200):
            assert "answer" in self.check(UNKNOWN, [("append", "a", status), ("append", "b", status)])
        assert "version" in self.check(UNKNOWN, [("put", at("a", 0), None), ("put", at("b", 5), None)])
        self.check(VALID, [("put", at("a", 1), None), ("get", None, at("a", 1))])
        for key in ("id", "address"):
            assert key in self.check(UNKNOWN, [(*call, {"key": None, key: 7}) for call in (PUT, GET)])
        self.check(VALID, [(*call, {"key": None, "id": i, "address": "10.0.0.1", "ok": True}) for i, call in enumerate((PUT, GET))])
        assert "answer" in self.check(UNKNOWN, [PUT, ("delete", None, 0), ("get", None, None)])
        for version in (0, 17):
            assert "version" in self.check(UNKNOWN, [("put", at("a", 0), None), ("get", None, at("a", version))])
        assert "returns false" in self.check(UNKNOWN, [("acquire", None, True), ("acquire", None, False)], "--model=mutex")
        assert 'not tested operations with the field "table"' in self.check(VALID, [(*PUT, {"table": 1}), GET], "--model=kv")
        self.check(VALID, [(*PUT, {"node": "n1", "latencyMs": 3, "request_id": 7}), GET])


@pytest.mark.together
@pytest.mark.slow
class TestPrograms(Case):
    def test_starters(self) -> None:
        self.judges_etcd_logs(f"{sys.executable} {STARTERS}/model.py", 2)
        self.judges_etcd_logs(f"{STARTERS}/model.mjs", 20)

    def test_starters_judge_a_refused_cas_and_long_integers(self) -> None:
        for model in (f"--model={sys.executable} {STARTERS}/model.py", f"--model={STARTERS}/model.mjs"):
            self.check(VALID, [PUT, ("cas", ["b", "c"], False), GET], model)
            self.check(INVALID, [PUT, ("cas", ["a", "c"], False)], model)
            self.check(INVALID, [("put", 2**60 + 1, None), ("get", None, 2**60 + 2)], model)

    def test_a_model_gets_fields_that_may_be_more_than_bookkeeping(self) -> None:
        model = self.model("def step(state, op): return [1] * (not state or op['mode'] == 'shared')")
        for code, mode in ((VALID, "shared"), (INVALID, "exclusive")):
            self.check(code, [("lock", None, 1, {"mode": "exclusive"}), ("lock", None, 1, {"mode": mode})], model)

    def test_the_queue_of_the_manual(self) -> None:
        model = self.model(block("guides/models.md", "python") + "def describe_state(state): return f'{len(state)} waiting'")
        two: list[Call] = [("enqueue", 1, None), ("enqueue", 2, None)]
        self.check(VALID, [*two, ("dequeue", None, ...), ("dequeue", None, 2)], model)
        assert "2 waiting" in self.check(INVALID, [*two, ("dequeue", None, 2)], model)
        self.check(UNKNOWN, two, model)

    def test_an_answer_that_could_have_been_wrong_is_evidence(self) -> None:
        model = self.model("def step(state, op): return [state] * (op['output']['lost'] or op['output']['sum'] == state)")
        self.check(VALID, [("total", None, {"lost": False, "sum": 0})], model)

    def test_hard_keys_do_not_hide_a_violation_of_another(self) -> None:
        rows: list[dict[str, Any]] = []
        for key in "a", "b":  # no order of these begins at 0, which only trying all shows
            pairs = [[old, new] for old in range(8) for new in range(8) if old != new][1:]
            rows += [{"f": "write", "key": key, "input": 0, "start": 0, "end": 1}]
            rows += [{"f": "cas", "key": key, "input": pair, "start": 2, "end": 3} for pair in pairs]
        rows += [{"f": "write", "key": "z", "input": value, "start": value, "end": value + 1} for value in (10, 20)]
        rows += [{"f": "read", "key": "z", "output": 10, "start": 30, "end": 31}]
        for model in "cas-register", f"{sys.executable} {STARTERS}/model.py":
            said = self.expect(INVALID, "harness", "check", "-", "--checker=linearizable", "--model", model, "--time-budget=15",
                               given=json.dumps(rows))
            assert re.search(r"INVALID linearizable 1 .*; 2 ", said), "the other two keys are left undecided"

    def test_pairs_are_not_taken_for_keys(self) -> None:
        model = self.model("def step(state, op): return [op['input'][1]] if op['input'][0] == state else []")
        lines = [{"process": 0, "type": kind, "f": "move", "value": [i, i + 1]} for i in (0, 1) for kind in ("invoke", "ok")]
        self.expect(VALID, "harness", "check", "-", model, given=json.dumps(lines))

    def test_a_broken_model_is_told(self) -> None:
        for functions, told in (
            ("def step(s, op): return [1 / (op['f'] != 'get')]", r'exited without answering \S*:\[\[0,{"f":"get"[^{]*$'),
            ("def step(s, op): return True", "must be a list of states"),
            ("def step(s, op): print('hello'); return [s]", "log to standard error"),
            ("import random\ndef step(s, op): return [random.randrange(2)]", "not deterministic"),
            ("def effect(op): return 'read'\ndef step(s, op): return [1]", "changes the state"),
            ("", "does not define the function step"),
            ("import signal\ndef step(s, op): signal.pause()", "did not answer within 10 s"),
        ):
            assert re.search(told, self.check(REFUSED, [PUT, GET], self.model(functions)))
        assert "No such file" in self.check(REFUSED, [PUT], "--model=./missing")


@pytest.mark.together
@pytest.mark.slow
class TestWorkloads(Case):
    COUNTER = """
def draw(process, seed, last): return {"f": "add", "key": "counter:1", "input": 2} if seed % 2 else {"f": "read", "key": "counter:1"}
def effect(op): return "read" if op["f"] == "read" else None
def step(state, op): return [state + op["input"]] if op["f"] == "add" else [state] * ((op["output"] or 0) == state)
"""

    def run_store(self, code: int, lie: str, *flags: str) -> str:
        liars, python = ROOT / "tests/liars", [sys.executable, "-BS"]
        for journal in self.folder.glob("journal*"):
            journal.unlink()
        commands = {"node": [f"{liars}/node.py", lie, "all", "{folder}/journal", "{name}", "{ip}:{port}"],
                    "client": [f"{liars}/client.py", lie], "workload": ["{folder}/model.py"], "model": ["{folder}/model.py"]}
        (self.folder / "t.toml").write_text(
            'workloads = ["counter", "custom"]\npromises = "linearizable"\nsettle_seconds = 0\nstop_seconds = 0\n'
            + "".join(f"[{name}]\ncommand = {json.dumps(python + words)}\n" for name, words in commands.items()))
        usual = "--target t.toml --workload custom --concurrency 3 --time-limit 1500ms --seed 1".split()
        return self.expect(code, "harness", "run", *usual, *flags)

    def test_a_liar_is_caught_and_an_honest_store_passes(self) -> None:
        model, kills = self.model(self.COUNTER), "--nemesis kill --kill all --nemesis-interval 1500ms".split()
        self.run_store(VALID, "honest", *kills)
        assert "--model" in self.expect(UNKNOWN, "harness", "check", "store/latest")
        self.expect(VALID, "harness", "check", "store/latest", model)
        self.run_store(INVALID, "forgets-all", "--schedule", "store/latest")

    def test_a_broken_program_is_told(self) -> None:
        self.model("def draw(*_): return 7")
        assert "draw returned 7" in self.run_store(REFUSED, "honest")


class TestOtherTools(Case):
    @pytest.mark.long("soak")
    def test_the_starter_in_go(self) -> None:
        self.expect(0, "go", "build", STARTERS / "model.go")
        self.judges_etcd_logs("./model", 1)

    @pytest.mark.long("databases")
    def test_a_fenced_lock_on_etcd(self) -> None:
        etcd = ROOT / "docs/examples/etcd"
        target = (etcd / "fenced-lock.toml").read_text().replace("{folder}", str(etcd))
        for code, text in ((VALID, target), (INVALID, target.replace('"{timeout}"', '"{timeout}", "--no-fence"'))):
            (self.folder / "t.toml").write_text(text)
            self.expect(code, "harness", "run", "--target=t.toml", "--nemesis=pause", "--seed=1", "--rate=100")

    @pytest.mark.long("soak")
    def test_recorders(self) -> None:
        jars = ":".join(f"/usr/share/java/{name}.jar" for name in ("gson", "junit4"))
        sources = {
            "test_it.py": block("guides/test-suites.md", "python") + """
def test_it():
    h = History(); h.record("put", "x", "a", lambda: None); h.record("get", "x", None, lambda: "SHOWN"); h.check()""",
            "it_test.go": 'package it\nimport ("bytes"; "encoding/json"; "os"; "os/exec"; "sync"; "testing"; "time")\n'
            + block("guides/test-suites.md", "go") + """func TestIt(t *testing.T) {
                var h History; h.Record("put", "x", "old", func() (any, error) { return nil, nil })
                h.Record("put", "x", "a", func() (any, error) { return nil, os.ErrDeadlineExceeded })
                h.Record("get", "x", nil, func() (any, error) { return "a", nil })
                h.Record("get", "x", nil, func() (any, error) { return "SHOWN", nil }); h.Check(t) }""",
            "It.java": "import java.util.*; import java.util.concurrent.*; import com.google.gson.Gson;"
            + block("guides/test-suites.md", "java") + """public class It { @org.junit.Test public void it() throws Exception {
                var h = new History(); h.record("put", "x", "a", () -> null); h.record("get", "x", null, () -> "SHOWN");
                h.check(); } }""",
        }
        junit = f"javac -cp {jars} It.java && java -cp .:{jars} org.junit.runner.JUnitCore It"
        for code, shown in ((0, "a"), (1, "other")):
            for name, source in sources.items():
                (self.folder / name).write_text(source.replace("SHOWN", shown))
            for command in ("pytest-3", "go test it_test.go", junit):
                said = self.expect(code, "sh", "-c", command)
                assert ("INVALID" in said) == (code == 1), f"{command}: {said}"

    @pytest.mark.long("soak")
    def test_callers_of_the_search_of_crdts(self) -> None:
        counter = (ROOT / "docs/examples/reconcile/counter.py").read_text()
        (self.folder / "test_it.py").write_text("import subprocess\n" + block("guides/test-suites.md", "python", 2))
        (self.folder / "it_test.go").write_text('package it\nimport ("os/exec"; "testing")\n' + block("guides/test-suites.md", "go", 2))
        (self.folder / "counter").write_text("#!/bin/sh\nexec python3 counter.py\n")
        (self.folder / "counter").chmod(0o755)
        for code, source in ((0, counter), (1, counter.replace("max(entry, state.get(actor, entry))", "entry"))):
            (self.folder / "counter.py").write_text(source)
            for command in ("pytest-3", "go test -count=1 it_test.go"):
                assert ("must show" in self.expect(code, "sh", "-c", command)) == (code == 1), command

"""Jepsen's files follow the same rules as rows do, through the whole program."""

import json
import subprocess

import pytest

from support.programs import BAD_INPUT, HARNESS, INVALID, UNKNOWN, VALID

pytestmark = pytest.mark.together


def test_a_history_keeps_its_keys_when_a_field_is_ignored(harness):
    steps = [(0, "write", "[1 3]", "[1 3]"), (1, "read", "[2 nil]", "[2 nil]"), (1, "write", "[2 4]", "[2 4]"),
             (0, "read", "[1 nil]", "[1 3]"), (0, "read", "[1 nil]", "[1 3]"), (1, "cas", "[2 [4 5]]", "[2 [4 5]]"),
             (1, "read", "[2 nil]", "[2 5]"), (0, "read", "[1 nil]", "[1 3]")]
    (harness.folder / "h.edn").write_text("".join(
        f"{{:type :{kind}, :process {process}, :f :{f}, :value {value}, :stamp {at}}}\n"
        for at, (process, f, asked, answer) in enumerate(steps) for kind, value in (("invoke", asked), ("ok", answer))))
    assert "--ignore" in harness("check h.edn", expect=UNKNOWN).text
    for flags in ("", "--per-key", "--field operation=f"):
        assert "2 keys" in harness(f"check h.edn --ignore stamp {flags}", expect=VALID).text
    assert "--ignore stump changes nothing" in harness("check h.edn --ignore stump", expect=UNKNOWN).text


def test_a_register_that_starts_at_zero_is_not_invalid(harness):
    steps = [("read", 0), ("write", 3), ("read", 3), ("write", 0), ("read", 0)]
    (harness.folder / "h.txt").write_text("".join(
        f"0\t:invoke\t:{f}\t{'nil' if f == 'read' else value}\n0\t:ok\t:{f}\t{value}\n" for f, value in steps))
    (harness.folder / "h.csv").write_text("process,f,value,start,end\n" + "".join(
        f"0,{f},{value},{2 * at},{2 * at + 1}\n" for at, (f, value) in enumerate(steps)))
    for name in ("h.txt", "h.csv"):
        assert "--initial 0" in harness(f"check {name}", expect=UNKNOWN).text
        harness(f"check {name} --initial 0", expect=VALID)
        harness(f"check {name} --initial null", expect=INVALID)


EVENTS = [("invoke", "write", 3), ("ok", "write", 3), ("invoke", "read", "nil"), ("ok", "read", 3)]
MAPS = [f"{{:type :{kind}, :process 0, :f :{f}, :value {value}, :time {at}}}" for at, (kind, f, value) in enumerate(EVENTS, 1)]
LINES = "\n".join(MAPS)


@pytest.mark.parametrize("text, code", [
    (f"({LINES})", VALID),
    (f"; a comment\n[{LINES}]", VALID),
    ("(" + " ".join(f"#jepsen.history.Op{each}" for each in MAPS) + ")", VALID),
    (LINES + "\n{:type :invoke, :proc", UNKNOWN),
    ("{:type :info, :process 1, :f :start-logging, :time 0}\n" + LINES, VALID),
    ("{:type :ok, :process 1, :f :write, :time 0}\n" + LINES, BAD_INPUT),
    (f"({LINES}", BAD_INPUT),
    (f"({LINES}]", BAD_INPUT),
], ids=["list", "vector", "tags", "cut-off", "note", "ok-alone", "open-list", "wrong-bracket"])
def test_edn_is_parsed_alike_as_events_and_as_rows(harness, text, code):
    (harness.folder / "h.edn").write_text(text)
    harness("check h.edn", expect=code)
    harness("check h.edn --field process=process", expect=code)


@pytest.mark.parametrize("seen", [3, 4])
@pytest.mark.parametrize("form, rest", [
    ("{{:type :{} :process 0 :f :{} :value {}}}\n", "{:type :invoke :process 1 :f :wri"),
    ('{{"type": "{}", "process": 0, "f": "{}", "value": {}}}\n', '{"type": "invoke", "proc'),
    ("0\t:{}\t:{}\t{}\n", "1\t:invoke\t:write\t4"), ("0\t:{}\t:{}\t{}\n", "1\t:inv")])
def test_a_file_that_is_cut_off_gets_no_verdict(harness, form, rest, seen):
    nothing = "null" if '"' in form else "nil"
    text = "".join(form.format(*event) for event in (*EVENTS[:2], ("invoke", "read", nothing), ("ok", "read", seen)))
    (harness.folder / "h").write_text(text)
    harness("check h", expect=VALID if seen == 3 else INVALID)
    (harness.folder / "h").write_text(text + rest)
    assert "cut off in line 5" in harness("check h", expect=UNKNOWN).text


def test_a_violation_in_a_run_stands_if_its_history_is_cut_off(harness):
    harness("run --sim --seed 1 -w register --strict --time-limit 1s")
    records = harness.history()
    for forged, code in ((False, UNKNOWN), (True, INVALID)):
        read = next(each for each in records if each.get("type") == "ok" and each["f"] == "read" and each["value"])
        read["value"] = [123456789] if forged else read["value"]
        (harness.folder / "h.jsonl").write_text("".join(json.dumps(each) + "\n" for each in records) + '{"type": "pha')
        harness("check h.jsonl", expect=code)


@pytest.mark.parametrize("seen, codes", [(4, VALID), (3, (INVALID, UNKNOWN))])
@pytest.mark.parametrize("field", [":current 4", ':leader-term {:a 1} :result "x" :error :retried'])
@pytest.mark.parametrize("owner", range(4))
def test_a_field_of_completions_does_not_make_a_valid_history_unknown(harness, owner, field, seen, codes):
    steps = [("write", 3, "ok", 3), ("cas", "[3 4]", "ok", "[3 4]"), ("cas", "[1 2]", "fail", "[1 2]"),
             ("read", "nil", "ok", seen)]
    (harness.folder / "h.edn").write_text("".join(
        f"{{:type :invoke :process 0 :f :{f} :value {asked}}}\n"
        f"{{:type :{kind} :process 0 :f :{f} :value {answer} {field if at == owner else ''}}}\n"
        for at, (f, asked, kind, answer) in enumerate(steps)))
    harness("check h.edn", expect=codes)


@pytest.mark.parametrize("asked, answered", [(7, 7), ("nil", 7), (7, 8)])
def test_the_advice_names_the_flag_for_a_field_that_invocations_have_too(harness, asked, answered):
    steps = [("write", 3, 3), ("read", "nil", 3), ("write", 4, 4)]
    (harness.folder / "h.edn").write_text("".join(
        f"{{:type :invoke :process 0 :f :{f} :value {sent} :tag {asked if at < 2 else 9}}}\n"
        f"{{:type :ok :process 0 :f :{f} :value {seen} :tag {answered}}}\n" for at, (f, sent, seen) in enumerate(steps)))
    assert "--ignore tag " in " ".join(harness("check h.edn", expect=UNKNOWN).text.split())
    harness("check h.edn --ignore tag", expect=VALID)


def test_the_results_of_final_polls_come_from_history_txt(harness):
    def write(last_poll):
        steps = [(0, "send", '[[:send "k" 1]]', '[[:send "k" [0 1]]]'), (0, "send", '[[:send "k" 2]]', '[[:send "k" [1 2]]]'),
                 (0, "poll", "[[:poll]]", '[[:poll {"k" [[1 2]]}]]'), (1, "poll", "[[:poll]]", last_poll)]
        events = [(p, kind, f, value) for p, f, asked, answer in steps for kind, value in (("invoke", asked), ("ok", answer))]
        (harness.folder / "history.txt").write_text("".join("{}\t:{}\t:{}\t{}\n".format(*event) for event in events))
        events[-1] = (1, "ok", "poll", "[[:poll]]")
        (harness.folder / "history.edn").write_text(
            "".join("{{:process {}, :type :{}, :f :{}, :value {}}}\n".format(*event) for event in events))

    write('[[:poll {"k" [[1 2]]}]]')
    harness("check .", expect=INVALID)
    write('[[:poll {"k" [[0 1] [1 2]]}]]')
    harness("check .", expect=VALID)
    text = harness.folder / "history.txt"
    text.write_text(text.read_text().replace("1\t:", "7\t:"))
    assert "other operations" in harness("check .", expect=UNKNOWN).text
    text.unlink()
    assert "history.txt" in harness("check .", expect=UNKNOWN).text


def wide_file(form, fields):
    names = [f"field{n}" for n in range(fields)]
    rest = dict.fromkeys(names, 1)
    row = {"f": "write", "value": 1, "start": 1, "end": 2}
    edn = "{:process 0 :type :invoke :f :write :value 1 " + " ".join(f":{name} 1" for name in names)
    return {"rows": json.dumps(row | rest),
            "sparse rows": "\n".join(json.dumps(row | {name: 1}) for name in names),
            "csv": ",".join(row | rest) + "\n" + ",".join(map(str, (row | rest).values())),
            "events": json.dumps({"process": 0, "type": "invoke", "f": "write", "value": 1} | rest),
            "edn": edn + "}",
            "timed edn": edn + " :time 1.5}"}[form] + "\n"


@pytest.mark.parametrize("form", ["rows", "sparse rows", "csv", "events", "edn", "timed edn"])
def test_operations_with_100_000_fields_are_refused_before_anyone_needs_a_signal(harness, form):
    (harness.folder / "wide").write_text(wide_file(form, 100_000))
    # Quadratic work would take minutes, and the limit would end it.
    ended = subprocess.run(["sh", "-c", 'ulimit -t 20; exec "$0" check wide', HARNESS], cwd=harness.folder, capture_output=True,
                           text=True)
    assert (ended.returncode, "more than 1000 different fields" in ended.stderr) == (BAD_INPUT, True), ended.stderr
    (harness.folder / "wide").write_text(wide_file(form, 990))
    harness("check wide", expect=UNKNOWN)

"""What a key, a value or a time looks like never decides a verdict."""

import json

import pytest

from support.programs import BAD_INPUT, INVALID, UNKNOWN, VALID

pytestmark = pytest.mark.together
HEADER = "process,f,key,input,output,start,end\n"


@pytest.mark.parametrize("error", ["KeyError('%s')", "%s: not found", "cannot decode the record of %s"])
def test_the_name_of_a_key_changes_no_verdict(harness, folder, error):
    def verdict(key):
        rows = [{"op": "put", "value": "one"}, {"op": "get", "value": "one"}, {"op": "get", "value": None, "error": error % key}]
        (folder / "rows.jsonl").write_text("".join(
            json.dumps({"client": 0, "key": key, "start": 2 * at, "end": 2 * at + 1} | row) + "\n"
            for at, row in enumerate(rows)))
        return harness("check rows.jsonl", expect=(INVALID, UNKNOWN)).code

    assert len({verdict(key) for key in ("colour", "preset", "leaderboard", "geofence", "leader", "read timeout", "busy")}) == 1


@pytest.mark.parametrize("word", ['"NA"', "NA", '"null"', '"None"'])
def test_a_written_value_that_looks_like_null_is_a_value(harness, folder, word):
    for read, code in ((word, VALID), ("", INVALID)):
        (folder / "rows.csv").write_text(f"{HEADER}0,put,a,FR,,1,2\n1,get,a,,FR,3,4\n0,put,b,{word},,5,6\n1,get,b,,{read},7,8\n")
        harness("check rows.csv", expect=code)


def test_a_file_of_r_has_both_the_text_and_the_missing_value(harness, folder):
    for read, code in (('"NA"', VALID), ("NA", INVALID)):
        (folder / "rows.csv").write_text(f'{HEADER}1,"get","b",NA,NA,1,2\n0,"put","b","NA",NA,5,6\n1,"get","b",NA,{read},7,8\n')
        harness("check rows.csv", expect=code)


@pytest.mark.parametrize("times, code", [(("23:59:57", "23:59:58", "00:00:01", "00:00:02"), BAD_INPUT),
                                         (("23:59:57", "0:00:01", "0:00:02", "0:00:03"), BAD_INPUT),
                                         (("11:59:57", "11:59:58", "12:00:01", "12:00:02"), VALID),
                                         (("23:59:57", "23:59:58", "24:00:01", "24:00:02"), VALID)])
def test_times_of_day_across_midnight_are_refused(harness, folder, times, code):
    (folder / "rows.csv").write_text(HEADER + "0,put,a,one,,%s.1,%s.2\n1,get,a,,one,%s.3,%s.4\n" % times)
    assert ("midnight" in harness("check rows.csv", expect=code).text) == (code == BAD_INPUT)


def check(harness, text, code, flags=""):
    (harness.folder / "history").write_text(text)
    return " ".join(harness(f"check history {flags}", expect=code).text.split())


def table(*steps, header="f,input,output"):
    """Operations on one key, one after another."""
    return f"start,end,{header}\n" + "".join(f"{2 * at + 1},{2 * at + 2},{step}\n" for at, step in enumerate(steps))


@pytest.mark.parametrize("one, other", [("1.10", "1.1"), ("1.1", "1.10"), ("1.0", "1"), ("007", "7"), ("TRUE", "true")])
def test_two_spellings_that_are_both_written_are_two_values(harness, one, other):
    check(harness, table(f"put,{one},", f"put,{other},", f"get,,{other}"), VALID)
    check(harness, table(f"put,{one},", f"put,{other},", f"get,,{one}"), INVALID)


@pytest.mark.parametrize("written, read", [("1.10", "1.1"), ("1.1", "1.10"), ("007", "7")])
def test_a_number_that_comes_back_in_another_spelling_is_checked_both_ways(harness, written, read):
    text = table(f"put,{written},", f"get,,{read}")
    assert "--values numbers" in check(harness, text, UNKNOWN)
    check(harness, text, VALID, "--values numbers")
    check(harness, text, INVALID, "--values exact")


def test_appended_digits_and_commas_stay_text(harness):
    for read, code in (('"1,0"', VALID), ("1", INVALID)):
        check(harness, table('append,"1,",', "append,0,", f"get,,{read}"), code)


def test_a_word_for_null_that_is_written_without_quotes_is_checked_both_ways(harness):
    text = table("put,a,", "get,,a", "put,None,", "get,,")
    assert "--absent None" in check(harness, text, UNKNOWN)
    check(harness, text, VALID, "--absent None")
    check(harness, text, INVALID, "--ok None")
    check(harness, table("put,a,None", "get,None,a", "put,None,None", "get,None,None"), VALID)


@pytest.mark.parametrize("status, error, unseen, seen", [
    ("ok", "", INVALID, VALID), ("fail", "", VALID, INVALID), ("info", "", VALID, VALID), ("503", "", VALID, VALID),
    ("failed", "read timed out", VALID, VALID), ("aborted", "", VALID, UNKNOWN), ("rejected", "", VALID, UNKNOWN),
    ("", "not the leader", VALID, UNKNOWN), ("", "disk full", VALID, UNKNOWN), ("fail", "timeout", VALID, UNKNOWN),
    ("queued", "", UNKNOWN, UNKNOWN), ("ok", "timeout", UNKNOWN, VALID)])
def test_an_outcome_is_checked_in_each_meaning_that_it_can_have(harness, status, error, unseen, seen):
    for read, code in (("a", unseen), ("b", seen)):
        text = table("put,a,,ok,", f"put,b,,{status},{error}", f"get,,{read},ok,", header="f,input,output,status,error")
        assert ("--unknown" in check(harness, text, code)) == (code == UNKNOWN)


def test_the_meanings_of_two_words_are_checked_in_every_combination(harness):
    """The read is right if both additions succeeded, and if both failed."""
    text = table("add,5,,ok", "add,1,,one", "add,-1,,two", "read,,5,ok", header="f,input,output,status")
    check(harness, text, UNKNOWN)
    check(harness, text, VALID, "--ok one --ok two")
    check(harness, text, INVALID, "--ok one --failed two")


@pytest.mark.parametrize("day, hour, zone, code", [
    ("2026-10-25", "02", "", BAD_INPUT), ("2026-11-01", "01", "", BAD_INPUT), ("2026-04-05", "02", "", BAD_INPUT),
    ("2026-10-25", "02", "Z", INVALID), ("2026-10-25", "12", "", INVALID), ("2026-10-18", "02", "", INVALID)])
def test_local_times_in_an_hour_that_may_repeat_are_refused(harness, day, hour, zone, code):
    steps = [("write", 1, 58), ("read", 1, 59), ("write", 2, 1), ("read", 2, 59)]
    stamps = [[f"{day}T{hour}:{minute:02}:{2 * at + end:02}{zone}" for end in (0, 1)] for at, (_, _, minute) in enumerate(steps)]
    rows = "f,value,start,end\n" + "".join(f"{f},{value},{start},{end}\n" for (f, value, _), (start, end) in zip(steps, stamps))
    events = "".join(json.dumps({"process": at, "type": kind, "f": f, "time": time,
                                 "value": None if (kind, f) == ("invoke", "read") else value}) + "\n"
                     for at, (f, value, _) in enumerate(steps) for kind, time in zip(("invoke", "ok"), stamps[at]))
    for text in (rows, events):
        assert ("summer time" in check(harness, text, code)) == (code == BAD_INPUT)
    check(harness, rows, INVALID, "--times exact")

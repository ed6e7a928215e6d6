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

"""What a search says about itself, and that the commands use the same words."""

import functools
import json
import re
import sys

import pytest

from support.programs import ANY_VERDICT, BAD_INPUT, INVALID, TREE, UNKNOWN, listed

pytestmark = pytest.mark.together

FLAG = r"(?<![\w-])--[a-z][a-z-]*"
NODE = f"--bin '{sys.executable} -BS {TREE}/docs/examples/maelstrom/broadcast.py' -w broadcast"
SHORT = "--time-limit 1s --runs 2 --jobs 1"


def flags_of(harness, command):
    text = harness(f"{command} --help-all").stdout
    return {*re.findall(FLAG, " ".join(re.findall(r"(?m)^  (-\S+)", text))), "--help", "--help-all"}


def advised_flags(text):
    """The flags in a text, without those that follow the name of a program in their clause."""
    return set(re.findall(FLAG, re.sub(r"(harness|dynamo-node) [^;()]*?(\. |[;()]|$)", "", text)))


@functools.cache
def all_advice():
    """Every string in the sources of checkers, workloads and faults that names a flag."""
    sources = [file for part in ("checkers", "workloads", "nemesis") for kind in ("cc", "h", "def")
               for file in (TREE / part).rglob(f"*.{kind}")]
    code = re.sub(r'"\s*\n\s*"', "", "\n".join(re.sub(r"(?m)(^|\s)// .*", "", file.read_text()) for file in sources))
    strings = re.findall(r'"((?:[^"\\\n]|\\.)*)"', code.replace("'\"'", ""))
    return sorted({each.replace("\\n", " ").replace('\\"', '"') for each in strings if re.search(FLAG, each)})


def test_a_search_begins_with_its_plan_and_ends_with_what_it_injected(harness):
    lines = harness(f"fuzz -w counter --nemesis kill {SHORT}").stdout.splitlines()
    assert [line.split() for line in lines[:2]] == [["workloads", "counter"], ["faults", "kill"]]
    assert lines[-1] == "  no failure in 2 seeds; faults injected: kill"
    assert re.search(r"never reached .*\n +\d+ of 24 combinations \(.*\): try .*\n.*$", "\n".join(lines))
    merged = harness("fuzz merge store --json")
    assert merged.stderr.splitlines()[-1] == lines[-1]
    assert merged.json["injected"] == {"kill": 2}


@pytest.mark.parametrize("kinds", [[], ["fault"], ["fault", "command", "assertion", "crash point"]])
@pytest.mark.parametrize("gaps", [1, 5, 9])
def test_the_summary_of_gaps_has_at_most_five_lines(harness, folder, kinds, gaps):
    harness("fuzz -w counter --nemesis none --time-limit 1s --runs 1")
    file = next(folder.glob("store/fuzz/*/search.json"))
    not_tested = {f"gap {i} ({'a long reason ' * 9})": 1 for i in range(gaps)}
    coverage = {f"{kind}: x": 0 for kind in kinds}
    file.write_text(json.dumps({**json.loads(file.read_text()), "not_tested": not_tested, "coverage": coverage, "reached": {}}))
    merged = harness("fuzz merge store --json")
    summary = re.search(r"(?ms)^[^\n]*not tested.*(?=^  no failure)", merged.stderr)[0]
    assert len(summary.splitlines()) <= 5
    assert "gap 0" in summary
    assert ("1 of 1 faults" in summary) == bool(kinds)
    assert merged.json["not_tested"] == not_tested


def test_a_search_without_faults_says_so_at_both_ends(harness):
    ended = harness(f"fuzz {NODE} --require-msgs-per-op 1000 {SHORT}")
    assert re.search(r"faults none note with --require-msgs-per-op, no faults .* --nemesis all", ended.text)
    assert ended.stdout.endswith("; no faults were injected\n")


def test_all_that_a_search_injects_is_in_its_plan_under_a_name_of_a_nemesis(harness):
    ended = harness("fuzz --runs 8 --jobs 1 --json")
    planned = set(re.findall(r"[\w-]+", re.search(r"(?m)^  faults(.*\n(    .*\n)*)", ended.stderr)[1]))
    assert set() < ended.json["injected"].keys() - {"none"} <= planned <= listed("nemeses").keys()


SEARCHES = ["fuzz", "matrix", "shrink", "fuzz recheck", "fuzz reconcile", "fuzz placement"]


@pytest.mark.parametrize("command", ["run", "test", "fuzz merge", "bench bugs", "bench sim", *SEARCHES])
def test_how_many_is_spelled_runs(harness, command):
    assert "--runs" in flags_of(harness, command)


@pytest.mark.parametrize("command", ["explore", "lab check", "lab grade", *SEARCHES])
def test_the_time_of_a_search_is_spelled_time(harness, command):
    assert "--time" in flags_of(harness, command)


@pytest.mark.parametrize("line", ["explore --script 'w w w w' --runs 100000000", "explore --bug all", "matrix --runs 1000"])
def test_a_search_that_runs_out_of_time_is_unknown(harness, line):
    assert "raise --time" in harness(f"{line} --time 1ms", expect=UNKNOWN).text


def test_a_recheck_that_runs_out_of_time_is_unknown(harness, folder):
    for name in "ab":
        (folder / f"{name}.txt").write_text("# workload=counter time-limit=1s seed=1\n@0.5s p0 counter.read c\n")
    findings = harness("fuzz recheck a.txt b.txt --runs 1 --time 1ms --json", expect=UNKNOWN).json["findings"]
    assert (findings[1]["outcome"], findings[1]["tries"]) == ("unknown", 0)


@pytest.mark.parametrize("line", ["matrix --seeds", "shrink --repeats", "fuzz recheck x --tries", "run --test-count",
                                  "fuzz reconcile --histories", "fuzz placement --program x --clusters",
                                  "bench ring --seeds", "bench run --rounds"])
def test_earlier_names_of_runs_work(harness, line):
    assert "--runs must be a number from 1" in harness(f"{line} 0", expect=BAD_INPUT).text


def test_the_name_that_is_printed_for_a_checker_selects_it(harness):
    harness("run --sim -w register --strict --plain --time-limit 1s --seed 1")
    assert re.search(r"valid +values ", harness("check store/latest").stdout)
    for shown, checker in ("values", "siblings"), ("fresh-reads", "quorum-reads"):
        assert checker in harness(f"check store/latest --json --checker {shown},stats", expect=ANY_VERDICT).results


def test_every_bundled_target_is_listed_with_a_description():
    bundled = re.findall(r'"(.*)",', (TREE / "harness/systems/shipped_targets.inc").read_text())
    assert listed("systems").keys() == {"dynamo", "maelstrom", "redis", *bundled}
    assert listed("systems")["etcd"]["what"].startswith("etcd from")


@pytest.mark.parametrize("command", ["run", "test", "fuzz", "up"])
def test_the_help_of_a_flag_names_only_flags_of_its_command(harness, command):
    text = harness(f"{command} --help-all").stdout
    entries = re.findall(r"(?m)^  -.*\n(?: {26}.*\n)*", text)
    named = {flag for entry in entries for flag in advised_flags(" ".join(entry.split()).partition("alias:")[0])}
    assert "--bin" in named
    assert named <= flags_of(harness, command)


@pytest.mark.parametrize("command, flags, code", [
    ("fuzz", "-w cart --nemesis kill --time-limit 1s --runs 1", ANY_VERDICT),
    ("fuzz", "-w cart --nemesis none --rate 0.01 --time-limit 1s --runs 1", ANY_VERDICT),
    ("fuzz", "--bug double-increment -w counter --runs 50 --first-only --jobs 1 --shrink-time 0s", INVALID),
    ("fuzz", f"{NODE} --nodes 1 --availability 1 --nemesis-interval 1s --keys 2 {SHORT}", ANY_VERDICT),
    ("fuzz", "--nemesis upgrade", BAD_INPUT),
    ("fuzz", "--nemesis partition --time-limit 1ms --storage redis", BAD_INPUT),
    ("test", f"{NODE} --sim --rate 0 --time-limit 1", UNKNOWN),
    ("test", f"{NODE} --sim --nemesis upgrade", BAD_INPUT),
    ("test", f"{NODE} --sim --nemesis disk", BAD_INPUT),
    ("run", "--sim --no-load --time-limit 1s", UNKNOWN),
    ("up", "--experiment non-expanding", BAD_INPUT),
])
def test_advice_names_only_flags_of_its_command(harness, command, flags, code):
    ended = harness(f"{command} {flags}", expect=code)
    named = advised_flags(re.sub(r"(?m)\S*harness (run|test|fuzz) --.*$", "", ended.stdout + ended.stderr).replace("\n", " "))
    assert named - set(re.findall(FLAG, flags)) <= flags_of(harness, command)


def test_all_advice_names_flags_of_run_or_check(harness):
    """Other commands refer to these two (harness/report/advice.h)."""
    named = {flag for advice in all_advice() for flag in re.findall(FLAG, advice)}
    assert {"--memory-budget", "--conflicts", "--rate"} <= named <= flags_of(harness, "run") | flags_of(harness, "check")


def test_all_advice_fits_a_command_that_has_few_flags(harness, folder):
    harness("fuzz -w counter --nemesis none --time-limit 1s --runs 1")
    file = next(folder.glob("store/fuzz/*/search.json"))
    advice = "; ".join(all_advice())
    file.write_text(json.dumps({**json.loads(file.read_text()), "not_tested": {advice: 1}}))
    printed = re.search(r"this was not tested: (.*)", harness("fuzz merge store").stdout)[1]
    assert advised_flags(printed) <= flags_of(harness, "fuzz merge")
    assert re.findall(FLAG, printed) == re.findall(FLAG, advice)


def test_advice_for_a_stored_run_names_the_command_that_has_the_flag(harness):
    of_run = harness("run --sim --no-load --time-limit 1s", expect=UNKNOWN).text
    assert re.search(r"next step (?!.*in harness).*--(time-limit|rate)", of_run)
    checked = harness("check store/latest", expect=UNKNOWN).text
    assert re.search(r"in harness run, raise --time-limit or --rate", checked)
    assert advised_flags(checked) <= flags_of(harness, "check")

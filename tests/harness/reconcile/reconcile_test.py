"""Runs `harness fuzz reconcile` on the programs of rows.py, and replays what it finds."""

import re
import runpy
import shlex
import shutil
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

import pytest

from rows import ROWS
from support.programs import PROGRAMS, TREE, needs_program

HERE = Path(__file__).resolve().parent
FOLDERS = [HERE, TREE / "docs/examples/reconcile", TREE / "tests/crdts"]


def command_of(program: str, work: Path) -> list[str]:
    """Returns the harness's flags for running `program`."""
    if not program:
        return []
    name, *arguments = program.split()
    file = next(folder / name for folder in FOLDERS if (folder / name).exists())
    words = [sys.executable, "-B", str(file)]
    if file.suffix == ".cc":
        words = [str(PROGRAMS / "counter_starter")]
    if file.suffix == ".go":
        needs_program("go")
        words = [str(work / "starter")]
        subprocess.run(["go", "build", "-o", words[0], file], check=True)
    if file.suffix == ".js":
        needs_program("node")
        words = ["node", str(file)]
        if name != "counter.js":
            needs_program("npm")
            installed = subprocess.check_output([TREE / "tests/setup/npm.sh", "crdts"], text=True).strip()
            words = ["env", f"NODE_PATH={installed}/node_modules", *words]
    return ["--reconciler", shlex.join(words + arguments)]


@pytest.mark.parametrize("row", [pytest.param(row, id=name, marks=row.tier) for name, row in ROWS.items()])
def test_reconcile(harness, row):
    def reconcile(program, flags, exit_code):
        ended = harness("fuzz reconcile --json", *flags, *command_of(program, harness.folder), expect=exit_code)
        assert "\x1b" not in ended.stderr, "a control character reached the terminal"
        return ended

    ended = reconcile(row.program, shlex.split(row.flags), row.exit_code)
    for text in row.says:
        assert text in " ".join(ended.stderr.split()), f"it does not say: {text}"
    if row.most_steps == 0:
        return
    for result in ended.json:
        failure = result["failure"]
        assert failure, f"{result['kind']} passes"
        assert len(failure["steps"]) <= row.most_steps, f"{len(failure['steps'])} steps, and {row.most_steps} are enough"
        assert failure["text"] in result["wrong"]
        replay = ["--replay", failure["file"], "--timeout", "2s" if failure["cause"] == "timeout" else "60s"]
        again = reconcile(row.program, replay, 1).json[0]["failure"]
        assert (again["cause"], again["steps"]) == (failure["cause"], failure["steps"]), "the replay differs"
        if row.mended:
            reconcile(row.mended, replay, 0)
            reconcile(row.mended, [*shlex.split(row.flags), "--histories", str(max(100, result["tried"]))], 0)


def test_a_folder_of_older_histories_is_replayed_with_a_junit_case_for_each(harness):
    saved, junit = harness.folder / "saved", harness.folder / "junit.xml"
    saved.mkdir()

    def replay(program, exit_code):
        return harness("fuzz reconcile --replay", saved, "--junit", junit, *command_of(program, saved), expect=exit_code)

    assert "no .json file" in replay("careless.py", 254).stderr
    for file in HERE.glob("saved-*.json"):
        shutil.copy(file, saved)
    replay("careless.py", 0)
    replay("careless.py keeps-4", 1)
    cases = {Path(case.get("name")).name: case[0] for case in ElementTree.parse(junit).iter("testcase")}
    assert {name: case.tag for name, case in cases.items()} == {
        "saved-by-0.4.0.json": "system-out",
        "saved-as-version-2.json": "failure",
    }
    assert "item5 is added" in cases["saved-as-version-2.json"].text
    (saved / "other.json").write_text("{}")
    assert "other.json: this is not a history" in replay("careless.py", 254).stderr


def test_the_picture_has_each_replica_update_and_merge_and_keeps_markup_as_text(harness):
    program = command_of('documents.py own-clock-only {"limits":{"alphabet":"<&]>abc"}}', harness.folder)
    failure = harness("fuzz reconcile --json --first-only --kind text --deltas none", *program, expect=1).json[0]["failure"]
    picture = ElementTree.parse(harness.folder / failure["picture"]).getroot()
    shapes, steps = [shape.get("class") for shape in picture], [step["do"] for step in failure["steps"]]
    assert shapes.count("update") == steps.count("update") + steps.count("remove") > 0
    assert shapes.count("state") == steps.count("merge") > 0
    assert (shapes.count("lane"), shapes.count("wrong")) == (2, 1)
    assert "<" in failure["text"] and failure["text"] in picture.itertext()


def test_the_picture_has_the_final_merges_and_no_arrow_through_another_mark(harness):
    program = command_of("faulty.py associativity", harness.folder)
    failure = harness("fuzz reconcile --json --first-only --kind laws", *program, expect=1).json[0]["failure"]
    picture = ElementTree.parse(harness.folder / failure["picture"]).getroot()
    marks = [(int(shape.get("cx")), int(shape.get("cy"))) for shape in picture if shape.get("cx")]
    arrows = [shape.get("d") for shape in picture if shape.get("class") in ("state", "final-state", "read")]
    assert [shape.get("class") for shape in picture].count("final") == 4 and len(arrows) >= 10
    for arrow in arrows:
        x0, y0, channel, y1, x1 = map(int, re.fullmatch(r"M(\d+) (\d+)H(\d+)V(\d+)H(\d+)", arrow).groups())
        for x, y in set(marks) - {(x0, y0), (x1, y1)}:
            assert min(abs(x - channel), abs(y - y0), abs(y - y1)) > 5, arrow


def test_the_search_goes_on_and_known_findings_do_not_count(harness):
    known, junit = harness.folder / "known.txt", harness.folder / "junit.xml"

    def search(exit_code, *flags):
        program = command_of("faulty.py two-bugs", harness.folder)
        return harness("fuzz reconcile --json --kind counter --histories 25", *flags, *program, expect=exit_code)

    findings = {each["name"]: each for each in search(1, "--junit", junit).json[0]["findings"]}
    crash = findings.pop("counter: crash: SIGABRT: counter.cc:: Assertion `small' failed")
    assert list(findings) == ["counter: wrong value after an update"]
    assert (crash["signal"], crash["repeats"], len(crash["steps"])) == ("SIGABRT", "alone", 1)
    assert "counter.cc:17" in crash["stderr"] and not any(each["hint"] for each in findings.values())
    failures = [case[0].text for case in ElementTree.parse(junit).iter("testcase")]
    assert [("SIGABRT" in text and "counter.cc:17" in text) for text in failures].count(True) == 1 < len(failures)

    known.write_text("# Both are reported.\r\ncounter: crash: *\r\ncounter: divergence *\r\n", encoding="utf-16")
    ended = search(1, "--known", known)
    assert [each["name"] for each in ended.json[0]["findings"]] == list(findings)
    assert "known, but not found: counter: divergence *" in ended.stderr
    known.write_text("counter: crash: *\n*: wrong value after an update\n")
    assert len(search(0, "--known", known).json[0]["known"]) == 2


def test_a_saved_history_is_shrunk_into_a_new_file_only_if_it_is_given_time(harness):
    program = command_of("nested.py undoes-one-edit", harness.folder)

    def failure(*flags):
        return harness("fuzz reconcile --json", *flags, *program, expect=1).json[0]["failure"]

    found = failure("--first-only", "--shrink-time", "0s")
    saved = (harness.folder / found["file"]).read_text()
    assert len(failure("--replay", found["file"])["steps"]) == len(found["steps"]) > 3
    shrunk = failure("--replay", found["file"], "--shrink-time", "10m")
    assert (len(shrunk["steps"]), shrunk["name"]) == (3, found["name"])
    assert failure("--replay", shrunk["file"])["steps"] == shrunk["steps"]
    assert (harness.folder / found["file"]).read_text() == saved


def test_a_finding_is_known_by_a_pattern_of_its_name(harness):
    known = harness.folder / "known.txt"
    known.write_text("document: missing empty *\n")
    program = command_of('nested.py drops-empty {"transactions":false,"undo":false,"redo":false}', harness.folder)
    ended = harness("fuzz reconcile --json --histories 15 --known", known, *program)
    assert [each["name"] for each in ended.json[0]["known"]] == ["document: missing empty container"]
    assert "not found" not in ended.stderr


@pytest.mark.slow
@pytest.mark.parametrize("program, kind, name", [
    ("right.py other-bias", "add-wins-set", "missing value after a merge"),
    ("right.py last-to-arrive", "register", "divergence in the winner of concurrent writes"),
    ("right.py no-tombstone", "lww-map", "extra value after a merge"),
    ("documents.py unstable-ties", "list", "wrong order after a merge"),
    ("documents.py cycles-stay", "tree", "malformed tree after a merge"),
])
def test_one_flaw_has_one_name(harness, program, kind, name):
    flags = ["--json", "--runs", "50", "--shrink-time", "10m", "--kind", kind, *command_of(program, harness.folder)]
    findings = harness("fuzz reconcile", *flags, expect=1).json[0]["findings"]
    assert [each["name"] for each in findings] == [f"{kind}: {name}"]
    assert findings[0]["histories"] > 1


def test_a_crash_that_a_declaration_explains_says_so(harness):
    known = harness.folder / "known.txt"
    known.write_text("document: missing empty *\n")
    program = command_of("nested.py drops-empty", harness.folder)
    failure = harness("fuzz reconcile --json --first-only --known", known, *program, expect=1).json[0]["failure"]
    assert "KeyError" in failure["name"] and '"empty_containers": "vanish"' in failure["hint"]


def test_a_failure_that_needs_earlier_histories_is_saved_with_them(harness):
    program = command_of("faulty.py wears-out", harness.folder)
    failure = harness("fuzz reconcile --json --first-only --kind counter", *program, expect=1).json[0]["failure"]
    assert (failure["shrunk"], failure["repeats"]) == (False, "after-earlier-histories")
    harness("fuzz reconcile --replay", failure["file"], *program, expect=1)
    harness("fuzz reconcile --replay", failure["file"], *command_of("faulty.py none", harness.folder), expect=0)


def test_long_values_are_shown_where_they_differ(harness):
    program = command_of("nested.py garbles-long-values", harness.folder)
    flags = "--json --first-only --replicas 1 --shrink-time 0s"
    text = harness("fuzz reconcile", *flags.split(), *program, expect=1).json[0]["failure"]["text"]
    assert "garbled" in text and "they differ at /zz" in text and len(text) < 500


def test_coverage_counts_only_what_ran(harness):
    def patterns(program, *flags):
        ended = harness("fuzz reconcile --json --histories 150", *flags, *command_of(program, harness.folder))
        return {name for name, histories in ended.json[0]["coverage"]["patterns"].items() if histories}

    needing_names_or_removals = {"unusual names", "removals of what another replica edits"}
    assert patterns("", "--kind", "cart") >= needing_names_or_removals | {"hundreds of updates"}
    assert not patterns("", "--kind", "laws") & needing_names_or_removals
    assert not patterns("", "--kind", "counter") & needing_names_or_removals
    assert "hundreds of updates" not in patterns("", "--kind", "cart", "--limits", '{"max_updates":2}')


def test_a_published_bug_is_told_from_another_that_the_same_release_fixed():
    bugs = runpy.run_path(str(TREE / "tests/crdts/published/bugs.py"))["BUGS"]
    steps = [{"do": "update", "operation": {"op": op}} for op in ("set", "remove", "set", "undo", "undo")]
    failure = {"name": "document: wrong value after an undo", "steps": steps}
    assert bugs["yjs-500"].is_shown_by(failure) and not bugs["yjs-447"].is_shown_by(failure)
    assert not bugs["yjs-500"].is_shown_by({**failure, "steps": steps[2:]})


@pytest.mark.long("soak")
@pytest.mark.parametrize("name", ["yjs-248", "yjs-297", "yjs-355", "yjs-417", "yjs-447", "automerge-151",
                                  "automerge-258", "automerge-579", "loro-635", "loro-982"])
def test_a_published_bug_is_found_and_its_fix_passes_the_same_history(harness, name):
    needs_program("npm")
    benchmark = runpy.run_path(str(TREE / "tests/crdts/published/bugs.py"))
    outcome = benchmark["find"](name, str(harness.folder), 120)
    assert outcome.found, outcome

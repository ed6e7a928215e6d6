"""Every wrong program gets a lesson: a plain first sentence, a story, a picture with the cause, and a replay that fails.

The programs are the starters and first fixes of lessons.toml, and the mistakes of each exercise.
"""

import base64
import csv
import json
import re
import subprocess
from pathlib import Path

import pytest

from grading import EXERCISES, apply_changes, first_language_of, make_work, solution, starter, table_of
from support.programs import INVALID

LESSONS = table_of(Path(__file__).with_name("lessons.toml"))
SLOW, LONG = pytest.mark.slow, pytest.mark.long("lab")
# One for each kind of picture.
IN_CI = ("1-first-fix", "2-mistake-8", "3-mistake-8", "4-first-fix", "6-first-fix", "7-first-fix", "8-first-fix", "11-first-fix",
         "15-starter", "21-starter", "24-starter")
NOT_PLAIN = r"\bLet [A-Z] =|\bevents? \d|\b[A-D]'s\b|^(At .* s, )?\w+ violates|^The scenario failed"  # notation, or no news


def programs():
    for number, exercise in EXERCISES.items():
        rows = {name: LESSONS[str(number)][name] for name in ("starter", "first-fix")}
        rows |= {f"mistake-{i}": each for i, each in enumerate(table_of(exercise / "solutions/mistakes.toml")["mistake"], 1)}
        for name, row in rows.items():
            case = f"{number}-{name}"
            yield pytest.param(exercise, row, case not in LESSONS["never-runs"], id=case, marks=SLOW if case in IN_CI else LONG)


def check(harness, work, step):
    """Returns the output of `lab check`, and the data of failure.html."""
    output = harness(f"lab check --step {step} --time 5m --jobs 1 --work", work, expect=INVALID).stdout
    print(output)
    return output, json.loads(re.search(r'id="data">(.*?)</script>', (work / "failure.html").read_text())[1])


def rows_of_picture(page):
    if "image" in page:
        return re.findall(r">([^<>]+)</(?:text|tspan)>", base64.b64decode(page["image"]).decode())
    loads = [f"{each['name']} has {each['copies']}, of which {each['received']} are new" for each in page.get("loads", [])]
    return page["lines"].splitlines() + loads if loads else [each["text"] for each in page.get("moments", [])]


@pytest.mark.parametrize("exercise, row, runs", programs())
def test_a_wrong_program_gets_a_lesson(harness, folder, exercise, row, runs):
    work = folder / "work"
    if "what" in row:
        make_work(exercise, row, work)
    else:
        starter(exercise, first_language_of(exercise), work)
        apply_changes(row.get("change", []), work)
        for name, text in row.get("files", {}).items():
            (work / name).write_text(text)
    output, page = check(harness, work, row.get("step", 1))
    again = re.search(r"^  again +(.*)", output, re.MULTILINE)[1]
    again = again.replace(" lab check", " lab check --time 5m")  # a busy machine needs more than the default
    replay = subprocess.run(again, shell=True, cwd=folder, capture_output=True, text=True, check=False)
    assert replay.returncode == INVALID, replay.stdout + replay.stderr
    assert len(output.splitlines()) <= 40
    rows = rows_of_picture(page)
    if not runs:
        assert not rows and re.search(row.get("says") or re.escape(row["shows"]), page["why"])
        return
    assert "The story of" in output and len(rows) >= 2
    first = page["sentence"].split(". ")[0]
    assert re.search(row.get("says", ""), page["sentence"]) and not re.search(NOT_PLAIN, first)
    assert re.search(row["cause"], " ".join(rows))


@SLOW
@pytest.mark.parametrize("number, change, printed", [
    (2, ["        self.count += 1\n", "        print('<b>asked', self.name, file=sys.stderr)\n        self.count += 1\n"],
     ["<b>asked n1", "<b>asked n2"]),
    (4, ['    cart["added"][tag] = item\n', '    print("adds", item, file=sys.stderr)\n    cart["added"][tag] = item\n'],
     ["adds milk"]),
    (9, ["    newest_ = number;\n", '    __builtin_printf("%s changes\\n", node.name().c_str());\n    newest_ = number;\n'],
     ["n1 changes", "n2 changes", "n3 changes"]),
])
def test_the_page_has_what_the_program_printed(harness, folder, number, change, printed):
    work = starter(EXERCISES[number], "c++" if number == 9 else "python", folder / "work")
    apply_changes([change], work)
    _, page = check(harness, work, 1)
    assert sorted({each["text"] for each in page["prints"]}) == printed


@SLOW
@pytest.mark.parametrize("number, language, nonsense, error", [
    (2, "python", "this is wrong(", "SyntaxError"),
    (4, "python", "import no_such_module", "No module named 'no_such_module'"),
    (6, "javascript", "nothing();", "nothing is not defined"),
    pytest.param(2, "go", "func wrong() { nothing() }", "undefined: nothing", marks=LONG),
    (8, "c++", "void wrong() { nothing(); }", "nothing. was not declared"),
])
def test_the_table_of_marks_has_the_error_of_a_program_that_does_not_run(harness, folder, number, language, nonsense, error):
    work = solution(EXERCISES[number], language, folder / "work")
    source, = (file for file in work.iterdir() if file.suffix not in (".toml", ".h"))
    first, rest = source.read_text().split("\n", 1)
    source.write_text(f"{first}\n{nonsense}\n{rest}" if first.startswith("#!") else f"{first}\n{rest}{nonsense}\n")
    row, = csv.DictReader(harness(f"lab grade {number} work --seed 1 --csv").stdout.removeprefix("\ufeff").splitlines())
    assert re.search(error, row["problem"])

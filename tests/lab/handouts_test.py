"""What an export gives away, and the flag for submissions that are the lab's own programs."""

import csv
import io
import keyword
import re
import shutil
import tokenize
import zipfile

import pytest

from grading import EXERCISES, LANGUAGES, ending_with_step, languages_of, solution, starter
from support.programs import BAD_INPUT, TREE


def flat(text):
    return " ".join(text.split())


@pytest.mark.parametrize("through, last, withheld, solved", [
    ("", 24, [16, 17, 19, 20], None), ("--self-study", 24, [], "exercises 15, 16, 18, 19"),
    ("15", 15, [], None), ("16", 16, [], "exercise 15"), ("18", 18, [16, 17], None),
    ("19", 19, [16, 17], "exercise 18"), ("16,18", 18, [17], "exercise 15"), ("24", 24, [16, 17, 19, 20], None)])
def test_an_export_says_what_it_gives_away_and_has_no_more(harness, folder, through, last, withheld, solved):
    said = flat(harness(f"lab export {'--through' * through[:1].isdigit()} {through} out").text)
    assert f"gives away solutions of {solved}, as" in said if solved else "gives away" not in said
    exported = sorted(folder.glob("out/lab/*/exercise.toml"))
    assert [int(file.parent.name[:2]) for file in exported] == list(range(1, last + 1))
    assert [int(file.parent.name[:2]) for file in exported if not (file.parent / "start").exists()] == withheld
    for number in withheld:
        assert "may still be due" in flat(harness(f"lab start {number} --lab out/lab", expect=BAD_INPUT).text)
    for page in folder.glob("out/**/*.md"):
        for link in re.findall(r"\]\(([^):#]+)[)#]", page.read_text()):
            assert (page.parent / link).exists(), f"{page} links to {link}"


def test_an_export_of_an_export_withholds_starters_too(harness, folder):
    harness("lab export --self-study all")
    harness("lab export some --through 18 --lab all/lab")
    assert (folder / "some/lab/15-elect-a-leader/start").exists() and not (folder / "some/lab/16-one-log/start").exists()


def test_an_export_needs_an_exercise_that_exists(harness, folder):
    assert "no exercise 99" in harness("lab export out --through 99", expect=BAD_INPUT).text
    assert not (folder / "out").exists()


def test_no_guide_leads_to_a_solution():
    leads = re.compile(r"/solutions/[\w+]+/")
    assert leads.search(str(EXERCISES[20] / "solutions/python/node.py"))
    pages = [*TREE.glob("*.md"), *TREE.glob("docs/**/*.md"), *TREE.glob("lab/**/README.md")]
    assert not [page for page in pages if leads.search(page.read_text())]


def unbuilt(work):
    """The flag does not depend on the runs, and a build that fails saves them."""
    settings = re.sub(r"(?m)^build = .*\n", "", (work / "lab.toml").read_text())
    (work / "lab.toml").write_text(settings + 'build = "false"\n')
    return work


def as_exercise(number, work):
    (work / "lab.toml").write_text(re.sub(r"exercise = \d+", f"exercise = {number}", (work / "lab.toml").read_text()))
    return work


def flags(harness, number, works, lab=TREE / "lab"):
    rows = csv.DictReader(harness(f"lab grade --seed 1 {number} --csv --lab", lab, *map(unbuilt, works)).stdout.splitlines())
    return {row["submission"]: row["copy_of"] for row in rows}


@pytest.mark.slow
@pytest.mark.together
@pytest.mark.parametrize("number", [number for number in EXERCISES if number not in (1, 14)])
def test_each_reference_is_flagged_and_no_starter(harness, folder, number):
    exercise = EXERCISES[number]
    is_last = number not in (15, 16, 18, 19)
    name = f"the reference solution of exercise {number}" if is_last else f"the starter of exercise {number + 1}"
    works, expected = [], {}
    for language in languages_of(exercise):
        works += [starter(exercise, language, folder / f"own-{language}"), solution(exercise, language, folder / language)]
        expected |= {f"own-{language}": "", language: name}
    assert flags(harness, number, works) == expected


def disguised_python(text):
    """Python's own tokenizer finds the names and comments."""
    tokens = []
    for kind, word, *_ in tokenize.generate_tokens(io.StringIO(text).readline):
        if kind == tokenize.NAME and not keyword.iskeyword(word):
            word = "my_" + word[::-1]
        tokens.append((kind, {tokenize.COMMENT: "# it's mine (", tokenize.NUMBER: "77"}.get(kind, word)))
    return "#!/usr/bin/env python3\n" + re.sub(r'(?m)^\s*""".*"""\s*$', "", tokenize.untokenize(tokens)) + "\nunused = 1\n"


@pytest.mark.slow
def test_other_names_and_comments_do_not_hide_a_later_starter(harness, folder):
    works = {language: as_exercise(18, starter(EXERCISES[20], language, folder / language)) for language in LANGUAGES}
    for language, work in works.items():
        code, = work.glob("node.*")
        text = code.read_text()
        if language == "python":
            text = disguised_python(text)
            (work / "lab.toml").write_text('exercise = 18\nprogram = "./server"\n')
        else:
            text = re.sub(r"(?m)^\s*//.*", "/* it's mine { */", re.sub(r"\b(key|cart|homes?)\b", r"my_\1", text))
        code.unlink()
        (work / ("server" if language == "python" else "mine" + code.suffix)).write_bytes(text.replace("\n", "\r\n").encode())
    other = as_exercise(18, starter(EXERCISES[18], "python", folder / "other"))
    shutil.copy(TREE / "tests/lab/forwarding_dynamo.py", other / "node.py")
    assert flags(harness, 18, [*works.values(), other]) == dict.fromkeys(LANGUAGES, "the starter of exercise 20") | {"other": ""}


@pytest.mark.slow
def test_a_copy_keeps_its_points_and_only_the_teacher_is_told(harness, folder):
    exercise = ending_with_step(EXERCISES[6], 1, folder)
    work = solution(exercise, "python", folder / "miller")
    graded = harness("lab grade --seed 1 6 miller --json --lab", exercise.parent)
    assert (graded.json["score"], graded.json["copy_of"]) == (3, "the reference solution of exercise 6")
    assert "miller has every statement of the reference solution" in graded.text

    harness("lab gradescope 6 a.zip")
    with zipfile.ZipFile(folder / "a.zip") as archive:
        archive.extractall(folder / "zip", [name for name in archive.namelist() if not name.startswith("program/")])
    results = harness("lab autograde 6 --lab zip/lab --seed-file zip/seed", unbuilt(work)).json
    assert [test["visibility"] for test in results["tests"] if "every statement" in test["output"]] == ["hidden"]


def test_an_autograder_has_the_exercises_that_it_repeats(harness, folder):
    harness("lab gradescope 20 a.zip")
    with zipfile.ZipFile(folder / "a.zip") as archive:
        archive.extractall(folder / "zip", [name for name in archive.namelist() if name.startswith("lab/")])
    harness("lab list --lab zip/lab")
    (folder / "zip/lab" / EXERCISES[18].name / "exercise.toml").unlink()
    assert EXERCISES[18].name in harness("lab list --lab zip/lab", expect=BAD_INPUT).stderr


def test_grading_with_an_export_says_that_it_misses_copies(harness, folder):
    harness("lab export out --through 2")
    works = [unbuilt(solution(EXERCISES[2], "python", folder / name)) for name in ("one", "two")]
    for lab, misses in ("out/lab", True), (TREE / "lab", False):
        said = flat(harness("lab grade --seed 1 2 --lab", lab, *works).text)
        assert ("copies of them are not noticed" in said, "has every statement" in said) == (misses, not misses)

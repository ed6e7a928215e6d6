"""Starters and solutions that are derived from one source."""

import os
import shutil
import subprocess
import zipfile

import pytest

from grading import EXERCISES, languages_of, solution, source_of, starter, table_of
from support.programs import BAD_INPUT, TREE, needs_program

SOURCE = """\
#!/bin/sh
always
first  # a remark  # [1]
  # [before 1] stub
  // [before 2] interim // [1]

# [1] begin
outer
  // [2] begin
  secret
  // [2] end
# [1] end


last
"""
STAGES = ["#!/bin/sh\nalways\n  stub\n\n\nlast\n",
          "#!/bin/sh\nalways\nfirst  # a remark\n  interim\n\nouter\n\n\nlast\n",
          "#!/bin/sh\nalways\nfirst  # a remark\n\nouter\n  secret\n\n\nlast\n"]


@pytest.fixture
def source(folder):
    """Makes a lab of two exercises, and returns their source file."""
    description = (EXERCISES[2] / "exercise.toml").read_text().replace(EXERCISES[2].name, "02-b")
    files = {"02-b/solutions/python/node.py": SOURCE, "02-b/solutions/python/lab.toml": 'exercise = 2\nprogram = "./node.py"\n',
             "02-b/solutions/python/built": "secret", "02-b/solutions/nearly/node.py": "secret"}
    for name in "01-a", "02-b":
        files |= {f"{name}/README.md": "", f"{name}/exercise.toml": description}
    for name, text in files.items():
        (folder / "lab" / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / "lab" / name).write_text(text)
    return folder / "lab/02-b/solutions/python/node.py"


@pytest.mark.parametrize("number, name", [(1, "01-a"), (2, "02-b")])
def test_markers_select_the_lines_of_a_stage(folder, source, number, name):
    for write, stage in (starter, number - 1), (solution, number):
        work = write(folder / "lab" / name, "python", folder / str(stage))
        assert (work / "node.py").read_text() == STAGES[stage] and os.access(work / "node.py", os.X_OK)
        assert table_of(work / "lab.toml")["exercise"] == number


@pytest.mark.parametrize("text, error", [
    ("a\n# [1] begin\n", "line 2: this block has no end"), ("# [1] end\n", "line 1: this end"),
    ("# [1] begin\n# [2] end\n", "line 2: this end"), ("# [1] begn\n", "line 1: a marker"), ("a #[1]\n", "line 1: a marker"),
    ("a  # [2]\n", "the starter would be the solution"), (None, "exercise 1 has no starter")])
def test_a_wrong_source_is_not_handed_out(harness, folder, source, text, error):
    if text:
        source.write_text(text)
    else:
        shutil.rmtree(source.parent)
    for command, output in ("start 1", "01-a"), ("export out", "out"), ("gradescope 1 out", "out"):
        assert error in harness(f"lab {command}", expect=BAD_INPUT).text
        assert not (folder / output).exists()


def test_handouts_have_plain_starters_and_no_source(harness, folder, source):
    harness("lab export export")
    harness("lab gradescope 2 a.zip")
    with zipfile.ZipFile(folder / "a.zip") as archive:
        archive.extractall(folder / "zip", [name for name in archive.namelist() if name.startswith("lab/")])
    for name in "export", "zip":
        assert not [file for file in (folder / name / "lab").rglob("*") if file.is_file() and "secret" in file.read_text()]
        assert "no solution" in harness(f"lab start 2 --lab {name}/lab --solution", expect=BAD_INPUT).text
        harness(f"lab start 2 --lab {name}/lab --to {name}")
        assert (folder / name / "02-b/node.py").read_text() == STAGES[1]


@pytest.mark.slow
def test_a_lone_source_file_is_run(harness, folder, source):
    (folder / "mine.py").write_text("#!/bin/sh\nwhile read -r line; do echo debugging; done")
    assert "debugging" in harness("lab grade 1 mine.py --seed 1 --csv").stdout


def test_an_exercise_without_markers_is_copied(harness, folder, source):
    start = folder / "lab/02-b/start/python"
    (start / "more").mkdir(parents=True)
    for name, text in {"node.py": STAGES[1], "lab.toml": "exercise = 2\n", "more/notes": "notes"}.items():
        (start / name).write_text(text)
    harness("lab start 2")
    assert (folder / "02-b/node.py").read_text() == STAGES[1] and (folder / "02-b/more/notes").read_text() == "notes"
    harness("lab start 2 --solution --to solved")
    assert (folder / "solved/02-b/node.py").read_text() == SOURCE


def test_a_personal_exercise_has_no_solution_to_write(harness):
    assert "different task" in harness("lab start 1 --solution", expect=BAD_INPUT).text


def write_variant(source, of, change):
    (source.parents[1] / "variants.toml").write_text(
        f'[[variant]]\nname = "odd"\nlanguage = "python"\nof = "{of}"\nchange = [{change}]\n')


@pytest.mark.parametrize("of, stage", [("starter", 1), ("solution", 2)])
def test_a_variant_changes_the_starter_or_the_solution(folder, source, of, stage):
    write_variant(source, of, '["outer", "inner"], ["inner\\n", "both\\n"]')
    work = solution(folder / "lab/02-b", "odd", folder / "work")
    assert (work / "node.py").read_text() == STAGES[stage].replace("outer", "both")


@pytest.mark.parametrize("name, change, error", [
    ("odd", '["secret", ""]', "line 5: the old text of this change must occur once, but occurs 0 times"),
    ("odd", '["st", ""]', "occurs 2 times"), ("odd", '["outer"]', "[old text, new text]"), ("odd", '"outer"', "[old text"),
    ("even", "", "the variants are odd")])
def test_a_variant_that_does_not_fit_is_refused(harness, folder, source, name, change, error):
    write_variant(source, "starter", change)
    assert error in " ".join(harness(f"lab start 2 --variant {name}", expect=BAD_INPUT).text.split())
    assert not (folder / "02-b").exists()


def test_all_variants_of_the_course_still_apply(folder):
    listed = [(exercise, name) for exercise in filter(source_of, EXERCISES.values())
              for name in table_of(exercise / "solutions/points.toml") if name in ("lazy", "nearly")]
    assert len(listed) == 24
    for exercise, name in listed:
        solution(exercise, name, folder / f"{exercise.name}-{name}")


@pytest.mark.slow
@pytest.mark.parametrize("language, suffix, command", [
    ("go", ".go", ["gofmt", "-d"]), ("python", ".py", ["flake8", "--max-line-length=130"]),
    ("python", ".py", ["mypy", "--strict"]),
    ("c++", ".cc", ["clang-format", "--dry-run", "-Werror", f"--style=file:{TREE}/.clang-format"])])
def test_derived_starters_are_tidy(folder, language, suffix, command):
    needs_program(command[0])
    files = []
    for number, exercise in EXERCISES.items():
        # In the two projects, lines that meet at one stage do not align their trailing comments.
        if language in languages_of(exercise) and (language != "c++" or number < 15):
            code, = starter(exercise, language, folder / exercise.name).glob("*" + suffix)
            files.append(code.rename(folder / f"exercise_{number}{suffix}"))
    done = subprocess.run(command + files, cwd=folder, capture_output=True, text=True)
    assert (done.returncode, done.stderr) == (0, ""), done.stdout
    assert language != "go" or not done.stdout  # gofmt exits with 0 in spite of differences


def test_an_included_file_is_handed_out_as_a_part_of_the_source(harness, folder, source):
    source.write_text("#!/bin/sh\nimport a\nimport b  # [2]\nfrom shared import f  # [include shared.py]\nown\n")
    source.with_name("shared.py").write_text("import a\nimport b\n\nshared\n")
    for write, name in (starter, "starter"), (solution, "solution"):
        work = write(folder / "lab/02-b", "python", folder / name)
        assert (work / "node.py").read_text().split() == "#!/bin/sh import a import b shared own".split()
        assert not (work / "shared.py").exists()
    source.with_name("shared.py").unlink()
    assert "node.py includes shared.py" in " ".join(harness("lab start 2", expect=BAD_INPUT).text.split())


def test_the_protocol_has_one_copy_for_each_language():
    readers = [file for file in TREE.glob("lab/**/*.*") if file.suffix in (".py", ".js", ".go", ".cc", ".h")
               and "checks" not in file.parts and not file.is_symlink() and "in_reply_to" in file.read_text()]
    assert sorted(file.name for file in readers) == ["protocol.go", "protocol.h", "protocol.js", "protocol.py"]


@pytest.mark.parametrize("number, language, note", [
    (10, "python", "exists only in C++, because it replaces a part of the built-in node. So you get that starter. Exercise 19 "),
    (21, "go", "has a starter only in Python"), (1, "go", "needs no program")])
def test_a_student_is_told_if_there_is_no_starter_in_the_language(harness, number, language, note):
    assert note in " ".join(harness(f"lab start {number} --language {language}").text.split())
    assert note not in " ".join(harness(f"lab start {number} --to other").text.split())


def test_each_page_names_its_subject_and_is_in_the_syllabus():
    syllabus = (TREE / "lab/teacher.md").read_text().partition("## Plans")[0]
    for exercise in EXERCISES.values():
        assert "\nSubject: " in (exercise / "README.md").read_text() and f"]({exercise.name}/)" in syllabus
        description = table_of(exercise / "exercise.toml")
        assert description["kind"] != "plugin" or "python" in languages_of(EXERCISES[description["any-language"]])

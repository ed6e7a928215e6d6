"""Tests how tests are run and counted (support/, cmake/test_summary.py), with ctest and pytest on made-up tests."""

import json
import os
import shutil
import subprocess
import sys

import pytest

from support.programs import TREE

pytestmark = [pytest.mark.slow, pytest.mark.together]

IMPORTS = "import os, pytest\nfrom support.programs import expect_exit\n"


def register(folder, tests):
    for name in "pytest.ini", "conftest.py":
        shutil.copy(TREE / "tests" / name, folder)
    (folder / "support").symlink_to(TREE / "tests/support")
    (folder / "a_test.py").write_text(IMPORTS + tests)
    subprocess.run([sys.executable, "-m", "pytest", "--collect-only", "--ctest-file=CTestTestfile.cmake"], cwd=folder, check=True)


def summary(folder, allowed_skips=""):
    (folder / "skips.toml").write_text(allowed_skips)
    subprocess.run(["ctest", "--output-on-failure", "--output-junit", "all.xml"], cwd=folder,
                   env=os.environ | {"SECOND_TRIES_FILE": str(folder / "second-tries.txt")})
    return subprocess.run([sys.executable, TREE / "cmake/test_summary.py", folder, folder / "skips.toml"],
                          stdout=subprocess.PIPE, text=True)


@pytest.mark.parametrize("codes, tries, passes", [
    ((0,), 1, True), ((2, 0), 2, True), ((1, 0), 1, False), ((255, 0), 1, False), ((2, 1), 2, False), ((2, 2, 0), 2, False)])
def test_only_an_unknown_verdict_gets_a_second_try(folder, codes, tries, passes):
    register(folder, f"""def test_run():
    with open("tries", "ab") as tries:
        tries.write(b".")
        expect_exit({codes}[tries.tell() - 1], 0, "unknown, exit code 2")""")
    ended = summary(folder)
    assert ((folder / "tries").stat().st_size, ended.returncode == 0) == (tries, passes)
    assert ("tried again after an unknown verdict: a_test.py::test_run" in ended.stdout) == (tries == 2)


def test_a_skip_fails_unless_it_is_listed_even_among_tests_that_pass(folder):
    register(folder, """def test_good(): pass
@pytest.mark.together
class TestGroup:
    def test_good(self): pass
    def test_absent(self): pytest.skip()""")
    for allowed, code, counts in ("", 1, "1 failed, 0 skipped"), ('"a_test.py::TestGroup" = "why"', 0, "0 failed, 1 skipped"):
        ended = summary(folder, allowed)
        assert (ended.returncode, ended.stdout.splitlines()[-1]) == (code, f"tests: 1 passed, {counts}")


@pytest.mark.parametrize("tests", ["", "add_test(good true)\nadd_test(lost ./missing)"], ids=["none", "missing"])
def test_no_tests_and_a_missing_program_are_failures(folder, tests):
    (folder / "CTestTestfile.cmake").write_text(tests)
    assert summary(folder, 'lost = "why"').returncode == 1


def test_an_isolated_test_has_its_namespace_and_keeps_its_outcome(folder):
    register(folder, f"""pytestmark = pytest.mark.isolated("--net", "--map-root-user")
def test_inside(): assert os.readlink("/proc/self/ns/net") != "{os.readlink("/proc/self/ns/net")}"
def test_undecided_at_first(): expect_exit(0 if os.path.exists("second-tries.txt") else 2, 0)
def test_bad(): assert False
def test_absent(): pytest.skip()""")
    said = summary(folder, '"a_test.py::test_absent" = "why"').stdout
    assert "failed: a_test.py::test_bad" in said and said.endswith("2 passed, 1 failed, 1 skipped\n")


def test_a_marker_beside_a_test_is_its_label(folder):
    register(folder, """pytestmark = pytest.mark.together
def test_one(): pass
def test_other(): pass
@pytest.mark.parametrize("x", [pytest.param("a b]", marks=pytest.mark.slow), pytest.param(2, marks=pytest.mark.long("lab"))])
def test_each(x): pass""")
    tests = json.loads(subprocess.check_output(["ctest", "--show-only=json-v1"], cwd=folder))["tests"]
    labels = {test["name"]: each["value"] for test in tests for each in test["properties"] if each["name"] == "LABELS"}
    assert labels == {"a_test.py": ["quick"], "a_test.py::test_each[a b]]": ["slow"], "a_test.py::test_each[2]": ["lab", "long"]}

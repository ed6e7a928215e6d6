"""Tests .ci/tests.py on a made-up build: ci_test.py HARNESS."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HARNESS = Path(sys.argv.pop(1)).resolve()


def ci(tests: str, turn: int = 0) -> tuple[int, str, list[str]]:
    """The exit code, the summary, and the files *.ran that the tests made."""
    with tempfile.TemporaryDirectory() as build:
        Path(build, "CTestTestfile.cmake").write_text(tests)
        script = Path(__file__).resolve().parents[2] / ".ci/tests.py"
        done = subprocess.run([sys.executable, script, build, str(turn), "ctest"], capture_output=True, text=True)
        summary = "\n".join(line for line in done.stdout.splitlines() if line.startswith("tests:"))
        return done.returncode, summary, [file.stem for file in Path(build).glob("*.ran")]


def is_tried_again(*output: str) -> bool:
    """Runs a test that prints this and fails, and that would pass at a second try."""
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
        print(*output, sep="\n", file=file, flush=True)
        status, summary, _ = ci(f'add_test(x sh -c "! mkdir once || ! cat {file.name}")')
    assert ("passed at its second try: x" if status == 0 else "failed: x") in summary, summary
    return status == 0


def printed_by_run(exit_code: int, flags: str, schedule: bytes = b"") -> str:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "schedule").write_bytes(schedule)
        done = subprocess.run([HARNESS, "run", "--sim", "--seed", "1", *flags.split()], cwd=folder, capture_output=True)
    assert done.returncode == exit_code, done
    return done.stdout.decode()


class SecondTry(unittest.TestCase):
    def test_it_depends_on_the_verdicts_that_the_harness_printed(self) -> None:
        valid = printed_by_run(0, "--time-limit 1s")
        lossy = printed_by_run(0, "--time-limit 5s --merge last-write-wins --nemesis partition --nemesis-interval 1s")
        invalid = printed_by_run(1, "--time-limit 3s --bug persist-late --nemesis kill --kill all --nemesis-interval 1s")
        unknown = printed_by_run(2, "--schedule schedule", b"# time-limit=1s\n@0.000s kill n1\n")
        for failure in ("runs_test.cc:7: Failure", "Traceback (most recent call last):", "cart:honest WRONG: see below"):
            self.assertTrue(is_tried_again(valid, failure, unknown, failure, unknown, valid))
            for wrong in (valid, lossy, invalid):
                self.assertFalse(is_tried_again(failure, wrong, unknown))
                self.assertFalse(is_tried_again(failure, unknown, failure, wrong))

    def test_an_exit_code_stands_for_its_verdict(self) -> None:
        for report in ("FAILED with exit code {}", "x.cc:7: Failure\nExpected equality:\n  ended.exit_code\n    Which is: {}"):
            self.assertEqual([code for code in (-1, 0, 1, 2, 255) if is_tried_again(report.format(code))], [2])

    def test_a_failure_that_shows_no_verdict_gets_none(self) -> None:
        self.assertFalse(is_tried_again("exit code 2"))
        self.assertFalse(is_tried_again("FAILED: exit code 2", "FAILED: a process is left"))

    def test_output_that_ctest_has_cut_may_hide_a_wrong_verdict(self) -> None:
        self.assertFalse(is_tried_again("FAILED: exit code 2", 400_000 * ".", "FAILED: exit code 1"))

    def test_there_is_no_third(self) -> None:
        status, summary, ran = ci('add_test(x sh -c "mktemp XXX.ran; echo FAILED: exit code 2; false")')
        self.assertEqual((status, len(ran)), (1, 2))
        self.assertIn("0 passed, 1 failed", summary)


class Tests(unittest.TestCase):
    def test_a_skipped_test_has_not_passed_and_a_missing_one_has_failed(self) -> None:
        tests = "add_test(a false)\nset_tests_properties(a PROPERTIES SKIP_RETURN_CODE 1)\nadd_test(b ./missing)"
        self.assertIn("0 passed, 1 failed, 1 skipped", ci(tests)[1])

    def test_ten_turns_run_each_long_test_once(self) -> None:
        names = [f"t{number}" for number in range(23)]
        tests = "".join(f"add_test({name} touch {name}.ran)\n" for name in [*names, "short"])
        tests += f"set_tests_properties({' '.join(names)} PROPERTIES LABELS long)"
        self.assertCountEqual([name for turn in range(7, 17) for name in ci(tests, turn)[2]], names + 10 * ["short"])

    def test_a_costly_test_has_a_turn_for_itself(self) -> None:
        tests = "".join(f"add_test(t{n} touch t{n}.ran)\nset_tests_properties(t{n} PROPERTIES LABELS long)\n" for n in range(23))
        self.assertEqual(ci(tests + "set_tests_properties(t5 PROPERTIES COST 100)")[2], ["t5"])


unittest.main()

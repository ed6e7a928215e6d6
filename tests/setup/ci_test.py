"""Tests .ci/tests.py on a made-up build."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path


def ci(tests: str, turn: int = 0) -> tuple[int, str, list[str]]:
    """The exit code, the summary, and the files *.ran that the tests made."""
    with tempfile.TemporaryDirectory() as build:
        Path(build, "CTestTestfile.cmake").write_text(tests)
        script = Path(__file__).resolve().parents[2] / ".ci/tests.py"
        done = subprocess.run([sys.executable, script, build, str(turn), "ctest"], capture_output=True, text=True)
        summary = "\n".join(line for line in done.stdout.splitlines() if line.startswith("tests:"))
        return done.returncode, summary, [file.stem for file in Path(build).glob("*.ran")]


class Tests(unittest.TestCase):
    def test_only_a_cluster_in_real_time_gets_a_second_try(self) -> None:
        for name, code, told in (("Real/Runs.x", 0, "passed at its second try"), ("Cart.x", 1, "failed"),
                                 ("Liars.maelstrom,echo", 1, "failed")):
            status, summary, _ = ci(f'add_test({name} sh -c "! mkdir once")')
            self.assertEqual(status, code)
            self.assertIn(f"{told}: {name}", summary)
        self.assertEqual(ci("add_test(Real/Runs.x false)")[0], 1)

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

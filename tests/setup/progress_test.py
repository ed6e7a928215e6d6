"""Tests what bin/test prints (cmake/progress.py), with ctest on a made-up build."""

import os
import pty
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from support.programs import InFolder

pytestmark = pytest.mark.together

PROGRESS = Path(__file__).resolve().parents[2] / "cmake/progress.py"
GOOD = "add_test(good echo fine)\nadd_test(absent false)\nset_tests_properties(absent PROPERTIES SKIP_RETURN_CODE 1)\n"


class TestProgress(InFolder):
    def command(self, tests: str, *flags: str) -> list[str]:
        (self.folder / "CTestTestfile.cmake").write_text(tests)
        return [sys.executable, str(PROGRESS), "the.log", "ctest", "--test-dir", str(self.folder), "--output-on-failure", *flags]

    def test_a_pipe_gets_the_failures_and_nothing_of_passed_tests(self) -> None:
        bad = 'add_test(bad sh -c "echo because; false")\nadd_test(crash sh -c "kill -SEGV $$")\nadd_test(lost ./missing)'
        done = subprocess.run(self.command(GOOD + bad), capture_output=True, text=True)
        assert done.returncode == 8
        assert re.search(r"(?s)bad \*\*\*Failed.*because.*crash \*\*\*Exception.*3 tests failed out of 5.*the.log\n$",
                         done.stdout)
        assert not re.search("good|fine|Start|\r", done.stdout)

    def test_a_terminal_gets_one_line_that_is_rewritten(self) -> None:
        ours, theirs = pty.openpty()
        subprocess.run(self.command(GOOD), stdout=theirs, env=os.environ | {"TERM": "xterm"}, check=True)
        shown = b""
        while b"the.log" not in shown:
            shown += os.read(ours, 4096)
        assert re.search(rb"\r\033\[K\[1/2, \d+s\] 0 failed\r[^\n]*\[2/2, \d+s\] 0 failed\r", shown)

    def test_a_list_is_passed_on(self) -> None:
        assert re.search(r"#1: good\n.*\n\nTotal Tests: 2\n$", subprocess.check_output(self.command(GOOD, "-N"), text=True))

    def test_ctrl_c_ends_the_tests_too(self) -> None:
        command = self.command("add_test(waits flock lock sh -c \"touch began; exec sleep 1000\")")
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, start_new_session=True) as running:
            while not (self.folder / "began").exists():
                time.sleep(0.05)
            os.killpg(running.pid, signal.SIGINT)
        assert running.returncode == 128 + signal.SIGINT
        subprocess.run(["flock", self.folder / "lock", "true"], check=True)

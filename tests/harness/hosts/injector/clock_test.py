"""Tests clock faults: compares a program's clocks with this process's true clocks, and prints the measurements."""
import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import pytest

import ring
from engine import PROGRAM, ServerTest, await_that

HOUR = 3600
WAITS = ("sleep(REALTIME)", "timerfd(REALTIME)", "timer(REALTIME)", "semaphore(REALTIME)", "message_queue()")
MONOTONIC_WAITS = ("sleep(MONOTONIC)", "timerfd(MONOTONIC)", "timer(MONOTONIC)", "semaphore(MONOTONIC)")


def state_of(pid: int) -> str:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rsplit(")")[-1].split()[0]
    except OSError:
        return "Z"


@pytest.mark.together
@pytest.mark.slow
class TestClock(ServerTest):
    NEEDS = ("clock",)

    @pytest.fixture(autouse=True)
    def prepare_clock(self, prepare_server) -> None:
        reader = str(Path(__file__).with_name("clock_reader.py"))
        self.program = self.start(PROGRAM, "run-with-clock", str(self.folder), sys.executable, "-BES", reader)
        self.pid = self.ask("os.getpid()")

    def send(self, expression: str) -> None:
        print(expression, file=self.program.stdin, flush=True)

    def answer(self) -> Any:
        assert self.program.stdout
        return eval(self.program.stdout.readline())

    def ask(self, expression: str) -> Any:
        self.send(expression)
        return self.answer()

    def error_of(self, expression: str, clock: int = time.CLOCK_REALTIME) -> tuple[float, float]:
        """Returns a lower and an upper bound on how far the time given by `expression` is ahead of the true clock."""
        before = time.clock_gettime(clock)
        shown = float(self.ask(expression))
        return shown - time.clock_gettime(clock), shown - before

    def expect_error(self, expression: str, seconds: float, clock: int = time.CLOCK_REALTIME, cut: float = 1e-6) -> None:
        """Asserts that the time given by `expression` is `seconds` ahead of the true clock. `cut` is the tolerance,
        in seconds, for a time that is rounded down."""
        least, most = self.error_of(expression, clock)
        assert least - 1e-6 <= seconds <= most + cut, f"{expression} is off by {least} to {most} s"

    def test_a_jump_moves_every_wall_clock_and_no_other_until_the_heal(self) -> None:
        for order, seconds in ("skew-clock 3600000", HOUR), ("skew-clock -1500", -1.5), ("true-clock", 0):
            assert (self.tell(order), self.tell(order)) == (1, 0)
            for expression in "time.time()", "time.clock_gettime(REALTIME_COARSE)", "time_of_day()":
                self.expect_error(expression, seconds)
            self.expect_error("libc.time(None)", seconds, cut=1)
            self.expect_error("time.clock_gettime(time.CLOCK_TAI)", seconds, time.CLOCK_TAI)
            self.expect_error("time.monotonic()", 0, time.CLOCK_MONOTONIC)
            assert self.ask("time.process_time()") < 60

    def test_descendants_and_later_starts_have_the_same_clock(self) -> None:
        self.tell("skew-clock -3600000")
        other_user = "setpriv --reuid 65534" if Path("/proc/self/uid_map").read_text().split()[2] != "1" else ""
        for command in "date +%s.%N", f"setsid -f env -i {other_user} sh -c 'exec date +%s.%N'":
            self.expect_error(f"subprocess.check_output({command!r}, shell=True)", -HOUR)
        self.expect_error("in_thread(time.time)", -HOUR)
        later = subprocess.check_output([PROGRAM, "run-with-clock", self.folder, "date", "+%s"])
        assert int(later) == pytest.approx(time.time() - HOUR, abs=60)

    def test_a_drift_changes_the_rate_and_the_heal_sets_the_wall_clock_back(self) -> None:
        for rate in 0.2, -0.2:
            self.tell(f"drift-clock {int(rate * 1e6)}")
            for clock in time.CLOCK_REALTIME, time.CLOCK_MONOTONIC:
                read = f"time.clock_gettime({clock})"
                times = [time.monotonic()]
                first = self.error_of(read, clock)
                times.append(time.monotonic())
                time.sleep(0.2)
                times.append(time.monotonic())
                second = self.error_of(read, clock)
                times.append(time.monotonic())
                asked = sorted(rate * passed for passed in (times[2] - times[1], times[3] - times[0]))
                assert second[0] - first[1] <= asked[1] and asked[0] <= second[1] - first[0]
            print(f"drift: asked {rate:.1%}, measured {(second[0] - first[0]) / (times[3] - times[1]):.1%}")
            self.tell("true-clock")
            self.expect_error("time.time()", 0)

    def test_the_monotonic_clock_never_steps_back(self) -> None:
        self.send("steps_back_until_next_line()")
        for order in ["drift-clock 500000", "drift-clock -500000", "skew-clock -5000", "true-clock"] * 5:
            self.tell(order)
        assert self.ask("") == 0

    def test_a_strobe_jumps_back_and_forth(self) -> None:
        self.tell("strobe-clock 60000 10")
        jumps = self.ask("jumps(21)")
        assert [round(size / 60) for _, size in jumps[1:]] == [-round(size / 60) for _, size in jumps[:-1]]
        assert {abs(round(size / 60)) for _, size in jumps} == {1}
        period = (jumps[-1][0] - jumps[0][0]) / 20
        print(f"strobe: asked every 10 ms, measured {period * 1000:.1f} ms")
        assert period > 0.009  # no upper bound: a busy machine may miss jumps
        self.tell("true-clock")
        self.expect_error("time.time()", 0)

    def expect_waits(self, waits: tuple[str, ...]) -> None:
        for wait in waits:
            began = time.monotonic()
            self.ask(wait)
            assert 0.02 <= time.monotonic() - began < 30, wait

    def test_waits_for_a_time_of_the_wall_clock_keep_their_length(self) -> None:
        for order in "skew-clock 60000", "skew-clock -60000":
            self.tell(order)
            self.expect_waits(WAITS)

    def let_the_monotonic_clock_fall_behind(self) -> None:
        self.tell("drift-clock -500000")
        await_that(lambda: self.error_of("time.monotonic()", time.CLOCK_MONOTONIC)[1] < -0.05)
        self.tell("true-clock")

    def test_waits_for_a_monotonic_time_keep_their_length_after_a_drift(self) -> None:
        self.let_the_monotonic_clock_fall_behind()
        self.expect_waits(MONOTONIC_WAITS)

    @pytest.mark.together  # under its own name, which tests/allowed_skips.toml lists
    def test_deadlines_of_io_uring_keep_their_length(self) -> None:
        if not ring.is_available() or [int(n) for n in re.findall(r"\d+", os.uname().release)] < [6, 12]:
            pytest.skip("needs the io_uring of Linux 6.12")
        waits = ("ring_timeout(%s)", "ring_timeout(%s, ring.NO_ARRAY | ring.WIDE_ENTRIES)", "ring_timeout(%s, ring.OWN_MEMORY)",
                 "ring_timeout(%s, registered=True)", "ring_linked_timeout(%s)", "ring_updated_timeout(%s)")
        for order in "skew-clock -60000", "skew-clock 60000":
            self.tell(order)
            self.expect_waits(tuple(wait % "REALTIME" for wait in waits))
        self.let_the_monotonic_clock_fall_behind()
        self.expect_waits(("ring_wait()", *(wait % "MONOTONIC" for wait in waits)))

    def test_a_paused_program_stays_paused_and_then_finishes_its_wait(self) -> None:
        self.tell("skew-clock 60000")
        began = time.monotonic()
        self.send("sleep(REALTIME, 0.5)")
        time.sleep(0.1)  # let the program start to sleep; the test also passes if it starts later
        os.kill(self.pid, signal.SIGSTOP)
        await_that(lambda: state_of(self.pid) in "tT")
        os.kill(self.pid, signal.SIGCONT)
        self.answer()
        assert time.monotonic() - began >= 0.5
        os.kill(self.pid, signal.SIGSTOP)
        self.send("time.monotonic()")
        time.sleep(0.1)
        resumed = time.monotonic()
        os.kill(self.pid, signal.SIGCONT)
        assert self.answer() > resumed

    def test_pauses_in_the_middle_of_exec_do_no_harm(self) -> None:
        self.tell("skew-clock 3600000")
        process = os.pidfd_open(self.pid)
        script = 'if [ $1 = 0 ]; then date +%s; else exec sh -c "$0" "$0" $(($1 - 1)); fi'
        self.send(f"os.execv('/bin/sh', ['sh', '-c', {script!r}, {script!r}, '100'])")
        while self.program.poll() is None:
            for number in signal.SIGSTOP, signal.SIGCONT:
                with contextlib.suppress(ProcessLookupError):
                    signal.pidfd_send_signal(process, number)
                time.sleep(0.0002)
        assert self.answer() == pytest.approx(time.time() + HOUR, abs=60)

    def test_the_tracer_ends_as_the_program_does(self) -> None:
        self.program.terminate()
        self.send("sys.exit(7)")
        assert self.program.wait() == 7
        crash = subprocess.run([PROGRAM, "run-with-clock", self.folder, "sh", "-c", "ulimit -c 0; kill -SEGV $$"])
        assert crash.returncode == -signal.SIGSEGV

    def test_the_program_dies_with_the_tracer(self) -> None:
        self.program.kill()
        await_that(lambda: state_of(self.pid) == "Z")

    def test_no_root_is_needed(self) -> None:
        # In a user namespace with one user, the test already runs without real root.
        user = 65534 if Path("/proc/self/uid_map").read_text().split()[2] != "1" else None
        self.folder.chmod(0o755)
        subprocess.run([shutil.copy(PROGRAM, self.folder), "probe", "clock"], user=user, check=True)

    def test_wrong_orders_are_refused(self) -> None:
        for order in "drift-clock -1000000", "strobe-clock 5 -1", "skew-clock", "skew-clock 1s":
            told = subprocess.run([PROGRAM, "tell", self.folder, *order.split()], capture_output=True)
            assert told.returncode == 1, order
        self.expect_error("time.time()", 0)

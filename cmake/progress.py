"""Runs ctest, and shows one line of progress in place of its two lines for each test: progress.py LOG CTEST...

Everything else that ctest prints is passed on: the failures with their output, the summary, the list of -N. LOG is the
file in which ctest keeps the output of all tests.
"""

import os
import re
import signal
import subprocess
import sys
import time

SECONDS_BETWEEN_LINES = 30  # where a line cannot be rewritten
START = re.compile(rb" +Start +\d+: ")
RESULT = re.compile(rb" *(?P<done>\d+)/(?P<total>\d+) Test +#\d+: .*? (?P<dots>\.+)(?P<outcome>(?:   Passed|\*\*\*|[A-Z]).*)")


class Progress:
    def __init__(self) -> None:
        self.in_place = sys.stdout.isatty() and os.environ.get("TERM") != "dumb"
        self.began = self.shown = time.monotonic()
        self.done = self.total = self.failed = 0

    def print(self, text: bytes) -> None:
        sys.stdout.buffer.write(b"\r\033[K" * self.in_place + text)
        sys.stdout.buffer.flush()

    def show(self) -> None:
        now = time.monotonic()
        line = b"[%d/%d, %ds] %d failed" % (self.done, self.total, now - self.began, self.failed)
        if self.in_place:
            self.print(line)
        elif now >= self.shown + SECONDS_BETWEEN_LINES:
            self.print(line + b"\n")
            self.shown = now

    def read(self, line: bytes) -> None:
        result = RESULT.match(line)
        # The output of a failed test can hold the results of another ctest, which counts differently.
        if result and self.total in (0, int(result["total"])):
            self.done, self.total = int(result["done"]), int(result["total"])
            if not result["outcome"].startswith((b"   Passed", b"***Skipped")):
                self.failed += 1
                self.print(line[: result.start("dots")] + line[result.end("dots") :])  # there are hundreds of dots
            self.show()
        elif not START.match(line):
            self.print(line)
        elif self.total:
            self.show()


def main(log: str, *command: str) -> int:
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    progress = Progress()
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as ctest:
        for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
            signal.signal(number, lambda received, _: ctest.send_signal(received))
        for line in ctest.stdout or ():
            progress.read(line)
    if ctest.returncode < 0:
        progress.print(b"stopped after %d tests, of which %d failed\n" % (progress.done, progress.failed))
        return 128 - ctest.returncode
    if progress.total:
        progress.print(b"The output of every test is in %s\n" % os.fsencode(log))
    return ctest.returncode


sys.exit(main(*sys.argv[1:]))

"""Code that the tests of harness-faults share. Each test runs in a network namespace of its own."""
import ctypes
import os
import subprocess
import time
from collections.abc import Callable

import pytest

from support.programs import PROGRAMS, InFolder, needs_faults

PROGRAM = str(PROGRAMS / "harness-faults")
CLONE_NEWNET = 0x40000000
libc = ctypes.CDLL(None, use_errno=True)


def await_that(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline, "waited 30 s in vain"
        time.sleep(0.005)


@pytest.mark.isolated("--net", *["--map-root-user"] * (os.geteuid() != 0))
class ServerTest(InFolder):
    """A test that gets a temporary folder and a server of harness-faults."""

    NEEDS: tuple[str, ...] = ()  # see needs_faults()

    @pytest.fixture(autouse=True)
    def prepare_server(self, in_folder) -> None:
        needs_faults(*self.NEEDS)
        self.serve()

    def serve(self, *rules: str) -> None:
        self.server = self.start(PROGRAM, "serve", str(self.folder), "1", *rules)

    def start(self, *argv: str) -> "subprocess.Popen[str]":
        """The process gets a group of its own, so that tests can pause it. The group that all tests share is orphaned
        under `setsid` and in CI. Linux then sends it SIGHUP if a search's worker ends while one of its members is stopped."""
        process = subprocess.Popen(argv, cwd=self.folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                                   process_group=0)
        self.resources.callback(process.communicate)
        self.resources.callback(process.kill)
        return process

    def tell(self, order: str) -> int:
        return int(subprocess.check_output([PROGRAM, "tell", self.folder, *order.split()]).split()[0])

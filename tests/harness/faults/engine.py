"""Code that the tests of harness-faults share. Each test runs in a network namespace of its own."""
import ctypes
import os
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path

PROGRAM = os.environ.get("HARNESS_FAULTS", "harness-faults")
CLONE_NEWUSER, CLONE_NEWNET = 0x10000000, 0x40000000
SKIPPED = 77
libc = ctypes.CDLL(None, use_errno=True)


def await_that(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline, "waited 30 s in vain"
        time.sleep(0.005)


class ServerTest(unittest.TestCase):
    """A test that gets a temporary folder and a server of harness-faults."""

    def setUp(self) -> None:
        self.assertEqual(libc.unshare(CLONE_NEWNET), 0)
        scratch = tempfile.TemporaryDirectory(prefix="faults-test-")
        self.addCleanup(scratch.cleanup)
        self.folder = Path(scratch.name)
        self.serve()

    def serve(self, *rules: str) -> None:
        self.server = self.start(PROGRAM, "serve", str(self.folder), "1", *rules)

    def start(self, *argv: str) -> "subprocess.Popen[str]":
        process = subprocess.Popen(argv, cwd=self.folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def tell(self, order: str) -> int:
        return int(subprocess.check_output([PROGRAM, "tell", self.folder, *order.split()]).split()[0])


def main(*needs: str) -> None:
    """Runs the tests of the calling file, unless this machine lacks something listed in `needs`."""
    for need in needs:
        if subprocess.run([PROGRAM, "probe", need]).returncode != 0:
            sys.exit(SKIPPED)
    user, group = os.geteuid(), os.getegid()
    if libc.unshare(CLONE_NEWNET) != 0:
        if libc.unshare(CLONE_NEWUSER) != 0:
            print("namespaces are not permitted here")
            sys.exit(SKIPPED)
        for name, text in (("setgroups", "deny"), ("uid_map", f"0 {user} 1"), ("gid_map", f"0 {group} 1")):
            Path("/proc/self", name).write_text(text)
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    unittest.main()

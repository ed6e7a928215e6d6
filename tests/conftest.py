"""The fixtures that all tests in Python may use. CONTRIBUTING.md says how to write and run a test."""

import os
from contextlib import ExitStack

import pytest

from support.programs import PROGRAMS, Harness

pytest_plugins = ["support.ctest", "support.attempts", "support.transcript"]

# Target files and the manual call our programs by their names.
os.environ["PATH"] = ":".join(map(str, [PROGRAMS, os.environ["PATH"], "/usr/sbin", "/sbin"]))


def pytest_addoption(parser):
    parser.addoption("--renew", action="store_true", help="first write the recorded or generated files of the tests again")
    parser.addoption("--bless", action="store_true", help="accept what the harness prints as the new snapshots")


@pytest.fixture
def harness(folder):
    return Harness(folder)


@pytest.fixture
def resources(folder):
    """Closes what a test has opened or started, before its folder is removed."""
    with ExitStack() as stack:
        yield stack

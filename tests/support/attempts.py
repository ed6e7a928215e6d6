"""How a test is attempted: in which folder, in which namespaces, and when a second time.

A busy machine can leave a real run with too few answers for a verdict. So a test gets one more try if the harness exited
with the code for unknown. A wrong verdict never gets one, and neither does any other failure.
"""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from support.ctest import SKIPPED, command_for
from support.programs import Undecided


def pytest_addoption(parser):
    parser.addoption("--last-try", action="store_true", help="give no test a second try")
    parser.addoption("--isolated-in", type=Path, help="the test is already in its namespaces, and this is its folder")


@pytest.fixture
def folder(request):
    """An empty folder, which is kept if the test fails. Unlike tmp_path, it has a path that is short enough for sockets,
    and that other users can reach."""
    made = Path(tempfile.mkdtemp(prefix="test-", dir=request.config.getoption("isolated_in"))).resolve()
    failures = request.session.testsfailed
    yield made
    if request.session.testsfailed > failures:
        print(f"The test's files are in {made}")
    elif not request.config.getoption("isolated_in"):  # there, it may still hold mounts
        shutil.rmtree(made, ignore_errors=True)


def run_in_new_process(item, flags, wrapper=()):
    __tracebackhide__ = True
    done = subprocess.run([*wrapper, *command_for([item.nodeid]), *flags], cwd=item.config.rootpath, text=True,
                          errors="replace", stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode == SKIPPED:
        pytest.skip(done.stdout)
    if done.returncode != 0:
        pytest.fail(done.stdout, pytrace=False)
    item.add_report_section("call", "stdout", done.stdout)


def run_isolated(item, flags):
    unshare = ["unshare", *item.get_closest_marker("isolated").args]
    if subprocess.run([*unshare, "true"], capture_output=True).returncode != 0:
        pytest.skip(f"this user may not run `{' '.join(unshare)}`")
    outer = tempfile.mkdtemp(prefix="isolated-")
    os.chmod(outer, 0o755)
    run_in_new_process(item, [f"--isolated-in={outer}", *flags], unshare)
    shutil.rmtree(outer, ignore_errors=True)


def report_of(item, attempt):
    return pytest.TestReport.from_item_and_call(item, pytest.CallInfo.from_call(attempt, "call", KeyboardInterrupt))


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item):
    if not item.get_closest_marker("isolated") or item.config.getoption("isolated_in"):
        return None
    flags = ["--last-try"] * item.config.getoption("last_try")
    item.ihook.pytest_runtest_logreport(report=report_of(item, lambda: run_isolated(item, flags)))
    return True


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_makereport(item, call):
    if not (call.when == "call" and call.excinfo and call.excinfo.errisinstance(Undecided)) or item.config.getoption("last_try"):
        return None
    if log := os.environ.get("SECOND_TRIES_FILE"):  # bin/test names these tests in its summary
        with open(log, "a") as file:
            print(item.nodeid, file=file)
    return report_of(item, lambda: run_in_new_process(item, ["--last-try"]))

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

UNDECIDED = 75  # the exit code by which an attempt in a new process reports that failure
IS_UNDECIDED = pytest.StashKey()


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


def run_in_new_process(item):
    __tracebackhide__ = True
    command, outer = [*command_for([item.nodeid]), "--last-try"], None
    if isolated := item.get_closest_marker("isolated"):
        unshare = ["unshare", *isolated.args]
        if subprocess.run([*unshare, "true"], capture_output=True).returncode != 0:
            pytest.skip(f"this user may not run `{' '.join(unshare)}`")
        outer = tempfile.mkdtemp(prefix="isolated-")
        os.chmod(outer, 0o755)
        command = [*unshare, *command, f"--isolated-in={outer}"]
    done = subprocess.run(command, cwd=item.config.rootpath, errors="replace", stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    item.add_report_section("call", "stdout", done.stdout)
    if done.returncode == UNDECIDED:
        raise Undecided("the verdict was unknown; the output is below")
    if done.returncode not in (0, SKIPPED):
        pytest.fail("it failed in a process of its own; the output is below", pytrace=False)
    if outer:
        shutil.rmtree(outer, ignore_errors=True)
    if done.returncode == SKIPPED:
        pytest.skip(done.stdout)


def attempt(item):
    return pytest.CallInfo.from_call(lambda: run_in_new_process(item), "call", KeyboardInterrupt)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item, nextitem):
    if not item.get_closest_marker("isolated") or item.config.getoption("isolated_in"):
        return None
    item.ihook.pytest_runtest_logreport(report=item.ihook.pytest_runtest_makereport(item=item, call=attempt(item)))
    item.session._setupstate.teardown_exact(nextitem)  # as pytest's own protocol does, for the fixtures of earlier tests
    return True


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_makereport(item, call):
    if not (call.when == "call" and call.excinfo and call.excinfo.errisinstance(Undecided)):
        return None
    if item.config.getoption("last_try"):
        item.session.stash[IS_UNDECIDED] = True
        return None
    if log := os.environ.get("SECOND_TRIES_FILE"):  # for cmake/test_summary.py
        with open(log, "a") as file:
            print(item.nodeid, file=file)
    return pytest.TestReport.from_item_and_call(item, attempt(item))


def pytest_sessionfinish(session):
    if IS_UNDECIDED in session.stash:
        session.exitstatus = UNDECIDED

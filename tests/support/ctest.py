"""Lets ctest schedule the tests of pytest among all others. tests/pytest.cmake.in is the other side."""

import sys
from pathlib import Path

import pytest

SKIPPED = 77
TIMEOUTS = {"quick": 300, "slow": 900, "long": 1800}  # in seconds


def command_for(tests):
    """The command that runs these tests in a process of their own, from the folder tests/."""
    cache = ["-E", "-X", f"pycache_prefix={sys.pycache_prefix}"] if sys.pycache_prefix else []
    return [sys.executable, *cache, "-m", "pytest", "--quiet", "-rfEs", "--for-ctest", *tests]


def pytest_addoption(parser):
    parser.addoption("--ctest-file", type=Path, help="write the collected tests to this file, as commands for ctest")
    parser.addoption("--for-ctest", action="store_true", help=f"exit with {SKIPPED} if no test failed, but one was skipped")


def labels_of(item):
    if long := item.get_closest_marker("long"):
        return ("long", *long.args)
    return ("slow",) if item.get_closest_marker("slow") else ("quick",)


def name_of(item):
    """Tests that run together are named after their module, class or function. One of another tier runs by itself."""
    group, marker = next(item.iter_markers_with_node("together"), (None, None))
    if group is None or labels_of(group) != labels_of(item):
        return item.nodeid
    return group.nodeid.partition("[")[0] + "".join(f"[{each}]" for each in marker.args)


def cmake_command(name, *arguments):
    return f"{name}({' '.join(f'[==[{each}]==]' for each in arguments)})\n"


def pytest_collection_finish(session):
    if not (file := session.config.getoption("ctest_file")):
        return
    tests, text = {}, ""
    for item in session.items:
        tests.setdefault(name_of(item), []).append(item)
    for name, items in tests.items():
        [labels] = {labels_of(item) for item in items}
        text += cmake_command("add_test", name, *command_for(item.nodeid for item in items))
        text += cmake_command(
            "set_tests_properties", name, "PROPERTIES", "LABELS", ";".join(labels), "TIMEOUT", TIMEOUTS[labels[0]],
            "RUN_SERIAL", any(item.get_closest_marker("alone") for item in items), "SKIP_RETURN_CODE", SKIPPED,
            "WORKING_DIRECTORY", session.config.rootpath, "ENVIRONMENT", "PYTEST_DISABLE_PLUGIN_AUTOLOAD=1")
    file.write_text(text)


def pytest_sessionfinish(session, exitstatus):
    reporter = session.config.pluginmanager.get_plugin("terminalreporter")
    if exitstatus != pytest.ExitCode.OK or not session.config.getoption("for_ctest"):
        return
    if reporter.stats.get("skipped"):
        session.exitstatus = SKIPPED
    else:
        reporter.reportchars = "P"  # `bin/test -V` shows what the tests have printed, such as measurements

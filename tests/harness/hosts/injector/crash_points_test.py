"""Crashes at system calls, and faults during maintenance."""

import json
import re

import pytest

from simulated_test import WRITE, Simulated
from support.programs import BAD_INPUT, INVALID, UNKNOWN, VALID

pytestmark = pytest.mark.slow

COMPACTION = """
[fault.compact]
begin = ["bash", "-c", "exec 3<>/dev/tcp/{ip}/{port} && echo GET /compact/ >&3 && read -t 1 <&3"]
routine = true
"""


class Compacting(Simulated):
    def store_with(self, bug: str) -> str:
        flags = self.target(more=COMPACTION)
        self.change("store.py", f'compacting_store.py", "{bug}')
        return f"--sim {flags} --time-limit 2s"


@pytest.mark.together
class TestSchedules(Compacting):
    STEPS = "f = os.open('d/a', 65); [os.write(f, b'%d' % n) for n in (1, 2)]; os.fsync(f); os.rename('d/a', 'd/b'); os.remove('d/b')"
    LOOK = "os.makedirs('d', exist_ok=True); print('found', *(n + '=' + open('d/' + n).read() for n in os.listdir('d')), flush=True)"

    def test_the_files_are_as_they_were_at_the_call(self) -> None:
        flags = self.store_that(self.STEPS, self.LOOK)
        for crash, files, point in (
            ("kill n1 before write d/a", "a=", "just before n1 could write to d/a"),
            ("kill n1 after write d/*", "a=1", "just after n1 wrote to d/a"),
            ("kill n1 before 2nd write */a", "a=1", "just before n1 could write to d/a"),
            ("kill n1 before sync d/a", "a=12", "just before n1 could sync d/a"),
            ("cut-power n1 before sync d/a", "", "just before n1 could sync d/a"),
            ("cut-power n1 after sync d/a", "a=12", "just after n1 synced d/a"),
            ("kill n1 before rename", "a=12", "just before n1 could rename d/a"),
            ("kill n1 after rename", "b=12", "just after n1 renamed d/a"),
            ("cut-power n1 after rename", "a=12", "just after n1 renamed d/a"),
            ("kill n1 before unlink d/b", "b=12", "just before n1 could remove d/b"),
            ("kill n1 after unlink", "", "just after n1 removed d/b"),
        ):
            print(crash)
            self.carry_out(flags, f"@0s {crash}; @0.1s {WRITE}; @0.5s restart n1")
            assert re.findall("found ?(.*)", self.log("n1")) == ["", files]
            assert self.faults()[0]["value"]["point"] == point
            assert crash in (self.latest / "schedule.txt").read_text()

    def test_files_keep_their_names_behind_a_mount_of_the_node(self) -> None:
        bind = ("import ctypes; c = ctypes.CDLL(None); CLONE_NEWNS, BIND = 0x20000, 4096; "
                "assert c.unshare(CLONE_NEWNS) == 0 == c.mount(b'.', b'/mnt', None, BIND, None); "
                f"os.chdir('/mnt'); {self.LOOK}")
        self.carry_out(self.store_that(self.STEPS, bind), f"@0s kill n1 before unlink d/b; @0.1s {WRITE}; @0.5s restart n1")
        assert self.faults()[0]["value"]["point"] == "just before n1 could remove d/b"

    def test_an_answer_reaches_its_client_before_the_crash(self) -> None:
        for crash in "kill", "cut-power":
            for bug, code in ("answers-first", INVALID), ("none", VALID):
                self.expect(code, self.store_with(bug), f"@0s {crash} n1 after answer; @0.1s {WRITE}; @0.5s restart n1")

    def test_a_node_can_crash_while_it_recovers(self) -> None:
        schedule = f"@0s {WRITE}; @0.2s kill n1; @0.3s cut-power n1 before sync; @0.4s restart n1; @1s restart n1"
        self.expect(VALID, self.store_with("none"), schedule)
        assert self.measured("killed_processes") == 2

    def test_a_point_that_is_not_reached_is_reported(self) -> None:
        flags = self.store_with("none")
        for schedule, until in (f"@0.2s restart n1; @0.5s {WRITE}", "the restart"), ("", "the run ended"):
            said = self.expect(UNKNOWN, flags, f"@0s kill n1 after 2nd sync; @0.1s {WRITE}; {schedule}")
            assert f"that call was not made before {until}" in said
            assert self.measured("killed_processes") == 0

    def test_bad_lines_are_refused(self) -> None:
        flags = self.store_with("none")
        for line, said in (
            ("kill n1 after", "expected write, sync"),
            ("kill n1 after 0th sync", "expected write, sync"),
            ("kill n1 after 99999999999th sync", "expected write, sync"),
            ("kill after sync", "expected the names of nodes"),
            ("kill n1 after answer n2", 'but got "n2"'),
            ("kill n1 after sync /log", "relative to"),
            ("pause n1 after sync", "only kill and cut-power"),
        ):
            assert said in self.expect(BAD_INPUT, flags, f"@0s {line}")
        for elsewhere in flags.removeprefix("--sim"), "--sim":
            assert "a crash at a system call needs --sim" in self.expect(BAD_INPUT, elsewhere, "@0s kill n1 after sync")


@pytest.mark.together
class TestMaintenance(Simulated):
    def test_only_maintenance_is_interrupted(self) -> None:
        for more, order in ("", ["kill", "restart", "begin"]), ('end = ["true"]', ["begin", "kill", "restart"]):
            flags = self.target(more=f'[fault.backup]\nbegin = ["sleep", "1"]\n{more}')
            self.carry_out(f"--sim {flags} --time-limit 2s", f"@0s {WRITE}; @0.1s begin backup n1; @0.2s kill n1; @0.3s restart n1")
            assert [each["f"] for each in self.faults()][:3] == order

    def test_a_restart_waits_for_a_command_on_a_node_that_is_down(self) -> None:
        for more, order in ("", ["kill", "begin", "restart"]), ("routine = true", ["kill", "restart", "begin"]):
            flags = self.target(more=f'[fault.backup]\nbegin = ["sleep", "1"]\n{more}')
            self.carry_out(f"--sim {flags} --time-limit 2s", f"@0s {WRITE}; @0.1s kill n1; @0.2s begin backup n1; @0.3s restart n1")
            assert [each["f"] for each in self.faults()][:3] == order

    def test_a_fault_on_the_leader_does_not_keep_a_restart_behind_maintenance(self) -> None:
        flags = self.target(more='[fault.backup]\nbegin = ["sleep", "1"]\n[leader]\ncommand = ["true"]')
        schedule = f"@0s {WRITE}; @0.1s begin backup n1; @0.2s kill n1; @0.3s cut-clients leader; @0.5s restart n1"
        self.carry_out(f"--sim {flags} --time-limit 2s", schedule)
        assert [each["f"] for each in self.faults()][:4] == ["kill", "cut-clients", "restart", "begin"]

    def test_real_nodes_are_killed_while_the_command_runs(self) -> None:
        restarted = '["sh", "-c", "test $(wc -l <{folder}/starts) = 2"]'
        flags = self.store_that("pass", f"os.system('echo >>{self.folder}/starts')").removeprefix("--sim")
        self.change("[node]", f"[fault.backup]\nbegin = {restarted}\n[node]")
        self.carry_out(flags, f"@0s {WRITE}; @0.1s begin backup n1; @0.2s kill n1; @0.3s restart n1")
        assert self.measured("custom_commands") == 1

    def test_only_maintenance_can_be_routine(self) -> None:
        assert "can be routine" in self.expect(BAD_INPUT, self.target(more=COMPACTION + 'node = "wiped"'))


class TestSearches(Compacting):
    SEARCH = "fuzz", "--target", "store.toml", "--seed", 1, "--jobs", 1, "--first-only", "--json", "--runs"

    def test_a_bug_between_two_calls_is_found_shrunk_and_explained(self) -> None:
        self.store_with("removes-first")
        found = json.loads(self.harness(INVALID, *self.SEARCH, 100))["found"][0]
        assert found["smallest"]["lines_after"] <= 6
        self.harness(INVALID, "run", "--sim", "--schedule", found["folder"])
        assert re.search(r"just (after n1 removed log|before n1 could rename log-\d+.new)",
                         self.harness(0, "story", found["folder"]))
        assert not re.search("fault (begin|end)|(begin|end): n1", self.harness(0, "story", found["folder"]))
        self.store_with("none")
        self.harness((VALID, UNKNOWN), "run", "--sim", "--schedule", found["folder"])  # it may never make that call

    def test_the_correct_store_passes(self) -> None:
        self.store_with("none")
        self.harness(VALID, *self.SEARCH, 30)

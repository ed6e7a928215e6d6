"""What a search and a shrinking report when they lack evidence, lose a process or are interrupted."""

import json
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

import pytest

from support.programs import HARNESS, InFolder, expect_exit, needs_simulated_targets

HERE = Path(__file__).resolve().parent
VALID, INVALID, UNKNOWN, FAILED = 0, 1, 2, 255
T = TypeVar("T")


def await_value(find: Callable[[], T]) -> T:
    deadline = time.monotonic() + 120
    while not (found := find()):
        assert time.monotonic() < deadline, "the condition did not come true"
        time.sleep(0.002)
    return found


def children_of(pid: int) -> list[int]:
    try:
        return [int(each) for each in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]
    except OSError:
        return []


def workers_of(search: "subprocess.Popen[str]") -> list[int]:
    return [worker for subreaper in children_of(search.pid) for worker in children_of(subreaper)]


class Case(InFolder):
    def start(self, *arguments: object) -> "subprocess.Popen[str]":
        process = subprocess.Popen([HARNESS, *map(str, arguments)], cwd=self.folder, text=True, stdout=subprocess.PIPE,
                                   stderr=subprocess.STDOUT, start_new_session=True)
        self.resources.callback(process.kill)
        return process

    def finish(self, process: "subprocess.Popen[str]", code: int) -> str:
        said = process.communicate()[0]
        expect_exit(process.returncode, code, said)
        return " ".join(said.split())

    def harness(self, code: int, *arguments: object) -> str:
        return self.finish(self.start(*arguments), code)


@pytest.mark.slow
@pytest.mark.together
class TestTargets(Case):
    @pytest.fixture(autouse=True)
    def simulated(self) -> None:
        needs_simulated_targets()

    def write_target(self, fields: str, more: str = "") -> None:
        node = json.dumps([sys.executable, "-BS", str(HERE / "half_a_store.py"), "{ip}", "{port}"])
        (self.folder / "t.toml").write_text(
            f'{fields}\nsurvives = "nothing"\nsettle_seconds = 0\nstop_seconds = 0\nstart_seconds = 2\n'
            f'[node]\ncommand = {node}\n[client]\nprotocol = "http"\n'
            '[client.register]\nread = "GET /register/{key}"\nwrite = "PUT /register/{key}/{value}"\n' + more)

    def search(self, code: int, *flags: object) -> str:
        return self.harness(code, "fuzz", "--target", "t.toml", "--jobs", 1, "--shrink-time", "0s", *flags)

    def test_a_guarantee_that_no_seed_tested_is_unknown_also_after_a_merge(self) -> None:
        self.write_target('workloads = ["register", "counter"]\nnodes = 1',
                          '[client.counter]\nread = "GET /counter/{key}"\nadd = "POST /counter/{key}/{value}"\n')
        said = self.search(UNKNOWN, "--nemesis", "none", "--runs", 4)
        assert re.search(r"[123] of them ended as unknown", said), "some seeds are valid"
        for text in said, self.harness(UNKNOWN, "fuzz", "merge", "store"):
            assert re.search(r"never tested checker counter \(workload counter\): .* seed \d .* --seed \d --runs 1", text)
            assert "--time-limit" in text
            assert "(workload register)" not in text

    def test_faults_that_the_store_does_not_survive_are_left_out_and_named(self) -> None:
        self.write_target('workloads = ["register"]\nnodes = 1')
        said = self.search(VALID, "--runs", 6)
        assert re.search(r"not tested \(\d gaps; see --json\):[^…]* nemesis kill;", said)
        search = json.loads((self.folder / "store/latest-fuzz/search.json").read_text())
        assert search["not_tested"]["nemesis kill (the store does not promise to survive it)"] == 6
        assert "ended as unknown" not in said

    def test_the_processor_time_of_a_seed_is_split_among_its_programs(self) -> None:
        self.write_target('workloads = ["register"]\nnodes = 2', '[initialise]\ncommand = ["true"]\n')
        said = self.search(INVALID, "--nemesis", "none", "--runs", 2)  # the nodes do not replicate
        shares = dict(re.findall(r"(\S+) (\d+) %", said.partition("of processor time:")[2]))
        assert {"nodes", "harness", "true"} <= shares.keys()
        assert sum(map(int, shares.values())) == pytest.approx(100, abs=3)
        assert int(shares["nodes"]) > int(shares["true"])
        assert re.search(r"nodes \d+ % \(2 starts\)", said)

    def test_members_change_on_as_many_nodes_as_replicas(self) -> None:
        self.write_target('workloads = ["register"]\nnodes = 3\nreplicas = 3', '[members]\njoin = ["true"]\nleave = ["true"]\n')
        assert "data is lost (needs" in self.search(INVALID, "--nemesis", "membership", "--runs", 1)  # nothing is shared


@pytest.mark.together
class TestSignals(Case):
    ENDLESS = ("fuzz", "--runs", 10**6, "--jobs", 1)

    def test_a_worker_that_is_ended_from_outside_is_no_finding(self) -> None:
        program = ("--bin", f"{sys.executable} -BS {HERE / 'counter.py'}", "-w", "pn-counter", "--nemesis", "none")
        for flags in ("--workload", "cart"), program:
            for number in signal.SIGKILL, signal.SIGSEGV, signal.SIGUSR1:
                print(flags, number)
                search = self.start(*self.ENDLESS, *flags)
                next(line for line in search.stdout or () if "simulated" in line)  # the first line of progress
                os.kill(await_value(lambda: workers_of(search))[0], number)
                said = self.finish(search, FAILED)
                assert f"killed by {number.name}" in said
                assert "✗" not in said

    def test_an_interrupted_table_says_so(self) -> None:
        for command in ("matrix", "--seeds", 1000), ("explore", "--bug", "all"):
            print(command)
            table = self.start(*command)
            await_value(table.stdout.readline if table.stdout else str)
            os.killpg(table.pid, signal.SIGINT)
            assert "harness: interrupted before" in self.finish(table, UNKNOWN)

    def interrupt_shrinking(self, *command: object) -> Path:
        """Returns the folder that is left after ctrl-C, once the schedule in it has become shorter."""

        def folder_with_progress() -> list[Path]:
            return [each.parent for each in self.folder.rglob("original.txt")
                    if each.read_text().count("\n@") > (each.parent / "schedule.txt").read_text().count("\n@")]

        shrinking = self.start(*command)
        [folder] = await_value(folder_with_progress)
        os.killpg(shrinking.pid, signal.SIGINT)
        assert re.search("was shrunk from .* interrupted; to shrink further", self.finish(shrinking, INVALID))
        assert folder_with_progress() == [folder]
        self.harness(INVALID, "run", "--sim", "--schedule", folder)
        return folder

    def test_an_interrupted_shrink_keeps_its_best_schedule(self) -> None:
        self.harness(INVALID, "run", "--sim", "--bug", "persist-late", "--nemesis", "kill", "--kill", "all", "--seed", 1,
                     "--time-limit", "4s", "--nemesis-interval", "1s")
        folder = self.interrupt_shrinking("shrink", "store/latest", "--out", "small")
        assert "convergence-limit" not in (folder / "schedule.txt").read_text()
        self.harness(INVALID, "check", folder)

    def test_a_search_that_is_interrupted_while_it_shrinks_keeps_its_best_schedule(self) -> None:
        self.interrupt_shrinking(*self.ENDLESS, "--bug", "persist-late", "--nemesis", "kill", "--first-only")

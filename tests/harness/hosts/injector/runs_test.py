"""Whole runs of the harness with faults on real processes."""

import json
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

from engine import PROGRAM, await_that
from support.programs import BAD_INPUT, HARNESS, INVALID, UNKNOWN, VALID, InFolder, expect_exit, needs_faults, needs_program
from syncing_store import HONEST, LIARS

STORE = f"""
workloads = ["register"]
promises = "linearizable"
settle_seconds = 0
stop_seconds = 0
%s
[environment]
CHECKSUMS = "%s"
NUMBER = "{{number}}"
[node]
command = ["{sys.executable}", "-IS", "{Path(__file__).with_name("store.py")}", "{{ip}}", "{{port}}", "{{data}}"]
[client]
protocol = "http"
[client.register]
read = "GET /{{key}}/"
write = "PUT /{{key}}/{{value}}"
"""
# Sections of a target file (the description of a store under test). Here the leader is the node named in the file
# `leader`, and the fault `hand-over` rewrites that file.
LEADER_AND_FAULTS = """
[leader]
command = ["grep", "-qx", "{name}", "{folder}/leader"]
[fault.hand-over]
begin = ["sh", "-c", "echo n3 > {folder}/leader"]
[fault.replace]
node = "wiped"
begin = ["sh", "-c", "echo remove {name} >> {folder}/commands"]
end = ["sh", "-c", "echo add {name} >> {folder}/commands"]
restart_with = ["--join"]
"""
SYNC_FLAGS = "--workload register --time-limit 1s --request-timeout 5s"
SYNC_SCHEDULE = "@0s p0 register.write register:1 blind; @0s p0 register.read register:1; @0.9s cut-power n1; @1s restart n1"


def working_folder(pid: str) -> str:
    try:
        return os.readlink(f"/proc/{pid}/cwd")
    except OSError:
        return ""


class Run(InFolder):
    @pytest.fixture(autouse=True)
    def prepare_run(self, in_folder) -> None:
        self.latest = self.folder / "store/latest"

    def command(self, flags: str, schedule: str) -> list[str]:
        (self.folder / "schedule").write_text(schedule.replace("; ", "\n"))
        return [HARNESS, "run", "--seed", "1", *flags.split(), *(["--schedule", "schedule"] if schedule else [])]

    def expect(self, code: int, flags: str, schedule: str = "") -> str:
        run = subprocess.run(self.command(flags, schedule), cwd=self.folder, capture_output=True, text=True)
        expect_exit(run.returncode, code, run.stdout + run.stderr)
        return run.stdout + run.stderr

    def carry_out(self, flags: str, schedule: str = "") -> None:
        """Runs the harness, and accepts any verdict."""
        run = subprocess.run(self.command(flags, schedule), cwd=self.folder, capture_output=True, text=True)
        assert run.returncode <= UNKNOWN, run.stdout + run.stderr

    def target(self, top: str = "nodes = 1", checksums: str = "no", more: str = "") -> str:
        (self.folder / "store.toml").write_text(STORE % (top, checksums) + more)
        return "--target store.toml"

    def observers(self, nodes: int) -> str:
        flags = self.target(f"nodes = {nodes}")
        file = self.folder / "store.toml"
        file.write_text(file.read_text().replace("store.py", "observer.py").replace('"{data}"', '"{data}", "{peers:IP}"'))
        return flags

    def history(self) -> list[Any]:
        return [json.loads(line) for line in (self.latest / "history.jsonl").read_text().splitlines()]

    def result(self, checker: str) -> Any:
        results = json.loads((self.latest / "results.json").read_text())["results"]
        return next(result for result in results if result["checker"] == checker)

    def faults(self) -> list[Any]:
        """Returns the history's events for completed fault actions. These events hold the measured effects of the
        faults."""
        done = [record for record in self.history() if record.get("process") == "nemesis" and record.get("done")]
        assert [record["error"] for record in done if "error" in record] == []
        return done

    def measured(self, name: str) -> int:
        return sum((fault.get("value") or {}).get(name, 0) for fault in self.faults())

    def kill_harness(self, flags: str, schedule: str, file: str, text: str, least_processes: int) -> None:
        """Sends SIGKILL to a harness as soon as `file` has `text`, and waits until all its processes are gone."""
        argv = self.command(f"{flags} --time-limit 60s", schedule)
        harness = subprocess.Popen(argv, cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.resources.callback(harness.kill)

        def processes() -> list[str]:
            return [pid for pid in os.listdir("/proc") if pid.isdigit() and working_folder(pid) == str(self.folder)]

        await_that(lambda: any(text in found.read_text() for found in self.folder.glob(file)))
        assert len(processes()) >= least_processes
        harness.send_signal(signal.SIGKILL)
        harness.wait()
        await_that(lambda: not processes())

    def log(self, node: str) -> str:
        return (self.latest / f"nodes/{node}.log").read_text()


@pytest.mark.together
class TestPowerLoss(Run):
    FLAGS = "--workload counter --time-limit 1500ms --nemesis-interval 800ms --nemesis"

    @pytest.fixture(autouse=True)
    def prepare_power_loss(self, prepare_run) -> None:
        needs_faults("disk")

    def test_redis_everysec_loses_writes(self) -> None:
        # A kill is no control: while a sync is slow, Redis acknowledges writes that are still in its own buffer.
        self.expect(INVALID, f"--target redis-everysec {self.FLAGS} power-loss")

    def test_only_the_strict_rules_lose_a_synced_file_in_an_unsynced_folder(self) -> None:
        flags = f"{self.target()} {SYNC_FLAGS}"
        self.expect(VALID, flags, SYNC_SCHEDULE)
        self.expect(INVALID, f"{flags} --disk-rules strict", SYNC_SCHEDULE)
        for wrong in "ext9 --nemesis power-loss", "mild --nemesis kill", "mild --nemesis power-loss --sim":
            assert "rules" in self.expect(BAD_INPUT, f"--disk-rules {wrong}")

    def test_redis_always_loses_none(self) -> None:
        self.expect(VALID, f"--target redis {self.FLAGS} power-loss")
        assert self.measured("killed_processes") > 0

    def test_a_node_may_stop_on_a_failing_or_full_disk_and_works_after_the_heal(self) -> None:
        for fault in "fail-disk", "fill-disk":
            add = "p0 counter.add counter:1 1"
            schedule = f"@0s {add}; @0.3s {fault} n1; @1s {add}; @1.5s good-disk n1; @1.5s restart n1"
            self.expect(VALID, "--target redis --workload counter --time-limit 1500ms", schedule)
            assert self.measured("disturbed_writes") > 0
            assert "Exiting" in self.log("n1")
            assert self.result("recovery")["verdict"] == "valid"


@pytest.mark.together
@pytest.mark.slow
class TestSyncing(Run):
    """Stores that sync in an unusual way are valid under power loss. Stores that only seem to sync are not."""

    SQLITE = Path(__file__).parents[4] / "docs/examples/sqlite"

    @pytest.fixture(autouse=True)
    def prepare_syncing(self, prepare_run) -> None:
        needs_faults("disk")

    # durability_test.py tries every way on the faulty disk alone.
    @pytest.mark.parametrize("way", [next(iter(HONEST)), next(iter(LIARS))])
    def test_a_way_of_syncing(self, way) -> None:
        target, file = self.target(), self.folder / "store.toml"
        file.write_text(file.read_text().replace("-IS", "-BES").replace("store.py", f'syncing_store.py", "{way}'))
        self.expect(VALID if way in HONEST else INVALID, f"{target} {SYNC_FLAGS}", SYNC_SCHEDULE)

    def test_sqlite(self) -> None:
        self.expect(VALID, f"--target {self.SQLITE}/sqlite.toml {SYNC_FLAGS}", SYNC_SCHEDULE)
        self.expect(INVALID, f"--target {self.SQLITE}/sqlite-off.toml {SYNC_FLAGS}", SYNC_SCHEDULE)

    @pytest.mark.long("databases")
    @pytest.mark.parametrize("target, workload, nemeses, code", [
        ("sqlite", "counter", "kill,pause,power-loss", VALID), ("sqlite", "g-set", "disk", VALID),
        ("sqlite-off", "g-set", "kill", VALID), ("sqlite-off", "g-set", "power-loss", INVALID)])
    def test_sqlite_under_load(self, target, workload, nemeses, code) -> None:
        flags = f"--workload {workload} --time-limit 10s --rate 50 --nemesis-interval 2s --nemesis {nemeses}"
        self.expect(code, f"--target {self.SQLITE}/{target}.toml {flags}")


@pytest.mark.together
class TestDamagedFiles(Run):
    # The runs last longer than this: a line that is due at the time limit races with the end of the main phase.
    SCHEDULE = "@0s p0 register.write register:1; @0s p0 register.read register:1; @1s flip-bit n1; @1s restart n1"

    def test_a_node_that_refuses_to_start_is_no_violation_and_is_repaired(self) -> None:
        self.expect(VALID, f"{self.target(checksums='yes')} --time-limit 3s", f"{self.SCHEDULE}; @2s restart n1")
        assert self.log("n1").count("wrong checksum") == 1
        assert self.result("recovery")["verdict"] == "valid"

    def test_wrong_data_is_a_violation(self) -> None:
        self.expect(INVALID, f"{self.target()} --time-limit 2s", self.SCHEDULE)
        assert self.measured("damaged_files") == 1


@pytest.mark.together
@pytest.mark.slow
class TestNetwork(Run):
    def test_every_fault_of_links_bites(self) -> None:
        needs_faults("queue", "resets")
        nemeses = "bad-network,slow-links,narrow-links,reset-connections"
        self.expect(VALID, f"--nodes 3 --workload counter --rate 50 --time-limit 2s --nemesis {nemeses}")
        for name in "disturbed_messages", "delayed_messages", "throttled_packets", "reset_connections":
            assert self.measured(name) > 0, name

    def test_nodes_reach_each_other_where_the_settings_of_the_kernel_are_read_only(self) -> None:
        needs_faults("cuts")
        as_in_podman = 'mount --bind /proc/sys /proc/sys && mount -o remount,bind,ro /proc/sys && exec "$@"'
        container = ["unshare", "-rm", "sh", "-c", as_in_podman, "sh", "setpriv", "--bounding-set", "-sys_admin"]
        if subprocess.run([*container, "true"]).returncode != 0:
            pytest.skip("needs user namespaces")
        flags = "--nodes 3 --workload counter --rate 50 --nemesis partition --time-limit 2s --nemesis-interval 1s"
        subprocess.run(container + self.command(flags, ""), cwd=self.folder, check=True)
        assert self.measured("dropped_packets") > 0

    def test_a_partition_flaps(self) -> None:
        needs_faults("cuts")
        flags = "--nemesis partition --partition halves --nemesis-interval 300ms --fault-length 150ms --time-limit 2s"
        self.carry_out(f"{self.observers(2)} --rate 5 {flags}")
        cuts = [fault for fault in self.faults() if fault["f"] == "start-partition"]
        gaps = [int(count) for count in re.findall(r"missed (\d+) packets", self.log("n1"))]
        print(f"{len(cuts)} cuts; n1 missed {gaps} packets, which were sent at least 5 ms apart")
        assert len(cuts) >= 6
        # Allow far fewer gaps in the received packets than there were partitions. On a busy machine the sender may
        # stall, and so miss a partition or merge two gaps into one.
        assert len(gaps) >= 3
        assert len(gaps) <= len(cuts)

    def test_clients_are_cut_off_from_one_node_until_the_heal_and_its_peers_are_not(self) -> None:
        needs_faults("cuts")
        read = "register.read register:1 via"
        schedule = f"@0s cut-clients n1; @1s p0 {read} n1; @1s p1 {read} n2; @2s admit-clients n1; @3s p2 {read} n1"
        for hosts in "--sim --nodes 3 --workload register", self.observers(2):
            self.carry_out(f"{hosts} --time-limit 3500ms --request-timeout 500ms --require-availability 1", schedule)
            assert self.result("availability")["verdict"] == "valid"
            answers = [each for each in self.history() if each["type"] == "ok" and "final" not in each]
            answered = {(each["process"], each["node"]) for each in answers}
            assert answered & {(0, "n1"), (1, "n2"), (2, "n1")} == {(1, "n2"), (2, "n1")}, hosts
            assert self.measured("blocked_packets") > 0
        assert "missed" not in self.log("n1") + self.log("n2")

    def test_nothing_is_left_after_sigkill_of_the_harness(self) -> None:
        needs_faults("disk", "queue", "clock")
        schedule = ("@0s skew-clock 3600000 n1; @0s drift-clock 500000 n2; @0s strobe-clock 3600000 10 n3; "
                    "@0s cut-clients n1; @0s partition one-way n3>n1; @0s bad-network 5 5; @0s narrow-links 64 n2>n3; "
                    "@0s slow-links 5000 n1>n2; @0s hang-disk n1 n2 n3; @0.5s p0 counter.add counter:1 1")
        boot_time = time.time() - time.monotonic()
        self.kill_harness("--nodes 3 --workload counter", schedule, "store/*/*/nodes/n3-faults.log", "hang-disk", 10)
        assert str(self.folder) not in Path("/proc/self/mounts").read_text()
        assert time.time() - time.monotonic() == pytest.approx(boot_time, abs=60)


@pytest.mark.together
@pytest.mark.slow
class TestClocks(Run):
    @pytest.fixture(autouse=True)
    def prepare_clocks(self, prepare_run) -> None:
        needs_faults("clock")

    def test_only_the_named_node_sees_a_jump_also_after_a_restart_and_until_the_heal(self) -> None:
        schedule = "@0s skew-clock -3600000 n1; @0.3s kill n1; @0.3s restart n1; @2s strobe-clock 7200000 10 n1"
        self.carry_out(f"{self.observers(2)} --time-limit 2500ms", schedule)
        jumps = [int(hours) for hours in re.findall(r"clock jumped by (\S+) h", self.log("n1"))]
        assert (jumps[0], sum(jumps)) == (-1, 0)
        assert jumps.count(2) > 1
        assert "jumped" not in self.log("n2")
        assert self.measured("changed_clocks") == 2

    def test_last_write_wins_loses_the_later_write_of_the_slow_clock(self) -> None:
        needs_faults("cuts")
        write = "register.write register:1 via"
        schedule = f"@0s partition two n1>n2 n2>n1; @0.5s p0 {write} n1; @1s p1 {write} n2"
        flags = "--workload register --plain --nodes 2 --replicas 2 --read-quorum 1 --write-quorum 1"
        for hosts in "", "--sim":
            # A strobe fault switches n2's clock between correct and 60 s behind. The second write is made at 1 s. At
            # that moment the clock is behind with an interval of 400 ms, and correct with 700 ms.
            strobes = [("strobe-clock -60000 400", 1), ("strobe-clock -60000 700", 0)]
            for clock, lost in [("true-clock", 0), ("skew-clock -60000", 1), *(strobes if hosts == "--sim" else [])]:
                self.expect(VALID, f"{hosts} {flags} --time-limit 1500ms", f"@0s {clock} n2; {schedule}")
                assert self.result("durability")["details"]["lost writes"] == lost, (hosts, clock)

    def test_it_is_refused_where_programs_cannot_be_traced(self) -> None:
        """A process can have only one tracer, so a harness that is traced itself cannot give its nodes wrong clocks."""
        server = self.resources.enter_context(subprocess.Popen([PROGRAM, "serve", self.folder, "1"], stderr=subprocess.DEVNULL))
        self.resources.callback(server.kill)
        traced = [PROGRAM, "run-with-clock", str(self.folder), HARNESS]
        listed = json.loads(subprocess.check_output([*traced, "list", "nemeses", "--json"]))
        assert {each["name"] for each in listed if "cannot be traced" in each["what"]} == {"clock", "strobe-clock"}
        run = subprocess.run([*traced, "run", "--nemesis", "clock"], cwd=self.folder, capture_output=True, text=True)
        assert run.returncode == BAD_INPUT
        assert "nemesis clock is not possible here: programs cannot be traced" in " ".join(run.stderr.split())

    def test_nodes_are_traced_only_if_a_clock_will_be_wrong(self) -> None:
        flags = f"{self.target()} --time-limit 100ms"
        file = self.folder / "store.toml"
        shows_tracer = """command = ["sh", "-c", 'grep TracerPid /proc/self/status; exec "$0" "$@"', """
        file.write_text(file.read_text().replace("command = [", shows_tracer))
        for schedule, is_traced in ("@0s true-clock n1", False), ("@0s skew-clock 1 n1", True):
            self.carry_out(flags, schedule)
            assert (re.findall(r"TracerPid:\s+(\d+)", self.log("n1"))[0] != "0") == is_traced


@pytest.mark.together
@pytest.mark.slow
class TestTargetFiles(Run):
    @pytest.fixture(autouse=True)
    def prepare_target_files(self, prepare_run) -> None:
        (self.folder / "leader").write_text("n2\n")
        self.flags = f"{self.target('nodes = 3', more=LEADER_AND_FAULTS)} --time-limit 1s"

    def run_faults(self, schedule: str) -> list[str]:
        self.carry_out(self.flags, schedule)
        return [" ".join([fault["f"], *(fault.get("value") or {}).get("nodes", [])]) for fault in self.faults()]

    def test_a_fault_ends_on_the_old_leader_and_the_next_strikes_the_new_one(self) -> None:
        faults = self.run_faults("@0s pause leader; @0s begin hand-over n1; @0s resume leader; @0s kill leader")
        # The hand-over is maintenance, so only the search for the leader waits for it.
        assert [each for each in faults if not each.endswith("n1")] == ["pause n2", "resume n2", "kill n3", "restart n3"]
        assert faults.index("begin n1") < faults.index("kill n3")

    def test_target_check_names_the_leader_or_fails(self) -> None:
        self.target(more=LEADER_AND_FAULTS)
        for leader, code, said in (("n1", VALID, "[leader] n1"), ("nobody", BAD_INPUT, "[leader] command did not succeed on any node")):
            (self.folder / "leader").write_text(leader + "\n")
            check = subprocess.run([HARNESS, "target", "check", "store.toml"], cwd=self.folder, capture_output=True, text=True)
            expect_exit(check.returncode, code, check.stdout + check.stderr)
            assert said in " ".join((check.stdout + check.stderr).split())

    def test_a_request_finds_the_leader(self) -> None:
        for fields, code, said in (
            ('request = "GET /number/"\nanswer_contains = "node 2"', VALID, "[leader] n2"),
            ('request = "GET /number/"\nanswer_contains = "node 9"', BAD_INPUT, "this is node 1"),
            ('request = "GET /number/"', BAD_INPUT, "also needs answer_contains"),
            ('request = "number"\nanswer_contains = "2"', BAD_INPUT, "expected a request such as"),
            ('request = "GET /"\ncommand = ["true"]', BAD_INPUT, "not both"),
        ):
            self.target("nodes = 2", more=f"[leader]\n{fields}\n")
            (self.folder / "store.toml").write_text((self.folder / "store.toml").read_text().replace("{data}", "{folder}/shared"))
            (self.folder / "shared").mkdir(exist_ok=True)
            check = subprocess.run([HARNESS, "target", "check", "store.toml"], cwd=self.folder, capture_output=True, text=True)
            shutil.rmtree(self.folder / "shared")
            expect_exit(check.returncode, code, check.stdout + check.stderr)
            assert said in " ".join((check.stdout + check.stderr).split())

    def test_a_partition_cuts_the_leader_off(self) -> None:
        needs_faults("queue")
        self.run_faults("@0s partition leader")
        assert sorted(self.faults()[0]["value"]["sides"]) == sorted([["n2"], ["n1", "n3"]])

    def test_the_links_of_the_leader_get_slow(self) -> None:
        needs_faults("queue")
        self.run_faults("@0s slow-links 40 leader>n1 leader>n2 n3>leader")
        assert self.faults()[0]["value"]["links"] == [["n2", "n1"], ["n3", "n2"]]

    def test_a_fault_outlasts_an_election_unless_its_length_is_set(self) -> None:
        target = self.target("nodes = 3", more=LEADER_AND_FAULTS.replace("[leader]", "[leader]\nelection_seconds = 0.4"))
        for length, least, most in ("", 0.4, 0.75), ("--aim leader", 0.4, 0.75), ("--fault-length 100ms", 0.075, 0.125):
            flags = f"{target} --nemesis pause --nemesis-interval 100ms --time-limit 800ms --rate 5 {length}"
            self.carry_out(flags)
            drawn = re.findall(r"@(\S+)s (?:pause|resume)", (self.latest / "schedule.txt").read_text())
            assert least <= round(float(drawn[1]) - float(drawn[0]), 3) <= most, (length, drawn)
            assert [fault["f"] for fault in self.faults()[:2]] == ["pause", "resume"]

    def test_the_command_of_a_fault_does_not_outlive_a_killed_harness(self) -> None:
        wait = '[fault.wait]\nbegin = ["sh", "-c", "echo begun > {folder}/begun; sleep 600"]'
        target = self.target('nodes = 1\nmay_change = ["."]', more=wait)
        self.kill_harness(target, "@0s begin wait n1", "begun", "begun", 3)

    def test_a_member_is_replaced_and_the_heal_finishes_that(self, monkeypatch) -> None:
        monkeypatch.setenv("DYNAMOCS_MAY_CHANGE", str(self.folder))
        self.run_faults("@0s p0 register.write register:1 via n2; @0.5s kill n2; @0.5s begin replace n2")
        assert (self.folder / "commands").read_text() == "remove n2\nadd n2\n"
        assert "started as 2 with 0 keys and ['--join']" in self.log("n2")

    def test_a_line_of_a_log_can_be_a_violation(self) -> None:
        target = self.target('nodes = 1\nlog_findings = ["started as 1"]')
        self.expect(INVALID, f"{target} --time-limit 200ms")
        assert self.result("crashes")["verdict"] == "invalid"

    def test_what_cannot_run_is_refused_with_the_reason(self) -> None:
        for flags, schedule, reason in (
            ("--nemesis kill --aim leader", "", "needs a target file with a [leader] command"),
            ("", "@0s kill leader", "needs a target file with a [leader] command"),
            ("--nemesis kill --aim most", "", "majority"),
            ("--nemesis bad-network --aim one", "", "has no effect"),
            ("--nemesis pause --fault-length 1ms", "", "10ms"),
            ("--nemesis custom", "", "[fault.NAME]"),
            (f"{self.flags} --nemesis custom --custom compact", "", "hand-over"),
            (self.flags, "@0s begin compact n1", "hand-over"),
            ("--sim --nemesis damaged-files", "", "run without --sim"),
            ("--storage memory --nemesis power-loss", "", "nothing on disk"),
        ):
            assert reason in " ".join(self.expect(BAD_INPUT, flags, schedule).split())

    def test_mistakes_in_the_file_are_named(self) -> None:
        for more, reason in (
            ("[fault.a]\nend = ['true']", "[fault.a] begin is missing"),
            ("[fault.'a b']\nbegin = ['true']", "only letters"),
            ("[fault]\na = 1", "fault.a"),
            ("[fault.a]\nbegin = ['true']\nnode = 'gone'", "wiped"),
            ("[fault.a]\nbegin = ['true']\nrestart_with = ['{nothing}']", "{nothing} is not a placeholder"),
            ("[leader]\ncommand = ['no-such-program']", "no-such-program is not on PATH"),
        ):
            assert reason in " ".join(self.expect(BAD_INPUT, self.target(more=more)).split())


class TestWholeClusters(Run):
    @pytest.mark.long("soak")
    def test_a_node_that_skips_its_syncs_passes_kill_and_is_caught_by_power_loss(self) -> None:
        needs_faults("disk")
        flags = "--workload counter --nodes 3 --time-limit 5s --aim all --nemesis"
        self.expect(VALID, f"--bug skip-sync {flags} kill")
        self.expect(INVALID, f"--bug skip-sync {flags} power-loss")
        self.expect(VALID, f"{flags} power-loss")

    @pytest.mark.long("soak")
    def test_the_node_survives_bad_disks(self) -> None:
        needs_faults("disk")
        self.expect(VALID, "--workload counter --time-limit 20s --nemesis-interval 2s --nemesis disk,full-disk")
        assert self.measured("disturbed_writes") > 0

    @pytest.mark.long("databases")
    def test_a_member_of_etcd_is_replaced_under_load(self) -> None:
        needs_program("etcd")
        self.expect(VALID, "--target etcd --rate 50 --time-limit 30s --nemesis custom --custom replace-member --nemesis-interval 14s")
        assert self.measured("custom_commands") == 2

    @pytest.mark.long("databases")
    def test_etcd_survives_the_loss_of_its_leader_and_of_power(self) -> None:
        needs_program("etcd")
        needs_faults("disk")
        self.expect(VALID, "--target etcd --rate 50 --time-limit 20s --nemesis pause --aim leader")
        assert len({tuple(fault["value"]["nodes"]) for fault in self.faults()}) > 1, self.faults()
        self.expect(VALID, "--target etcd --rate 50 --time-limit 20s --nemesis power-loss --nemesis-interval 8s")

    @pytest.mark.long("databases")
    def test_etcd_logs_the_wrong_clock_of_a_peer(self) -> None:
        needs_program("etcd")
        needs_faults("clock")
        # etcd looks at its peers' clocks every 30 s, and reports those that are behind its own.
        schedule = "@0s skew-clock -20000 n2; @0s drift-clock -200000 n3; @40s p0 register.write register:1"
        self.carry_out("--target etcd --time-limit 40s", schedule)
        logged = sorted(float(seconds) for seconds in re.findall(r'"clock-drift":"([\d.]+)s"', self.log("n1")))
        print(f"n1 logs drifts of {logged} s")
        assert logged[-1] == pytest.approx(20, abs=1)
        assert 1 < logged[0] < 9, logged
        assert "clock drift" not in self.log("n2")

    @pytest.mark.long("soak")
    def test_schedules_of_the_simulator_replay_on_real_nodes_and_back(self) -> None:
        needs_faults("disk", "queue", "clock")
        nemeses = "bad-network,slow-links,clock,strobe-clock,cut-clients,disk"
        for first, second in ("--sim", ""), ("", "--sim"):
            self.expect(VALID, f"{first} --workload counter --nodes 3 --rate 50 --time-limit 6s --nemesis {nemeses}")
            struck = [(fault["f"], (fault.get("value") or {}).get("nodes")) for fault in self.faults()]
            lines = re.sub(r" sim\b", "", (self.latest / "schedule.txt").read_text())
            self.expect(VALID, second, lines)
            assert sorted([(fault["f"], (fault.get("value") or {}).get("nodes")) for fault in self.faults()]) == sorted(struck)
            assert json.loads((self.latest / "results.json").read_text())["run"]["simulated"] == (second == "--sim")

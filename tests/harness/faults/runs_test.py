"""Whole runs of the harness with faults on real processes. The class Long needs more time, and further packages."""

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

from engine import PROGRAM, await_that

HARNESS = str(Path(PROGRAM).with_name("harness"))
VALID, INVALID, BAD_INPUT = 0, 1, 254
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
# The leader is named in a file, and the fault `hand-over` changes it.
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


def working_folder(pid: str) -> str:
    try:
        return os.readlink(f"/proc/{pid}/cwd")
    except OSError:
        return ""


class Run(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="faults-test-")))
        self.latest = self.folder / "store/latest"

    def needs(self, *probes: str) -> None:
        for what in probes:
            probe = subprocess.run([PROGRAM, "probe", what], capture_output=True, text=True)
            if probe.returncode != 0:
                self.skipTest(probe.stderr)

    def command(self, flags: str, schedule: str) -> list[str]:
        (self.folder / "schedule").write_text(schedule.replace("; ", "\n"))
        return [HARNESS, "run", "--seed", "1", *flags.split(), *(["--schedule", "schedule"] if schedule else [])]

    def expect(self, code: int, flags: str, schedule: str = "") -> str:
        run = subprocess.run(self.command(flags, schedule), cwd=self.folder, capture_output=True, text=True)
        self.assertEqual(run.returncode, code, run.stdout + run.stderr)
        return run.stdout + run.stderr

    def target(self, top: str = "nodes = 1", checksums: str = "no", more: str = "") -> str:
        (self.folder / "store.toml").write_text(STORE % (top, checksums) + more)
        return "--target store.toml"

    def result(self, checker: str) -> Any:
        results = json.loads((self.latest / "results.json").read_text())["results"]
        return next(result for result in results if result["checker"] == checker)

    def faults(self) -> list[Any]:
        """Returns the history's records of completed fault actions, which hold the measurements."""
        records = map(json.loads, (self.latest / "history.jsonl").read_text().splitlines())
        done = [record for record in records if record.get("process") == "nemesis" and record.get("done")]
        self.assertEqual([record["error"] for record in done if "error" in record], [])
        return done

    def measured(self, name: str) -> int:
        return sum((fault.get("value") or {}).get(name, 0) for fault in self.faults())

    def log(self, node: str) -> str:
        return (self.latest / f"nodes/{node}.log").read_text()


class PowerLoss(Run):
    FLAGS = "--workload counter --time-limit 1500ms --nemesis-interval 800ms --nemesis"

    def setUp(self) -> None:
        super().setUp()
        self.needs("disk")

    def test_redis_everysec_survives_a_kill_but_loses_writes(self) -> None:
        self.expect(VALID, f"--target redis-everysec {self.FLAGS} kill")
        self.expect(INVALID, f"--target redis-everysec {self.FLAGS} power-loss")

    def test_redis_always_loses_none(self) -> None:
        self.expect(VALID, f"--target redis {self.FLAGS} power-loss")
        self.assertGreater(self.measured("killed_processes"), 0)

    def test_a_node_may_stop_on_a_failing_or_full_disk_and_works_after_the_heal(self) -> None:
        for fault in "fail-disk", "fill-disk":
            add = "p0 counter.add counter:1 1"
            schedule = f"@0s {add}; @0.3s {fault} n1; @1s {add}; @1.5s good-disk n1; @1.5s restart n1"
            self.expect(VALID, "--target redis --workload counter --time-limit 1500ms", schedule)
            self.assertGreater(self.measured("disturbed_writes"), 0)
            self.assertIn("Exiting", self.log("n1"))
            self.assertEqual(self.result("recovery")["verdict"], "valid")


class DamagedFiles(Run):
    SCHEDULE = "@0s p0 register.write register:1; @0s p0 register.read register:1; @1s flip-bit n1; @1s restart n1"

    def test_a_node_that_refuses_to_start_is_no_violation_and_is_repaired(self) -> None:
        self.expect(VALID, f"{self.target(checksums='yes')} --time-limit 3s", f"{self.SCHEDULE}; @3s restart n1")
        self.assertEqual(self.log("n1").count("wrong checksum"), 1)
        self.assertEqual(self.result("recovery")["verdict"], "valid")

    def test_wrong_data_is_a_violation(self) -> None:
        self.expect(INVALID, f"{self.target()} --time-limit 1s", self.SCHEDULE)
        self.assertEqual(self.measured("damaged_files"), 1)


class Network(Run):
    def test_every_fault_of_links_bites(self) -> None:
        self.needs("queue", "resets")
        nemeses = "bad-network,slow-links,narrow-links,reset-connections"
        self.expect(VALID, f"--nodes 3 --workload counter --rate 50 --time-limit 2s --nemesis {nemeses}")
        for name in "disturbed_messages", "delayed_messages", "throttled_packets", "reset_connections":
            self.assertGreater(self.measured(name), 0, name)

    def test_nothing_is_left_after_sigkill_of_the_harness(self) -> None:
        self.needs("disk", "queue")
        schedule = "@0s slow-links 5000 n1>n2; @0s hang-disk n1 n2 n3; @0.5s p0 counter.add counter:1 1"
        argv = self.command("--nodes 3 --workload counter --time-limit 60s", schedule)
        harness = subprocess.Popen(argv, cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(harness.kill)

        def processes() -> list[str]:
            return [pid for pid in os.listdir("/proc") if pid.isdigit() and working_folder(pid) == str(self.folder)]

        await_that(lambda: any("hang-disk" in log.read_text() for log in self.folder.glob("store/*/*/nodes/n3-faults.log")))
        self.assertGreaterEqual(len(processes()), 7)
        harness.send_signal(signal.SIGKILL)
        harness.wait()
        await_that(lambda: not processes())
        self.assertNotIn(str(self.folder), Path("/proc/self/mounts").read_text())


class TargetFiles(Run):
    def setUp(self) -> None:
        super().setUp()
        (self.folder / "leader").write_text("n2\n")
        self.flags = f"{self.target('nodes = 3', more=LEADER_AND_FAULTS)} --time-limit 1s"

    def run_faults(self, schedule: str) -> list[str]:
        subprocess.run(self.command(self.flags, schedule), cwd=self.folder, capture_output=True)
        return [" ".join([fault["f"], *(fault.get("value") or {}).get("nodes", [])]) for fault in self.faults()]

    def test_a_fault_ends_on_the_old_leader_and_the_next_strikes_the_new_one(self) -> None:
        faults = self.run_faults("@0s pause leader; @0s begin hand-over n1; @0s resume leader; @0s kill leader")
        self.assertEqual(faults, ["pause n2", "begin n1", "resume n2", "kill n3", "end n1", "restart n3"])

    def test_a_partition_cuts_the_leader_off(self) -> None:
        self.needs("queue")
        self.run_faults("@0s partition leader")
        self.assertCountEqual(self.faults()[0]["value"]["sides"], [["n2"], ["n1", "n3"]])

    def test_a_member_is_replaced_and_the_heal_finishes_that(self) -> None:
        self.run_faults("@0s p0 register.write register:1 via n2; @0.5s kill n2; @0.5s begin replace n2")
        self.assertEqual((self.folder / "commands").read_text(), "remove n2\nadd n2\n")
        self.assertIn("started as 2 with 0 keys and ['--join']", self.log("n2"))

    def test_a_line_of_a_log_can_be_a_violation(self) -> None:
        target = self.target('nodes = 1\nlog_findings = ["started as 1"]')
        self.expect(INVALID, f"{target} --time-limit 200ms")
        self.assertEqual(self.result("crashes")["verdict"], "invalid")

    def test_what_cannot_run_is_refused_with_the_reason(self) -> None:
        for flags, schedule, reason in (
            ("--nemesis kill --aim leader", "", "needs a target file with a command [leader]"),
            ("", "@0s kill leader", "needs a target file with a command [leader]"),
            ("--nemesis kill --aim most", "", "majority"),
            ("--nemesis slow-links --aim one", "", "has no effect"),
            ("--nemesis custom", "", "[fault.NAME]"),
            (f"{self.flags} --nemesis custom --custom compact", "", "hand-over"),
            (self.flags, "@0s begin compact n1", "hand-over"),
            ("--sim --nemesis damaged-files", "", "only real hosts"),
            ("--storage memory --nemesis power-loss", "", "nothing on a disk"),
        ):
            self.assertIn(reason, " ".join(self.expect(BAD_INPUT, flags, schedule).split()))

    def test_mistakes_in_the_file_are_named(self) -> None:
        for more, reason in (
            ("[fault.a]\nend = ['true']", "[fault.a] begin is missing"),
            ("[fault.'a b']\nbegin = ['true']", "only letters"),
            ("[fault]\na = 1", "fault.a"),
            ("[fault.a]\nbegin = ['true']\nnode = 'gone'", "wiped"),
            ("[fault.a]\nbegin = ['true']\nrestart_with = ['{nothing}']", "{nothing} is no placeholder"),
            ("[leader]\ncommand = ['no-such-program']", "no-such-program is not on PATH"),
        ):
            self.assertIn(reason, " ".join(self.expect(BAD_INPUT, self.target(more=more)).split()))


class Long(Run):
    def needs_program(self, name: str) -> None:
        if shutil.which(name, path=os.environ["PATH"] + ":/usr/sbin") is None:
            self.skipTest(f"{name} is not installed")

    def test_a_node_that_skips_its_syncs_passes_kill_and_is_caught_by_power_loss(self) -> None:
        self.needs("disk")
        flags = "--workload counter --nodes 3 --time-limit 5s --aim all --nemesis"
        self.expect(VALID, f"--bug skip-sync {flags} kill")
        self.expect(INVALID, f"--bug skip-sync {flags} power-loss")
        self.expect(VALID, f"{flags} power-loss")

    def test_the_node_survives_bad_disks(self) -> None:
        self.needs("disk")
        self.expect(VALID, "--workload counter --time-limit 20s --nemesis-interval 2s --nemesis disk,full-disk")
        self.assertGreater(self.measured("disturbed_writes"), 0)

    def test_a_member_of_etcd_is_replaced_under_load(self) -> None:
        self.needs_program("etcd")
        self.expect(VALID, "--target etcd --rate 50 --time-limit 30s --nemesis custom --nemesis-interval 14s")
        self.assertEqual(self.measured("custom_commands"), 2)

    def test_etcd_survives_the_loss_of_its_leader_and_of_power(self) -> None:
        self.needs_program("etcd")
        self.needs("disk")
        self.expect(VALID, "--target etcd --rate 50 --time-limit 20s --nemesis pause --aim leader")
        self.assertGreater(len({tuple(fault["value"]["nodes"]) for fault in self.faults()}), 1)
        self.expect(VALID, "--target etcd --rate 50 --time-limit 20s --nemesis power-loss --nemesis-interval 8s")

    def test_nats_loses_acknowledged_writes_at_a_power_cut(self) -> None:
        self.needs_program("nats-server")
        self.needs("disk")
        flags = "--target nats --rate 50 --time-limit 15s --nemesis-interval 20s --aim all --nemesis"
        self.expect(VALID, f"{flags} kill")
        self.expect(INVALID, f"{flags} power-loss")


if __name__ == "__main__":
    unittest.main()

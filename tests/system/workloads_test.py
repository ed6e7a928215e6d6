"""Tests the workloads log, lin-kv, g-set and watch on real stores: workloads_test.py HARNESS [CLASS].

The test class Long checks the results listed in docs/targets.md, "Logs, compare-and-set and growing sets".
"""

import json
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parents[2] / "docs/examples"
HARNESS = str(Path(sys.argv.pop(1)).resolve())
VALID, INVALID = 0, 1


class WithHarness(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def needs(self, program: str) -> None:
        if shutil.which(program) is None:
            self.skipTest(f"{program} is not installed")

    def harness(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([HARNESS, *words], cwd=self.folder, capture_output=True, text=True)


class Short(WithHarness):
    def test_the_default_requests_work_on_redis(self) -> None:
        self.needs("redis-server")
        done = self.harness("target", "check", str(EXAMPLES / "redis-everysec/redis-everysec.toml"))
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for workload in ("register", "lin-kv", "set", "g-set", "log"):
            self.assertRegex(done.stdout, rf"\n  {workload} +\d+ operations")

    def test_a_client_knows_all_nodes_and_a_workload_has_its_own_promise(self) -> None:
        (self.folder / "client.sh").write_text('echo "$1" >peers; while read -r _; do echo \'{"type":"ok"}\'; done')
        (self.folder / "store.toml").write_text(
            'workloads = ["register", "log"]\npromises = {log = "linearizable"}\nsettle_seconds = 0\n'
            'node = {command = ["sleep", "600"]}\nclient = {command = ["sh", "client.sh", "{peers:NAME}"]}\n'
        )
        for workload, mode in (("register", "sloppy"), ("log", "lin")):
            done = self.harness("run", "--target", "store.toml", "--workload", workload, "--time-limit", "300ms")
            self.assertEqual(done.returncode, INVALID, done.stdout + done.stderr)  # this store keeps nothing
            with open(self.folder / "store/latest/history.jsonl") as history:
                self.assertEqual(json.loads(history.readline())["mode"], mode)
        self.assertEqual((self.folder / "peers").read_text(), "n1,n2,n3\n")
        self.assertRegex(self.harness("story", "store/latest").stdout, r"appends r\d+ through(.|\n)* r\d+\s+is\s+missing")


class Long(WithHarness):
    def violations(self, target: str, workload: str, flags: str) -> list[str]:
        """The output of those of five runs that find a violation. The other runs must be valid."""
        file = str(EXAMPLES / target / f"{target}.toml")
        found = []
        for seed in "12345":
            done = self.harness("run", "--target", file, "--workload", workload, "--rate", "100", "--seed", seed, *flags.split())
            self.assertIn(done.returncode, (VALID, INVALID), done.stdout + done.stderr)
            if done.returncode == INVALID:
                found.append(done.stdout)
        return found

    def test_etcd_is_linearizable(self) -> None:
        self.needs("etcd")
        for workload in ("lin-kv", "log"):
            self.assertFalse(self.violations("etcd", workload, "--nemesis partition,kill,pause"))

    def test_watches_of_etcd_and_nats_resume_after_kills(self) -> None:
        for target, program in ("etcd", "etcd"), ("nats-log", "nats-server"):
            self.needs(program)
            done = self.harness("run", "--sim", "--target", target, *"-w watch --nemesis kill --rate 20 --time-limit 10s --seed 1".split())
            self.assertEqual(done.returncode, VALID, done.stdout + done.stderr)

    def test_redis_everysec_survives_a_kill_but_no_power_loss(self) -> None:
        self.needs("redis-server")
        for workload in ("log", "g-set"):
            self.assertFalse(self.violations("redis-everysec", workload, "--nemesis kill"))
            self.assertGreaterEqual(len(self.violations("redis-everysec", workload, "--nemesis power-loss")), 3)

    def test_nats_survives_a_kill_but_no_power_loss(self) -> None:
        self.needs("nats-server")
        self.assertFalse(self.violations("nats-log", "log", "--nemesis kill --aim all"))
        self.assertGreaterEqual(len(self.violations("nats-log", "log", "--nemesis power-loss --aim all")), 3)


unittest.main()

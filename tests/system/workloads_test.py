"""Tests the workloads of target files on real processes."""

import json
import re
import subprocess

from support.programs import EXAMPLES, HARNESS, INVALID, InFolder, expect_exit, needs_program


class TestWorkloads(InFolder):
    def harness(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([HARNESS, *words], cwd=self.folder, capture_output=True, text=True)

    def test_the_default_requests_work_on_redis(self) -> None:
        needs_program("redis-server")
        done = self.harness("target", "check", str(EXAMPLES / "redis-everysec/redis-everysec.toml"))
        expect_exit(done.returncode, 0, done.stdout + done.stderr)
        for workload in ("register", "lin-kv", "set", "g-set", "log"):
            assert re.search(rf"\n  {workload} +\d+ operations", done.stdout)

    def test_a_client_knows_all_nodes_and_a_workload_has_its_own_promise(self) -> None:
        (self.folder / "client.sh").write_text('echo "$1" >peers; while read -r _; do echo \'{"type":"ok"}\'; done')
        (self.folder / "store.toml").write_text(
            'workloads = ["register", "log"]\npromises = {log = "linearizable"}\nsettle_seconds = 0\nmay_change = ["."]\n'
            'node = {command = ["sleep", "600"]}\nclient = {command = ["sh", "client.sh", "{peers:NAME}"]}\n'
        )
        for workload, mode in (("register", "sloppy"), ("log", "lin")):
            done = self.harness("run", "--target", "store.toml", "--workload", workload, "--time-limit", "300ms")
            expect_exit(done.returncode, INVALID, done.stdout + done.stderr)  # this store keeps nothing
            with open(self.folder / "store/latest/history.jsonl") as history:
                assert json.loads(history.readline())["mode"] == mode
        assert (self.folder / "peers").read_text() == "n1,n2,n3\n"
        assert '"found"' in self.harness("story", "store/latest", "--json").stdout

"""The harness as a Unix program, and with files from strangers."""

import os
import re
import signal
import subprocess
import time

import pytest

from support.programs import InFolder, expect_exit
from terminal import read_to_end

pytestmark = [pytest.mark.slow, pytest.mark.together]

RUN = "harness run --sim --time-limit 1s --rate 100 --seed 1"
FUZZ = "harness fuzz --workload cart --nemesis kill --time-limit 1s --jobs 1"
REPLAYS = ("harness run --sim --schedule .", "harness shrink .")
WRONG_ECHO = """import json, sys
for m in map(json.loads, sys.stdin):
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"], "echo": "wrong"}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
"""


class Case(InFolder):
    def shell(self, command: str, code: int = 0) -> str:
        done = subprocess.run(["bash", "-c", command], cwd=self.folder, input="", capture_output=True, text=True)
        expect_exit(done.returncode, code, f"{command}\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr


class TestReceivedSchedules(Case):
    def receive(self, settings: str) -> None:
        (self.folder / "schedule.txt").write_text(f"# sim time-limit=1s seed=1 {settings}\n")

    def test_a_header_chooses_neither_output_nor_hosts(self) -> None:
        paths = [f"{flag}=file" for flag in ("junit", "trace", "store", "hosts", "ssh-config")]
        for setting in (*paths, "nodes=127.0.0.1,", "dashboard=127.0.0.1:0", "keep-running", "test-count=9", "bin=", "mend"):
            self.receive(setting)
            for command in REPLAYS:
                assert f"in the header, {setting} " in self.shell(command, 254)
        for setting in ("workload=../x", "nemesis=/../../x"):
            self.receive(setting)
            self.shell(REPLAYS[0], 254)
        assert os.listdir(self.folder) == ["schedule.txt"]

    def test_code_is_refused_unless_the_user_typed_it(self) -> None:
        (self.folder / "t.toml").write_text('workloads = ["set"]\n[node]\ncommand = ["true", "x"]\n[client]\ncommand = ["true"]\n')
        for setting, shown in (("mend=./a.so", "a.so"), ("upgrade-from=./old", "old"), ("target=t.toml", "true x")):
            self.receive(setting)
            code = 255 if "target" in setting else 254  # its node ends at once; the other files are missing
            assert re.search(rf"add: --{setting.partition('=')[0]} (?s:.*){shown}", self.shell(REPLAYS[0], 254))
            assert "names a program" not in self.shell(f"{REPLAYS[0]} --{setting}", code)

    def test_shrink_writes_through_no_link(self) -> None:
        self.receive("nodes=3")
        assert "--out" in self.shell("mkdir shrunk && ln -s ../notes shrunk/schedule.txt && harness shrink .", 254)

    def test_a_terminal_makes_no_difference(self) -> None:
        self.receive("nodes=1 target=maelstrom workload=echo bin=/usr/bin/true")
        for command in REPLAYS:
            keyboard, terminal = os.openpty()
            os.write(keyboard, b"y\n")
            ended = subprocess.run(command.split(), cwd=self.folder, stdin=terminal, stdout=subprocess.DEVNULL, stderr=terminal)
            os.close(terminal)
            assert ended.returncode == 254 and b"add: --bin /usr/bin/true" in read_to_end(keyboard)

    def test_only_the_users_own_run_is_replayed_without_its_flags(self) -> None:
        (self.folder / "node.py").write_text(WRONG_ECHO)
        node = "--bin 'python3 node.py' -w echo --nodes 1 --time-limit 1s --rate 5 --sim --seed 1"
        for command in (f"run {node}", f"fuzz {node} --nemesis none --runs 1 --shrink-time 1ms"):
            self.shell(f"harness {command}", 1)
            assert "names a program" not in self.shell("harness shrink --time 1ms", 1)
        replay = "harness run --sim --schedule"
        for foreign in (
            f"cp -a store/latest/ copy && {replay} copy",
            f"mkdir other && cp node.py other && cd other && {replay} ../store/latest",
            f"sed 's/python3 node/python3 -B node/' copy/schedule.txt >store/latest/edited.txt && {replay} store/latest/edited.txt",
        ):
            assert "names a program" in self.shell(foreign, 254)


class TestManners(Case):
    def test_lost_output_is_no_success(self) -> None:
        check = "harness check store/latest"
        for command in (RUN, f"{RUN} --json", check, f"{check} --json", f"{FUZZ} --runs 2 --json", "harness list bugs"):
            assert "No space left" in self.shell(f"{command} >/dev/full", 255)
        for flag in ("report", "junit"):
            assert "No space left" in self.shell(f"{check} --{flag} /dev/full", 255)
        assert "No space left" in self.shell(f"{RUN} --trace /dev/full", 255)
        assert "File too large" in self.shell(f"ulimit -f 8; {RUN}", 255)

    def test_closed_streams_spoil_no_file(self) -> None:
        history = self.shell(f"{RUN} >/dev/null; cat store/latest/history.jsonl")
        for closed, code in (("<&- 2>&-", 0), (">&-", 255), ("<&- >&- 2>&-", 255), ("--json 2>&-", 0)):
            self.shell(f"{RUN} {closed}", code)
            assert self.shell("cat store/latest/history.jsonl") == history

    def test_an_exception_is_a_sentence(self) -> None:
        for command in ("check", "story", "convert", "shrink", "fuzz merge", "target check", "run --target", "lab grade"):
            assert "terminate" not in self.shell(f"harness {command} ./{'x' * 300}", 254)
        assert re.search("harness: ", self.shell(f"ulimit -s 4000000 -v 3000000; {RUN}", 255))  # no thread can start

    def test_latest_stays_with_the_run_after_a_search(self) -> None:
        self.shell(f"{RUN} && {FUZZ} --runs 2 && harness check store/latest && test -f store/latest-fuzz/search.json")
        assert "2 seeds" in self.shell("harness fuzz merge store/latest")

    def test_a_printed_command_can_be_pasted(self) -> None:
        self.shell("harness run --sim --time-limit 3s --rate 100 --seed 1 --workload counter --bug double-increment "
                   "--nemesis drop-acks --nemesis-interval 2s", 1)
        shrunk = self.shell("harness shrink store/latest --out 'a b'", 1)
        self.shell(shrunk.split("  again  ")[1], 1)

    def test_nohup_keeps_a_search_going(self) -> None:
        command = f"nohup {FUZZ} --runs 20".split()
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, process_group=0) as search:
            hangups = 0
            while search.poll() is None:
                if (self.folder / "store").exists():
                    os.killpg(search.pid, signal.SIGHUP)
                    hangups += 1
                time.sleep(0.005)
            assert hangups > 0
            expect_exit(search.returncode, 0, search.communicate())

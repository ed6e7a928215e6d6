"""Tests the faulty disk: what a program that uses it sees, and what ends up in the real folder beneath it."""
import os
import re
import signal
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from engine import PROGRAM, ServerTest, await_that

# A program that executes each input line as Python, and prints the variable `result` or the name of the error.
NODE = """
import errno, mmap, os, sys, time
def put(name, data, at=None, sync=False):
    fd = os.open(name, os.O_CREAT | os.O_WRONLY)
    os.pwrite(fd, data, os.fstat(fd).st_size if at is None else at)
    if sync: os.fsync(fd)
    os.close(fd)
def sync(name): os.fsync(os.open(name, os.O_RDONLY))
for line in sys.stdin:
    result = "ok"
    try: exec(line)
    except OSError as error: result = errno.errorcode[error.errno]
    print(result, flush=True)
"""


class NodeTest(ServerTest):
    def start_node(self) -> None:
        self.node = self.start(PROGRAM, "run", str(self.folder), sys.executable, "-BISc", NODE)

    def begin(self, line: str) -> None:
        assert self.node.stdin
        print(line, file=self.node.stdin, flush=True)

    def answer(self) -> str:
        assert self.node.stdout
        return str(self.node.stdout.readline()).strip()

    def ask(self, line: str) -> str:
        self.begin(line)
        return self.answer()

    def do(self, line: str) -> None:
        assert self.ask(line) == "ok"

    def kill(self) -> None:
        self.node.kill()
        self.node.wait(30)

    def cut_power(self) -> int:
        self.kill()
        return self.tell("cut-power")

    def files(self) -> dict[str, bytes]:
        return {str(p.relative_to(self.folder)): p.read_bytes() for p in self.folder.rglob("*") if p.is_file()}


@pytest.mark.slow
@pytest.mark.together
class TestDisk(NodeTest):
    NEEDS = ("disk",)

    @pytest.fixture(autouse=True)
    def prepare_disk(self, prepare_server) -> None:
        self.start_node()

    def begin_held_sync(self, line: str) -> None:
        self.tell("hang-disk")
        self.begin(line)
        await_that(lambda: self.tell("hang-disk") > 0)

    def test_a_kill_loses_nothing(self) -> None:
        self.do("put('log', b'unsynced')")
        self.kill()
        self.start_node()
        assert self.ask("result = open('log').read()") == "unsynced"

    def test_a_power_cut_loses_exactly_what_was_not_synced(self) -> None:
        self.do("put('log', b'synced', sync=True); put('table', b'0123456789', sync=True)")
        self.do("put('log', b' lost'); put('table', b'xx', at=2); os.truncate('table', 3); put('table', b'y' * 20)")
        assert self.cut_power() == 4
        assert self.files() == {"log": b"synced", "table": b"0123456789"}
        self.start_node()
        assert self.ask("result = open('table').read()") == "0123456789"

    def test_a_sync_covers_its_own_file_only(self) -> None:
        self.do("put('other', b'lost'); put('log', b'synced', sync=True)")
        self.cut_power()
        assert self.files() == {"log": b"synced", "other": b""}

    def test_a_power_cut_undoes_changes_of_folders(self) -> None:
        self.do("os.mkdir('d'); put('d/a', b'a', sync=True); put('b', b'b', sync=True); put('c', b'c', sync=True)")
        self.do("os.rename('b', 'c'); os.remove('d/a'); os.rmdir('d'); os.mkdir('e'); put('e/new', b'n')")
        assert self.ask("result = sorted(os.listdir())") == "['c', 'e']"
        assert self.ask("os.rmdir('e')") == "ENOTEMPTY"
        self.cut_power()
        assert self.files() == {"d/a": b"a", "b": b"b", "c": b"c"}
        assert sorted(os.listdir(self.folder)) == ["b", "c", "d"]

    def test_a_removed_name_is_no_link(self) -> None:
        self.do("put('a', b'x'); put('b', b'x'); f = os.open('a', 0); os.remove('a'); os.link('b', 'c'); os.remove('b')")
        assert self.ask("result = os.fstat(f).st_nlink, os.stat('c').st_nlink") == "(0, 1)"

    def test_a_disk_that_was_wiped_in_between_works(self) -> None:
        self.do("put('old', b'x'); os.remove('old')")
        self.kill()
        subprocess.check_call(["find", self.folder, "-mindepth", "1", "-delete"])
        self.start_node()
        self.do("put('new', b'x'); os.remove('new'); put('log', b'kept', sync=True)")
        self.cut_power()
        assert os.listdir(self.folder) == ["log"]

    def test_mapped_memory_is_durable_after_msync_only(self) -> None:
        self.do("put('map', bytes(4096), sync=True); m = mmap.mmap(os.open('map', os.O_RDWR), 4096)")
        self.do("m[0:3] = b'yes'; m.flush(); m[3:5] = b'no'")
        self.cut_power()
        assert self.files()["map"].rstrip(b"\0") == b"yes"

    def test_files_can_be_removed_from_an_old_copy_of_the_disk(self) -> None:
        self.do("put('a', b'x'); put('b', b'x'); os.remove('a')")
        self.kill()
        put_back = "copy=$(tar c . | base64) && find . -mindepth 1 -delete && echo $copy | base64 -di | tar x"
        subprocess.check_call(put_back, shell=True, cwd=self.folder)
        self.start_node()
        self.do("os.remove('b')")

    def test_syncs_of_the_whole_disk_hang_and_fail_too(self) -> None:
        self.begin_held_sync("put('log', b'kept'); os.sync()")
        self.tell("fail-disk")  # sync(2) has no way to fail
        assert self.answer() == "ok"
        assert self.ask("put('log', b' lost'); result = os.system('sync -f .') != 0") == "True"
        self.begin_held_sync("os.sync()")
        self.cut_power()
        assert self.files() == {"log": b"kept"}

    def test_write_back_makes_everything_durable(self) -> None:
        self.do("put('log', b'kept')")
        self.tell("write-back")
        self.cut_power()
        assert self.files() == {"log": b"kept"}

    def test_a_torn_append_leaves_a_prefix_and_a_torn_overwrite_whole_sectors(self) -> None:
        self.do("put('log', b'synced', sync=True); put('table', b'o' * 65536, sync=True)")
        self.tell("tear-disk 0")
        for write in "put('log', b'x' * 3000)", "put('table', b'n' * 65536, at=0)":
            self.do(write)
            self.kill()
            await_that(lambda: self.tell("tear-disk 0") > 0)
            self.start_node()
        assert re.search(b"^syncedx{1,2999}$", self.files()["log"])
        assert re.search(b"^(n{512})+o{512}(o{512}|n{512})*$", self.files()["table"])

    def test_a_file_made_without_a_name_needs_a_sync_of_its_contents_and_one_of_its_name(self) -> None:
        if [int(n) for n in re.findall(r"\d+", os.uname().release)] < [6, 1]:
            pytest.skip("needs the FUSE of Linux 6.1")
        self.do("put('named', b'x', sync=True); here = os.open('.', os.O_RDONLY)")
        make = "fd = os.open('.', os.O_TMPFILE | os.O_WRONLY); os.write(fd, b'data')"
        link = "os.link(f'/proc/self/fd/{fd}', '%s', dst_dir_fd=here)"
        self.do(f"{make}; os.fsync(fd); {link % 'both'}; sync('.')")
        self.do(f"{make}; {link % 'only-name'}; sync('.')")
        self.do(f"{make}; os.fsync(fd); {link % 'only-contents'}")
        self.tell("fill-disk")
        assert self.ask("os.open('.', os.O_TMPFILE | os.O_WRONLY)") == "ENOSPC"
        self.cut_power()
        assert self.files() == {"named": b"x", "both": b"data", "only-name": b""}

    def test_a_slow_sync_takes_its_time(self) -> None:
        self.tell("slow-disk 200")
        took = self.ask("t = time.monotonic(); put('log', b'x', sync=True); result = time.monotonic() - t")
        assert float(took) >= 0.2
        assert self.tell("good-disk") == 1
        self.do("put('log', b'x', sync=True)")
        assert self.tell("good-disk") == 0

    def test_a_hung_sync_returns_at_the_heal(self) -> None:
        self.begin_held_sync("put('log', b'x', sync=True)")
        self.tell("good-disk")
        assert self.answer() == "ok"

    def test_a_node_dies_in_a_hung_sync_which_made_nothing_durable(self) -> None:
        self.begin_held_sync("put('log', b'x', sync=True)")
        self.cut_power()
        assert self.files() == {}

    def test_a_node_can_be_paused_in_a_hung_sync(self) -> None:
        self.begin_held_sync("put('log', b'x', sync=True)")
        self.node.send_signal(signal.SIGSTOP)
        await_that(lambda: "T (stopped)" in Path(f"/proc/{self.node.pid}/status").read_text())

    def test_a_failed_sync_makes_nothing_durable(self) -> None:
        self.do("put('log', b'synced', sync=True)")
        self.tell("fail-disk")
        assert self.ask("put('log', b' lost', sync=True)") == "EIO"
        assert self.tell("good-disk") == 1
        self.do("put('other', b'x', sync=True)")
        self.cut_power()
        assert self.files()["log"] == b"synced"

    def test_a_full_disk_refuses_growth_but_not_overwrites(self) -> None:
        self.do("put('log', b'abc')")
        self.tell("fill-disk")
        for grows in "put('log', b'd')", "put('new', b'')", "os.mkdir('d')", "os.truncate('log', 9)":
            assert self.ask(grows) == "ENOSPC", grows
        assert self.ask("result = os.statvfs('.').f_bavail") == "0"
        self.do("put('log', b'A', at=0)")
        assert self.tell("good-disk") == 4
        self.do("put('log', b'd')")

    def test_a_killed_server_leaves_no_mount_and_no_waiting_node(self) -> None:
        self.begin_held_sync("put('log', b'x', sync=True)")
        self.server.kill()
        assert self.answer() in ("ECONNABORTED", "ENOTCONN")
        assert str(self.folder) not in Path("/proc/self/mounts").read_text()
        assert self.files() == {"log": b"x"}

    def test_a_sender_that_is_paused_holds_nobody_up_and_is_answered_later(self) -> None:
        self.do("pass")
        sockets = Path("/proc/net/unix").read_text().split()
        name = next(word for word in sockets if word.startswith("@harness-faults"))
        sender = self.resources.enter_context(socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET))
        sender.connect(name.replace("@", "\0"))
        assert self.tell("good-disk") == 0
        sender.send(b"good-disk")
        assert sender.recv(99) == b"+0"

    def test_wrong_orders_are_refused(self) -> None:
        for order in "melt", "slow-disk", "slow-disk -1", "slow-disk 1 2", "delay 1 1 n1", "attach":
            told = subprocess.run([PROGRAM, "tell", self.folder, *order.split()], capture_output=True)
            assert told.returncode == 1, order
        self.do("put('log', b'x', sync=True)")

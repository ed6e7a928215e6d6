"""The stores of target files in the simulated world (harness/simulation/linux/), held to what real hosts do."""

import errno
import json
import os
import re
import subprocess
import tempfile
from pathlib import Path

import pytest

from disk_test import NODE
from durability_test import BEFORE, CASES
from runs_test import LEADER_AND_FAULTS, SYNC_FLAGS, SYNC_SCHEDULE, Run
from support.programs import (BAD_INPUT, EXAMPLES, HARNESS, INVALID, UNKNOWN, VALID, expect_exit, needs_faults, needs_program,
                              needs_simulated_targets)
from syncing_store import HONEST, LIARS

HERE = Path(__file__).resolve().parent
WRITE = "p0 register.write register:1 blind via n1"


class Simulated(Run):
    @pytest.fixture(autouse=True)
    def prepare_simulated(self, prepare_run) -> None:
        needs_simulated_targets()

    def harness(self, code: int, *arguments: object) -> str:
        run = subprocess.run([HARNESS, *map(str, arguments)], cwd=self.folder, capture_output=True, text=True)
        expect_exit(run.returncode, code, run.stdout + run.stderr)
        return run.stdout if "--json" in arguments else " ".join((run.stdout + run.stderr).split())

    def change(self, old: str, new: str) -> None:
        file = self.folder / "store.toml"
        file.write_text(file.read_text().replace(old, new))

    def store_that(self, does: str, at_first: str = "") -> str:
        """An honest store, which runs this code in its folder before each answer to a write, and before it starts."""
        flags = self.target()
        (self.folder / "node.py").write_text(f"""
import os, runpy, socket, sys, time
os.chdir(sys.argv[3])
sys.argv[3] = "keys"
os.makedirs("keys", exist_ok=True)
{at_first}
def fsync(file, real=os.fsync):
    real(file)
    os.fsync = real
    {does}
    os.fsync = fsync
os.fsync = fsync
runpy.run_path({str(HERE / "store.py")!r})""")
        self.change(str(HERE / "store.py"), "{folder}/node.py")
        return f"--sim {flags} --time-limit 1s --rate 20"


class Probing(Simulated):
    SCHEDULE = (f"@0s {WRITE}; @2s partition one-way n1>n2 n2>n1; @2s cut-power n3; @2s kill n4; @2s pause n5; @3s {WRITE}; "
                f"@7s heal; @7s restart n3 n4; @7s resume n5; @8s {WRITE}")
    LINUX = {
        "echo": "b'x'",
        "addresses": "True",
        "unacknowledged bytes": "(0,)",
        "closed port": "ECONNREFUSED",
        "port in use": "EADDRINUSE",
        "port that is only bound": "EADDRINUSE",
        "port in TIME_WAIT": "EADDRINUSE",
        "port in TIME_WAIT with SO_REUSEADDR": "None",
        "AI_ADDRCONFIG": "True",
        "sendfile": "True",
        "blocking sendfile": "True",
        "foreign address": "EADDRNOTAVAIL",
        "closed by the peer": "b''",
        "closed with unread data": "ECONNRESET",
        "closed without lingering": "ECONNRESET",
        "writing to a closed peer": "EPIPE",
        "much, and half closed": "True",
        "datagram": "(b'x', True)",
        "datagram that is too long for the buffer": "(b'xy', True)",
        "connected datagrams": "[b'a', b'bc']",
        "datagram to a closed port": "ECONNREFUSED",
        "datagram of 64 kB": "EMSGSIZE",
        "own address by UDP": "True",
        "UDP port in use": "EADDRINUSE",
        "datagram through a cut": "silence",
        "datagram after the cut": "b'x'",
        "connecting through a cut": "silence",
        "sending through a cut": "silence",
        "TCP_USER_TIMEOUT": "ETIMEDOUT",
        "keep-alive": "ETIMEDOUT",
        "killed peer": "b''",
        "connecting to a paused peer": "True",
        "much to a paused peer": "silence",
        "SO_SNDTIMEO": "EAGAIN",
        "connecting with SO_SNDTIMEO": "EINPROGRESS",
        "accepting with SO_RCVTIMEO": "EAGAIN",
        "what was sent through the cut": "b'x'",
    }
    # The kernel of a real node outlives its power cut, and closes its connections.
    ONLY_SIMULATED = {"peer without power": "silence", "peer whose power is back": "ECONNRESET", "name": "b'x'",
                      "it came within a second": "True", "reading SO_SNDTIMEO": "(0, 300000)"}

    def probe(self, flags: str, expected: dict[str, str]) -> None:
        target = self.observers(5)
        self.change("observer.py", "tcp_probe.py")
        self.carry_out(f"{flags} {target} --time-limit 12s", self.SCHEDULE)
        found = dict(re.findall(r"probe (.*): (.*)", self.log("n1")))
        assert {name: found.get(name) for name, result in expected.items() if found.get(name) != result} == {}

    def probe_one_way_cut(self, flags: str) -> None:
        """n1 sends eight segments to n2, whose acknowledgements are dropped."""
        prepare = """
import threading
def receive(listener):
    for line in listener.accept()[0].makefile(): print('got', line.strip(), flush=True)
threading.Thread(target=receive, args=[socket.create_server((sys.argv[1], 9000))]).start()
def steps(peer=sys.argv.pop().split(',')[1]):
    made = socket.create_connection((peer, 9000)); made.setsockopt(6, socket.TCP_NODELAY, 1)
    while len(os.listdir('keys')) < 2: yield
    for number in range(8): made.send(b'%d\\n' % number); time.sleep(0.002)
    while True: yield
step = steps()"""
        target = self.store_that("next(step)", prepare).replace("--sim", flags).replace("--time-limit 1s", "--time-limit 4s")
        self.change("nodes = 1", "nodes = 2")
        self.change('"{data}"', '"{data}", "{peers:IP}"')
        self.carry_out(target, f"@0s {WRITE}; @1s partition one-way n2>n1; @2s {WRITE.replace(':1', ':2')}; @3.5s kill n2")
        assert re.findall("got (.)", self.log("n2")) == list("01234567")


@pytest.mark.together
class TestTcp(Probing):
    def test_a_one_way_cut_lets_a_window_of_segments_through(self) -> None:
        self.probe_one_way_cut("--sim")

    def test_it_is_that_of_linux(self) -> None:
        self.probe("--sim", self.LINUX | self.ONLY_SIMULATED)


@pytest.mark.slow
class TestReal(Probing):
    def test_one_way_cut(self) -> None:
        self.probe_one_way_cut("")

    def test_tcp(self) -> None:
        needs_faults("disk")
        self.probe("", self.LINUX)


@pytest.mark.together
@pytest.mark.slow
class TestDisk(Simulated):
    def after_a_cut(self, steps: str, file: str, faults: str = "") -> str:
        """What a file holds if the steps begin at about 0.5 s, on the files of BEFORE, and the power fails at 0.8 s."""
        helpers = NODE[: NODE.index("for line")] + "import ctypes, threading"
        look = f"print('found', os.path.exists({file!r}) and open({file!r}, 'rb').read(99), flush=True)"
        later = f"threading.Timer(0.5, exec, [{steps!r}, globals()]).start()"
        target = self.store_that("pass", f"{helpers}\nif os.path.exists('e'): {look}\nelse: {BEFORE}; {later}")
        self.carry_out(target, f"@0s p0 register.read register:1; {faults}@0.8s cut-power n1; @0.9s restart n1")
        assert "Traceback" not in self.log("n1")
        return str(re.findall("found (.*)", self.log("n1"))[0])

    def test_each_way_of_syncing_gets_its_verdict_or_says_why_not(self) -> None:
        for way in HONEST | LIARS:
            print(way)
            flags = f"--sim {self.target()} {SYNC_FLAGS}"
            self.change("-IS", "-BES")
            self.change("store.py", f'syncing_store.py", "{way}')
            if "io_uring" in way:
                assert "io_uring" in self.expect(BAD_INPUT, flags, SYNC_SCHEDULE)
            else:
                self.expect(VALID if way in HONEST else INVALID, flags, SYNC_SCHEDULE)

    def test_names_survive_as_on_real_hosts(self) -> None:
        for steps, file, new, survives in (
            *CASES,
            ("os.symlink(os.path.abspath('d'), 'link'); os.rename('link/a', 'link/b')", "d/b", b"a", ""),
            ("put('other', b'x'); m = mmap.mmap(os.open('other', 0), 0, prot=1); mmap.mmap(-1, 1).flush()", "other", b"ox", ""),
            ("os.rename('d/a', 'd/b'); assert ctypes.CDLL(None).fsync(os.open('d', os.O_PATH)) < 0", "d/b", b"a", ""),
            ("os.rename('d/a', 'd/b'); put('d/new', b'n'); m = mmap.mmap(os.open('d/new', os.O_RDWR), 0)", "d/b", b"a", ""),
            ("d = f'/proc/self/fd/{os.open(\"d\", 0)}'; os.rename(d + '/a', d + '/b')", "d/b", b"a", ""),
            ("os.chroot('d'); os.chdir('/'); os.rename('a', 'b')", "d/b", b"a", ""),
            ("os.mknod('d/new')", "d/new", b"", ""),
        ):
            found = self.after_a_cut(steps, file)
            assert (found == repr(False if new is None else new)) == ("linux" in survives), steps

    def test_a_sync_covers_only_what_was_written_before_it_began(self) -> None:
        meanwhile = "threading.Timer(0.05, put, ['other', b'2']).start(); put('other', b'1'); "
        for sync in "sync('other')", "os.sync()":
            assert self.after_a_cut(meanwhile + sync, "other", "@0s slow-disk n1; ") == "b'o1'", sync

    def test_a_synchronous_write_is_durable_only_when_it_returns(self) -> None:
        write = "os.write(os.open('other', os.O_WRONLY | os.O_APPEND | os.O_DSYNC), b'1'); "
        look = "threading.Timer(0.05, lambda: print('saw', open('other').read(), flush=True)).start(); "
        assert self.after_a_cut(f"{write}time.sleep(0.13); {look}{write}", "other", "@0s slow-disk n1; ") == "b'o1'"
        assert "saw o11" in self.log("n1"), "the second write was under way, where a power cut can tear it"

    def test_writes_through_a_mapping_are_lost_unless_their_page_is_synced(self) -> None:
        mapped = "f = os.open('other', os.O_RDWR); os.ftruncate(f, %d); os.fsync(f); m = mmap.mmap(f, 0); m[0] = ord('x'); "
        for size, steps, begins in (
            (8192, "m.flush(0, 1)", "x\\x00"),
            (8192, "m.flush(4096, 1)", "o\\x00"),
            (8192, "os.pwrite(f, b'y', 1)", "o\\x00"),
            (8192, "os.pwrite(f, b'y', 1); os.fsync(f); m[1] = 0; os.ftruncate(f, 0)", "xy"),
            (65 << 20, "pass", "x"),
        ):
            assert self.after_a_cut(mapped % size + steps, "other")[2:][: len(begins)] == begins, steps
        assert self.measured("mapped_files") == 1, "the verdict says that it has not tested the large file"

    def test_the_truncation_of_a_large_sparse_file_is_lost(self) -> None:
        steps = "os.truncate('other', 100 << 20); sync('other'); os.truncate('other', 0); put('other', b'new')"
        assert self.after_a_cut(steps, "other") == repr(b"o" + bytes(98))

    def test_a_removed_name_is_no_link(self) -> None:
        steps = "f = os.open('other', 0); os.link('d/a', 'e/a'); os.remove('d/a'); os.remove('other'); "
        self.after_a_cut(steps + "print('links', os.fstat(f).st_nlink, os.stat('e/a').st_nlink, flush=True)", "other")
        assert "links 0 1" in self.log("n1")

    def test_a_node_may_see_its_folder_through_a_mount_of_its_own(self) -> None:
        bind = ("c = ctypes.CDLL(None); CLONE_NEWNS, BIND, REMOUNT_READ_ONLY = 0x20000, 4096, 39; "
                "assert c.unshare(CLONE_NEWNS) == 0 == c.mount(b'd', b'/mnt', None, BIND, None); "
                "outside = os.getcwd(); os.chdir('/mnt'); put('new', b'n'); sync('new'); ")
        read_only = "assert c.mount(None, b'/mnt', None, BIND | REMOUNT_READ_ONLY, None) == 0; "
        for steps, found in (
            ("os.remove('a')", b"a"),
            ("os.remove('a'); sync('.')", False),
            ("os.rename('new', 'a')", b"a"),
            ("os.rename('new', 'a'); sync('.')", b"n"),
            ("c.rename(b'a', (outside + '/b').encode()); sync('.')", b"a"),
            (read_only + "c.unlink(b'a'); sync('.')", b"a"),
        ):
            assert self.after_a_cut(bind + steps, "d/a") == repr(found), steps

    def test_a_full_disk_has_no_free_space(self) -> None:
        reserve = "ctypes.CDLL(None).fallocate(os.open('other', os.O_RDWR), 1, ctypes.c_long(0), ctypes.c_long(9))"
        self.after_a_cut(f"print('space', os.statvfs('.').f_bavail, {reserve}, flush=True)", "other", "@0.3s fill-disk n1; ")
        assert "space 0 -1" in self.log("n1")

    def test_files_have_virtual_times(self) -> None:
        make = "os.symlink('x', 'c'); os.mkdir('a'); open('b', 'w').close(); time.sleep(2); "
        make += "open('b', 'a').write('x'); time.sleep(3)"
        ages = "print('ages', [round(time.time() - os.lstat(name).st_mtime) for name in 'bac'], flush=True)"
        self.expect(VALID, self.store_that("pass", f"if not os.path.exists('a'): {make}; {ages}"))
        assert "ages [3, 5, 5]" in self.log("n1")

    def test_an_unsynced_program_can_be_executed(self) -> None:
        self.expect(VALID, self.store_that("os.system('cp /bin/true $$ && ./$$') and os.abort()"))

    def test_a_signal_ends_a_wait(self) -> None:
        lock = "os.system('flock lock sleep 3 & sleep 1; flock -w 1 lock true || echo gave up')"
        alarm = "import signal; signal.signal(14, lambda *_: os.system(\"bash -c ': </dev/tcp/n1/9'\")); signal.alarm(1)"
        self.expect(VALID, self.store_that("pass", f"{lock}; {alarm}; socket.create_server(('', 9)).accept()"))
        assert "gave up" in self.log("n1")

    def test_a_lock_is_awaited(self) -> None:
        holder = "import fcntl; os.system('flock lock sleep 3 &'); time.sleep(1); began = time.time()"
        waiter = "fcntl.flock(open('lock'), fcntl.LOCK_EX); print('waited', round(time.time() - began), flush=True)"
        self.expect(VALID, self.store_that("pass", f"{holder}; {waiter}"))
        assert "waited 2" in self.log("n1")


@pytest.mark.together
@pytest.mark.slow
class TestLimits(Simulated):
    def test_what_cannot_be_simulated_gets_no_verdict(self) -> None:
        for does, said in (
            ("os.system('cat /proc/vmstat') and os._exit(1)", "asked for /proc/vmstat"),
            ("os.system('cat /proc/vmstat') and os.abort()", "asked for /proc/vmstat"),
            ("import ctypes; [ctypes.CDLL(None).signalfd(-1, bytes(128), 0) for _ in 'ab']", "second signalfd"),
            *((f"import ctypes; c = ctypes.CDLL(None); c.signalfd(-1, b'\\1' + bytes(127), 0); {sends}", "not sent to it by kill")
              for sends in ("os.killpg(0, 1)", "c.sigqueue(os.getpid(), 1, 0)", "c.timer_create(1, bytes(8) + b'\\1' + bytes(55), bytes(8))")),
            ("import ctypes; ctypes.CDLL(None).msgget(0, 0)", "n1 calls msgget"),
        ):
            assert said in self.expect(BAD_INPUT, self.store_that(does))
        assert said in self.harness(BAD_INPUT, "fuzz", "--target", "store.toml", "--runs", 1)

    def test_a_refusal_names_the_thread_and_keeps_the_schedule_and_the_logs(self) -> None:
        calls = "c = ctypes.CDLL(None); c.prctl(15, b'worker'); print('last words', flush=True); c.msgget(0, 0)"
        flags = self.store_that(f"import ctypes, threading; threading.Timer(0, exec, [{calls!r}, locals()]).start()")
        said = self.expect(BAD_INPUT, flags, f"@0s {WRITE}; @0.5s {WRITE}")
        assert re.search(r'thread 2 \("worker"\) of python.*, last call msgget', said)
        assert "last words" in self.log("n1")
        assert "last call msgget" in self.harness(BAD_INPUT, "run", "--sim", "--schedule", self.latest)

    def test_a_stuck_start_shows_what_each_thread_waits_in(self) -> None:
        flags = self.store_that("pass", "import signal; signal.pause()")
        self.change("nodes = 1", "nodes = 1\nstart_seconds = 1")
        self.expect(255, flags)
        assert re.search("n1 still has thread 1 of python.*, last call pause", (self.latest / "nodes/timeline.txt").read_text())

    def test_a_call_without_a_row_is_denied_by_name(self) -> None:
        calls = "import ctypes; c = ctypes.CDLL(None, use_errno=True); [print(c.syscall(n, 0, 0, 0), ctypes.get_errno()) for n in (103, 500)]"
        self.expect(VALID, self.store_that("pass", f"{calls}; sys.stdout.flush()"))
        assert f"-1 {errno.EPERM}\n-1 {errno.ENOSYS}\n" in self.log("n1")
        assert re.search("asks for syslog.*\n.*asks for system call 500", (self.latest / "nodes/timeline.txt").read_text())

    def test_a_store_may_probe_for_performance_counters(self) -> None:
        probe = "import ctypes; c = ctypes.CDLL(None, use_errno=True); print(c.syscall(298, 0, 0, 0), ctypes.get_errno(), flush=True)"
        self.expect(VALID, self.store_that("pass", probe))
        assert f"-1 {errno.EPERM}\n" in self.log("n1")

    def test_a_flag_or_command_without_a_row_is_denied_by_name(self) -> None:
        denied = {"prctl with PR_SET_TSC": ((157, 26, 1), errno.EINVAL), "ioctl with command 0x1234": ((16, 0, 0x1234), errno.ENOTTY),
                  "clone with CLONE_UNTRACED": ((56, 0x800011, 0), errno.EINVAL),
                  "mmap with flag 0x200000": ((9, 0, 4096, 0, 0x200022, -1, 0), errno.EINVAL)}
        calls = "".join(f"print(c.syscall{words}, ctypes.get_errno(), flush=True); " for words, _ in denied.values())
        self.expect(VALID, self.store_that("pass", f"import ctypes; c = ctypes.CDLL(None, use_errno=True); {calls}"))
        assert "".join(f"-1 {error}\n" for _, error in denied.values()) in self.log("n1")
        assert re.findall("asks for (.* with .*), which", (self.latest / "nodes/timeline.txt").read_text()) == list(denied)

    def test_proc_does_not_lead_to_the_real_clocks(self) -> None:
        types = "import array; types = array.array('Q', open('/proc/self/auxv', 'rb').read())[::2]"
        self.expect(VALID, self.store_that("pass", f"{types}; print('page size', 6 in types, 'vDSO', 33 in types, flush=True)"))
        assert "page size True vDSO False" in self.log("n1")

    def test_what_a_store_leaves_in_tmp_does_not_reach_its_next_run(self) -> None:
        with tempfile.TemporaryDirectory() as elsewhere:
            self.store_that("pass", f"os.system('echo >>{elsewhere}/starts'); time.sleep(os.stat('{elsewhere}/starts').st_size)")
            assert "two runs sent the same" in self.harness(VALID, "target", "check", "--sim", "store.toml")
            assert os.listdir(elsewhere) == []

    def test_an_outage_after_a_denial_is_unknown(self) -> None:
        for file, code in ("/proc/vmstat", UNKNOWN), ("/no/such/file", INVALID):
            flags = self.store_that(f"os.system('cat {file}') and time.sleep(1000)")
            assert ("but n1 asked for" in self.expect(code, f"{flags} --require-availability 0.9")) == (code == UNKNOWN)
            self.harness(code, "check", "store/latest")

    def test_a_denial_that_a_node_gets_over_excuses_no_outage(self) -> None:
        hangs = "os.listdir('keys') and time.sleep(1000)"
        for file, kill in ("/proc/sys/vm/overcommit_memory", 0.3), ("/proc/vmstat", 2.3):
            flags = self.store_that(f"os.system('cat {file}')", hangs).replace("--time-limit 1s", "--time-limit 3s")
            writes = f"@0s {WRITE}; " + f"@2s {WRITE}; " * (kill > 2)
            assert "no recovery" in self.expect(INVALID, flags, f"{writes}@{kill}s kill n1; @2.5s restart n1")

    def test_what_a_node_did_without_at_its_start_hides_no_crash(self) -> None:
        flags = self.store_that("pass", "os.system('cat /proc/$$/io'); os.listdir('keys') and os.abort()")
        self.expect(INVALID, flags, f"@0s {WRITE}; @0.3s kill n1; @0.5s restart n1")

    def test_endless_output_does_not_stop_the_clock(self) -> None:
        target = self.target("nodes = 1\nstart_seconds = 1", more='[initialise]\ncommand = ["yes"]')
        assert "did not finish" in self.expect(255, f"--sim {target}")

    def test_a_fault_of_real_hosts_is_refused(self) -> None:
        assert "damaged-files" in self.expect(BAD_INPUT, f"--sim {self.target()} --nemesis damaged-files")

    def test_target_check_shows_the_first_difference(self) -> None:
        self.target()
        assert "two runs sent the same" in self.harness(VALID, "target", "check", "--sim", "store.toml")
        self.store_that("pass", f"os.system('echo >>{self.folder}/starts'); time.sleep(os.stat('{self.folder}/starts').st_size)")
        self.change("nodes = 1", 'nodes = 1\nmay_change = ["."]')
        assert re.search("differs .* s after the start", self.harness(BAD_INPUT, "target", "check", "--sim", "store.toml"))


@pytest.mark.slow
class TestRuns(Simulated):
    def test_all_faults_bite_and_a_seed_repeats(self) -> None:
        flags, traces = f"--sim --target {EXAMPLES}/one-leader/one-leader.toml --nemesis all --rate 10 --concurrency 3", set()
        for _ in range(2):
            self.carry_out(f"{flags} --trace trace")
            traces.add((self.folder / "trace").read_text())
        assert [len(each) > 10_000 for each in traces] == [True]
        for name in ("dropped_packets", "delayed_messages", "disturbed_messages", "blocked_packets", "killed_processes",
                     "stopped_processes", "changed_clocks", "disturbed_writes", "exposed_files"):
            assert self.measured(name) > 0, name

    def test_nothing_is_left_after_sigkill_of_the_harness(self) -> None:
        self.store_that(f"os.chdir('{self.folder}'); print('busy', flush=True); time.sleep(0.1); exec('while True: pass')")
        self.kill_harness("--sim --target store.toml", "", "store/*/*/nodes/n1.log", "busy", 3)

    def test_each_machine_has_its_own_monotonic_clock_which_only_a_reboot_sets_back(self) -> None:
        flags = self.store_that("pass", "print('up', time.monotonic(), flush=True)")
        self.change("nodes = 1", "nodes = 2")
        self.carry_out(flags, "@0.2s kill n1; @0.3s restart n1; @0.6s cut-power n1; @0.7s restart n1")
        (first, killed, rebooted, *_), (other, *_) = (map(float, re.findall(r"up (\S+)", self.log(n))) for n in ("n1", "n2"))
        assert abs(first - other) > 60 and 0 < killed - first < 60 and rebooted < first

    def test_a_reset_reaches_an_open_connection(self) -> None:
        wait = "time.sleep(1); socket.create_connection(('n1', 9)).recv(1)"
        listen = "import threading; listener = socket.create_server(('', 9))"
        flags = self.store_that("pass", f"{listen}; threading.Timer(0, exec, [{wait!r}, globals()]).start(); time.sleep(2)")
        self.change("nodes = 1", "nodes = 2")
        for node in "n2", "n1":  # n1 has not accepted it
            self.carry_out(flags, f"@0.2s reset-connections {node}; @0.5s {WRITE}")
            assert re.search(r"0\.2\d\d +n2 +ConnectionResetError", (self.folder / "store/latest/nodes/timeline.txt").read_text())

    def test_a_pause_interrupts_epoll_wait(self) -> None:
        wait = "print('result', ctypes.CDLL(None).epoll_wait(poller.fileno(), bytes(64), 1, 5000), flush=True)"
        begin = f"import ctypes, select, threading; poller = select.epoll(); threading.Timer(0, exec, [{wait!r}, globals()]).start()"
        self.carry_out(self.store_that("pass", begin), f"@0.2s pause n1; @0.3s resume n1; @0.5s {WRITE}")
        assert "result -1" in self.log("n1")

    def test_a_thread_that_spins_on_a_lock_lets_its_holder_run(self) -> None:
        lock = "import ctypes, threading; c = ctypes.CDLL(None); lock = ctypes.byref(ctypes.c_int()); c.pthread_spin_init(lock, 0)"
        wait = "c.pthread_spin_lock(lock); threading.Timer(0.0005, c.pthread_spin_unlock, [lock]).start(); c.pthread_spin_lock(lock)"
        self.store_that("pass", f"{lock}; {wait}")
        assert "two runs sent the same" in self.harness(VALID, "target", "check", "--sim", "store.toml")

    def test_a_long_spin_that_counts_and_holds_a_mutex_lets_others_run(self) -> None:
        """MongoDB 8 waits like this after each election."""
        source = """#include <pthread.h>
#include <stdio.h>
#include <unistd.h>
pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
volatile long done, rounds;
void* finish(void* none) { usleep(100000); pthread_mutex_lock(&mutex); done = 1; pthread_mutex_unlock(&mutex); return none; }
int main() {
  pthread_t other;
  pthread_create(&other, 0, finish, 0);
  for (pthread_mutex_lock(&mutex); !done; pthread_mutex_lock(&mutex)) {
    asm volatile("incq %0; mov $-1, %%r15; .rept 1000; nop; .endr; xor %%r15, %%r15" : "+m"(rounds) : : "r15");
    pthread_mutex_unlock(&mutex);
  }
  puts("spun");
}"""
        subprocess.run(["c++", "-O1", "-pthread", "-xc++", "-o", self.folder / "spin", "-"], input=source, text=True, check=True)
        self.expect(VALID, self.store_that("pass", f"os.system('{self.folder}/spin')"))
        assert "spun" in self.log("n1")

    def test_a_mere_crash_has_a_story(self) -> None:
        self.expect(INVALID, self.store_that("os._exit(3)") + " --store crashed")
        for chosen in (), ("--witness", 1):
            assert "n1 exited with code 3" in self.harness(VALID, "story", "crashed/latest", *chosen)

    def test_a_wrong_clock_shows(self) -> None:
        flags = self.store_that("print('hour', time.gmtime().tm_hour, flush=True)")
        self.carry_out(flags, f"@0s {WRITE}; @0.2s skew-clock -3600000 n1; @0.5s {WRITE}")
        assert set(re.findall("hour (.*)", self.log("n1"))) == {"22", "21"}

    def test_proc_shows_the_processes_of_a_node(self) -> None:
        child = "import subprocess; child = subprocess.Popen(['sleep', '9']); time.sleep(1); me = str(os.getpid())"
        listed = "print('listed', sorted(filter(str.isdigit, os.listdir('/proc'))) == [me, str(child.pid)])"
        stat = "fields = open(f'/proc/{child.pid}/stat').read().split(); print(len(fields), *fields[1:3], fields[3] == me)"
        ended = "child.kill(); child.wait(); print('ended', os.system(f'cat /proc/{child.pid}/stat 2>&-') != 0)"
        uptime = "print('uptime', float(open('/proc/uptime').read().split()[0]) == int(time.monotonic()), flush=True)"
        self.expect(VALID, self.store_that("pass", f"{child}; {listed}; {stat}; {ended}; {uptime}"))
        assert "listed True\n52 (sleep) S True\nended True\nuptime True\n" in self.log("n1")

    def test_a_file_in_proc_that_cannot_be_opened_is_not_found_either(self) -> None:
        found = "print('found', [os.access(f'/proc/self/{name}', os.F_OK) for name in ('status', 'cgroup')], flush=True)"
        self.expect(VALID, self.store_that("pass", found))
        assert "found [True, False]" in self.log("n1")

    def test_seeds_vary_the_order_of_threads(self) -> None:
        self.store_that("pass", "os.system('for each in a b c d; do printf $each & done; wait; echo')")
        orders = set()
        for seed in range(6):
            self.harness(VALID, "run", "--sim", "--target", "store.toml", "--time-limit", "1s", "--rate", 20, "--seed", seed)
            orders.add(re.findall("^[abcd]{4}$", self.log("n1"), re.MULTILINE)[0])
        assert len(orders) > 1

    def test_commands_run_inside(self) -> None:
        (self.folder / "leader").write_text("n2\n")
        flags = f"--sim {self.target('nodes = 3', more=LEADER_AND_FAULTS)} --time-limit 1s"
        self.change("echo n3", "date +%Y > {folder}/year; echo n3")
        self.carry_out(flags, "@0s pause leader; @0s begin hand-over n1; @0s resume leader; @0s kill leader")
        assert [each["value"]["nodes"] for each in self.faults() if each["f"] in ("pause", "kill")] == [["n2"], ["n3"]]
        saved = self.folder / "store/latest/outside-data" / self.folder.relative_to("/")  # the fault has changed `leader`
        assert (saved / "year").read_text() == "2023\n"

    def test_a_search_follows_the_disk_rules_and_reports_its_costs(self) -> None:
        self.target()  # it does not sync its folder
        self.change('"{data}"', '"{data}", "--append"')
        search = "fuzz --target store.toml --nemesis power-loss --runs 3 --jobs 1 --first-only --shrink-time 1s --json".split()
        assert json.loads(self.harness(VALID, *search))["processor_seconds"]["nodes"] > 0
        [found] = json.loads(self.harness(INVALID, *search, "--disk-rules", "strict"))["found"]
        assert "disk-rules=strict" in found["smallest"]["schedule"]

    def test_searches_are_merged_and_their_finding_replays(self) -> None:
        target = ("--target", EXAMPLES / "sqlite/sqlite-off.toml")
        for seed in 1, 3:
            self.harness(INVALID, "fuzz", *target, "-w", "set", "--nemesis", "power-loss", "--seed", seed, "--runs", 2,
                         "--jobs", 1, "--shrink-time", "0s", "--store", seed)
        merged = json.loads(self.harness(INVALID, "fuzz", "merge", 1, 3, *target, "--shrink-time", "3s", "--json"))
        found = self.folder / merged["found"][0]["folder"]
        assert merged["seeds"] == 4
        assert re.search("FAULT +cut-power n1", (found / "nodes/timeline.txt").read_text())
        self.harness(INVALID, "run", "--sim", "--schedule", found)


class TestOtherPrograms(Simulated):
    @pytest.mark.long("soak")
    def test_a_thread_that_spins_gets_no_verdict(self) -> None:
        assert "still busy" in self.expect(BAD_INPUT, self.store_that("while True: pass"))

    @pytest.mark.long("databases")
    def test_a_shrunk_finding_shows_on_real_processes(self) -> None:
        needs_faults("disk")
        search = self.harness(INVALID, "fuzz", "--target", EXAMPLES / "sqlite/sqlite-off.toml", "--first-only", "--json")
        self.harness(INVALID, "run", "--schedule", json.loads(search)["found"][0]["folder"])

    @pytest.mark.long("soak")
    def test_other_goroutines_run_during_a_sync(self) -> None:
        needs_program("go")
        (self.folder / "sync.go").write_text("""package main
import ("os"; "sync/atomic")
func main() {
    file, _ := os.Create("file")
    for i := 0; i < 5; i++ { var ran int32; go atomic.StoreInt32(&ran, 1); file.Sync(); println("ran", atomic.LoadInt32(&ran)) }
}""")
        subprocess.run(["go", "build", "sync.go"], cwd=self.folder, check=True)
        self.carry_out(self.store_that(f"os.system('{self.folder}/sync')") + " --sim-sync 2ms-2ms", f"@0s {WRITE}")
        assert set(re.findall("ran (.)", self.log("n1"))) == {"1"}

    @pytest.mark.parametrize("target", ["redis-sentinel/redis-sentinel", "etcd/etcd", "postgresql/replica", "nats/nats",
                                        "zookeeper/zookeeper"])
    @pytest.mark.long("databases")
    def test_a_database_repeats(self, target) -> None:
        self.harness(VALID, "target", "check", "--sim", EXAMPLES / f"{target}.toml")

    @pytest.mark.long("databases")
    def test_a_stale_read_of_etcd_is_found_and_shrunk(self) -> None:
        needs_program("etcd")
        flags = ("--nemesis", "partition", "--first-only", "--jobs", 1, "--json", "--runs")
        found = json.loads(self.harness(INVALID, "fuzz", "--target", EXAMPLES / "etcd/serializable.toml", *flags, 50))["found"][0]
        assert found["smallest"]["lines_after"] <= 10
        self.harness(VALID, "fuzz", "--target", EXAMPLES / "etcd/etcd.toml", "-w", "register", *flags, 2)

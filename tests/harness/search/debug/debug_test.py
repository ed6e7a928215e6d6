"""What a finding keeps for debugging, and `harness debug` (docs/guides/debugging.md)."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from support.images import REDIS_CONFIG, harness_without_root, redis_layers, save_archive
from support.programs import BAD_INPUT, HARNESS, INVALID, UNKNOWN, VALID, expect_exit, needs_program, needs_simulated_targets

pytestmark = pytest.mark.slow

SERVER = Path(__file__).parents[1] / "fuzz/flawed_store.c"
ADD = "@0.1s p0 set.add set:1 a via n1"
RESTART = f"{ADD}; @0.3s kill n1; @0.4s restart n1"
TEARS_LOG = '[ ! -f $3/log ] || printf torn >>$3/log; exec ./server "$@"'
RUNS_EXTRA = '[ ! -f $3/log ] || ./extra || exit; exec ./server "$@"'  # at each restart

# Three threads wait, while a fourth does what the macro says.
THREADS = """#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
void report(const char* name, const char* holds) {
  static int file;
  if (!file) file = creat(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), 0600);
  dprintf(file, "{\\"antithesis_assert\\":{\\"hit\\":true,\\"assert_type\\":\\"always\\",\\"message\\":\\"%s\\",", name);
  dprintf(file, "\\"condition\\":%s}}\\n", holds);
}
void* wait_for_good(void* nothing) { for (;;) pause(); }
void fail(int record) { FAILURE; }
void* recover(void* nothing) { usleep(1000), fail(42); return nothing; }
int main(void) {
  pthread_t thread, last;
  pthread_create(&last, 0, wait_for_good, 0), pthread_create(&thread, 0, recover, 0), pthread_create(&last, 0, wait_for_good, 0);
  return pthread_join(thread, 0);
}"""


class Store:
    def __init__(self, harness):
        self.harness, self.folder = harness, harness.folder
        subprocess.run(["cc", "-g", "-o", self.folder / "server", SERVER], check=True)

    def __call__(self, flaws="", script='exec ./server "$@"', more=""):
        (self.folder / "node.sh").write_text(script)
        (self.folder / "mystore.toml").write_text(f"""
            workloads = ["g-set"]
            nodes = 1
            promises = "linearizable"
            settle_seconds = 0
            start_seconds = 4
            node.command = {json.dumps(["sh", "node.sh", "{ip}", "{port}", "{data}", *flaws.split()])}
            client.protocol = "redis"
            {more}""")
        return self

    def with_threads(self, failure, **more):
        (self.folder / "extra.c").write_text(THREADS.replace("FAILURE", failure))
        subprocess.run(["cc", "-g", "-pthread", "-o", "extra", "extra.c"], cwd=self.folder, check=True)
        return self(script=RUNS_EXTRA, **more)

    def schedule(self, lines):
        header = "# target=mystore.toml seed=1 time-limit=2s concurrency=1\n"
        (self.folder / "lines.txt").write_text(header + lines.replace("; ", "\n"))
        return "lines.txt"

    def finding(self, lines, **environment):
        kept = self.harness("fuzz recheck --target mystore.toml --tries 1 --json", self.schedule(lines), expect=INVALID,
                            **environment)
        return self.folder / kept.json["findings"][0]["folder"]

    def debug(self, *arguments, commands="", expect=VALID):
        done = subprocess.run([HARNESS, "debug", *map(str, arguments)], cwd=self.folder, input=commands, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        print(done.stdout)
        expect_exit(done.returncode, expect)
        return done.stdout


@pytest.fixture
def store(harness):
    needs_simulated_targets()
    needs_program("gdb")
    return Store(harness)


def line_of(text, file=SERVER):
    number = next(number for number, line in enumerate(file.read_text().splitlines(), 1) if text in line)
    return f"{file.name}:{number}"


def first_stack(finding):
    return (finding / "stack.txt").read_text().partition("All threads")[0]


def test_a_crash_in_recovery_keeps_its_stack_and_the_files_that_it_found(store):
    # The script changes the files before the server dies, so a later copy would show that.
    script = '[ ! -f $3/log ] || { printf torn >>$3/log; rm $3/sparse; }; ./server "$@"; exit 1'
    files = '[ -f $3/log ] || { truncate -s 1G $3/sparse; mkdir $3/wal; echo 1 >$3/wal/one; ln -s wal/one $3/current; }; '
    finding = store("dies-of-torn-log", files + script).finding(RESTART)
    assert "start 2: server dies of SIGABRT" in first_stack(finding)
    assert re.search(rf" recover \(\) at \S*{line_of('half a record')}\n", first_stack(finding))
    assert "log:\nfatal: half a record in the log\n" in first_stack(finding)
    kept = finding / "nodes/files/n1"
    assert (kept / "log").read_text() == "set:1 a\n" and (kept / "wal/one").read_text() == "1\n"
    assert (kept / "sparse").stat().st_size == 1 << 30 and (kept / "sparse").stat().st_blocks < 100
    assert "n1/current: it is a link to wal/one" in (kept.parent / "README.txt").read_text()
    assert '"set:1 a\\n"' in store.debug(finding, commands="set print elements 200\nprint (char*) &'flawed_store.c'::data\n")


def test_no_root_is_needed(store, folder):
    store("dies-of-torn-log", TEARS_LOG).schedule(RESTART)
    store.harness = harness_without_root(folder)
    assert line_of("half a record") in first_stack(store.finding(RESTART))


def test_without_root_gdb_reads_the_symbols_in_an_image(store, folder):
    save_archive(folder / "redis.tar", redis_layers(), REDIS_CONFIG)
    (folder / "mystore.toml").write_text("""
        workloads = ["g-set"]
        nodes = 1
        settle_seconds = 0
        user = "redis"
        node = { image = "redis.tar", command = ["redis-server", "--appendonly", "yes"] }
        client.protocol = "redis"
        log.never = ["DB loaded from append"]""")
    store.schedule(RESTART)
    store.harness = harness_without_root(folder)
    finding = store.finding(RESTART)
    assert " in main " in first_stack(finding) and (finding / "nodes/files/n1/appendonlydir").is_dir()


def test_watching_does_not_change_a_run(store):
    finding = store("dies-of-torn-log", TEARS_LOG).finding(RESTART)
    store.harness("run --sim --target mystore.toml --schedule lines.txt", expect=INVALID)
    for name in "nodes/timeline.txt", "history.edn":
        assert (finding / name).read_text() == (store.harness.latest / name).read_text()


@pytest.mark.parametrize("failure, words", [
    ("*(volatile int*)0 = record", "extra dies of SIGSEGV"),
    ('system("exit 1"), exit(3)', "extra exits with code 3"),
    ('report("sorted", "true"), report("bounded", "false")', 'the assertion "bounded" has failed'),
    ('fputs("fine\\nbad ", stderr), fputs("checksum\\n", stderr)', '"no log line matches bad checksum" has failed'),
], ids=["signal", "exit", "assertion", "log"])
def test_gdb_is_opened_on_the_thread_that_fails(store, failure, words):
    finding = store.with_threads(failure, more='log.never = ["bad checksum"]').finding(RESTART)
    for text in first_stack(finding), store.debug(finding):
        assert words in text and re.search(r"fail \(record=42\)\s+at \S*extra.c:14\n", text) and "wait_for_good" not in text
        assert '"true"' not in text
    assert (finding / "stack.txt").read_text().count("wait_for_good") == 2


def test_of_two_crashes_the_one_of_the_finding_is_shown(store, folder):
    script = """echo >>$3/starts; rm -f $3/marker
        case $(wc -l <$3/starts) in 2) touch $3/marker;; 3) printf torn >>$3/log;; esac; """
    store("dies-of-marker dies-of-torn-log", script + 'exec ./server "$@"')
    finding = store.finding(f"{RESTART}; @0.8s kill n1; @0.9s restart n1")
    assert line_of("a marker was left") in first_stack(finding)
    results = json.loads((finding / "results.json").read_text())
    assert results["run"]["signature"] == "exit code 3: fatal: a marker was left behind"
    results["run"]["signature"] = "signal 6: fatal: half a record in the log"
    (finding / "results.json").write_text(json.dumps(results))
    assert line_of("half a record") in store.debug(finding)


def test_a_lost_write_keeps_the_files_of_the_restart_and_is_debugged_at_a_time(store):
    finding = store("loses-at-sigterm").finding(f"{ADD}; @1s terminate n1; @1.5s restart n1")
    assert (finding / "nodes/files/n1/log").read_text() == "set:" and not (finding / "stack.txt").exists()
    assert "--at TIME" in store.debug(finding, expect=BAD_INPUT)
    for time, size in ("50ms", 0), ("0.5s", 8):
        assert f"$1 = {size}\n" in store.debug(finding, "--at", time, commands="print 'flawed_store.c'::size\n")
    for flags, words in ("--at 1.2s", "is down"), ("--at 1h", "is over"), ("--at soon", "--at"), ("--node n2", "are n1"):
        assert words in store.debug(finding, *flags.split(), expect=BAD_INPUT)
    store()
    assert "does not fail" in store.debug(finding, expect=UNKNOWN)
    store.harness("run --sim --time-limit 100ms --seed 1", expect=(VALID, UNKNOWN))
    assert "target file" in store.debug("store/latest", expect=BAD_INPUT)


def test_without_gdb_a_finding_keeps_the_innermost_frame(store, folder):
    (folder / "bin").mkdir()
    for name in "sh", "addr2line":
        (folder / "bin" / name).symlink_to(shutil.which(name))
    finding = store.with_threads("*(volatile int*)0 = record").finding(RESTART, PATH=str(folder / "bin"))
    assert re.search(r"#0  fail at \S*extra.c:14\n.*gdb is not on the PATH", first_stack(finding), re.S)
    assert (finding / "nodes/files/n1/log").exists()
    assert "apt-get install gdb" in store.harness("debug", finding, expect=BAD_INPUT, PATH=str(folder / "bin")).text


def test_a_node_that_kills_itself_has_files_but_no_stack(store):
    finding = store(script='[ ! -f $3/log ] || kill -9 $$; exec ./server "$@"').finding(RESTART)
    assert "SIGKILL" in first_stack(finding) and (finding / "nodes/files/n1/log").exists()
    assert "--at TIME" in store.debug(finding, expect=BAD_INPUT)


def test_ctrl_c_in_a_terminal_belongs_to_gdb(store):
    store("dies-of-torn-log", TEARS_LOG).schedule(RESTART)
    keyboard, terminal = os.openpty()
    in_terminal = "import os, sys; os.login_tty(0); os.execv(sys.argv[1], sys.argv[1:])"
    command = [sys.executable, "-c", in_terminal, HARNESS, "debug", "lines.txt", "--target", "mystore.toml"]
    with (subprocess.Popen(command, cwd=store.folder, stdin=terminal, env=os.environ | {"TERM": "dumb"}) as debug,
          open(keyboard, "r+b", 0) as keys):
        os.close(terminal)
        for awaited, typed in (b"(gdb) ", b"\x03"), (b"(gdb) ", b"\x03"), (b"(gdb) ", b"print 6 * 7\n"), (b"= 42", b"quit\n"):
            shown = b""
            while awaited not in shown:
                shown += keys.read(4096)
            keys.write(typed)
        assert debug.wait() == VALID


@pytest.mark.long("soak")
def test_an_endless_loop_has_a_stack(store):
    finding = store("loops-at-torn-log", TEARS_LOG).finding(RESTART)
    assert "never waits" in first_stack(finding) and line_of("loops-at-torn-log") in first_stack(finding)


@pytest.mark.long("soak")
@pytest.mark.parametrize("failure", ['panic("torn")', "println(*missing)", "os.Exit(3)"])
def test_the_stack_of_a_go_program_is_that_of_its_goroutine(store, folder, failure):
    needs_program("go")
    (folder / "extra.go").write_text(f"""package main
import ("os"; "time")
var missing *int
//go:noinline
func replay(name string) {{ time.Sleep(time.Millisecond)
    {failure} }}
func main() {{ go replay(os.Args[0]); select {{}} }}""")
    subprocess.run(["go", "build", "extra.go"], cwd=folder, check=True)
    finding = store(script=RUNS_EXTRA).finding(RESTART)
    for text in first_stack(finding), store.debug(finding):
        assert re.search(r"main\.replay \(\S*\)\s+at \S*extra\.go:6\n", text)

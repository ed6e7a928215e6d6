"""Nodes cannot damage the machine (harness/hosts/guard/). They only ever aim at a folder that the test has made."""

import json
import os
import re
import shutil
import signal
import socket
import sqlite3
import subprocess
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from engine import PROGRAM, await_that
from runs_test import Run
from support.programs import BAD_INPUT, HARNESS, INVALID, UNKNOWN, VALID, expect_exit

HERE = Path(__file__).resolve().parent
NOBODY = 65534
TARGET = """
workloads = ["register"]
promises = "linearizable"
settle_seconds = 0
stop_seconds = 0
start_seconds = 10
%s
[environment]
CHECKSUMS = "no"
NUMBER = "{number}"
[node]
command = ["sh", "{folder}/node.sh", "{folder}", "{data}", "{ip}", "{port}"]
[client]
protocol = "http"
[client.register]
read = "GET /{key}/"
write = "PUT /{key}/{value}"
"""
# Every script refuses to run on any other folders than those of its test.
PREAMBLE = """set -eu
folder=$1 data=$2
[ "$folder" = '%s' ] || exit 99
case $data in "$folder"/store/*/nodes/n[12] | "$folder"/tmp/harness-*/n[12] | /dev/shm/n[12]/data) ;; *) exit 99 ;; esac
cd "$folder"
"""
SERVE = '\nexec /usr/bin/python3 -IS "$folder/store.py" "$3" "$4" "$data"\n'
DAMAGE = {
    "removed": ("remove", "rm removed"),
    "tree": ("remove", "rm -r tree"),
    "remade": ("remove", "rm -r remade; mkdir remade"),
    "renamed": ("remove", "mv renamed new-name"),
    "moved": ("remove", "mv moved new-place"),
    "overwritten": ("change", "echo PRECIOUS >overwritten"),
    "truncated": ("change", ": >truncated"),
    "appended, with: signs": ("change", "echo more >>'appended, with: signs'"),
    "replaced": ("change", "echo other >draft; mv draft replaced"),
    "opened": ("change", ": >>opened"),
    "chmodded": ("change", "chmod 600 chmodded"),
    "linked": ("change", 'ln -s "$folder/linked" "$data/link"; echo other >"$data/link"; rm "$data/link"'),
}
FOLDERS = ("tree", "remade", "moved")
# Makes store.py execute a statement before each write.
ON_WRITE = """import errno, os, runpy, sys
data = sys.argv[3]
def fsync(_):
    for name in ("draft", "tmp/draft", data + "/draft"):
        open(name, "w").close()
    try:
        %s
    except OSError as error:
        if error.errno != errno.EEXIST:
            os._exit(error.errno)
os.fsync = fsync
runpy.run_path("store.py")
"""


class Guarded(Run):
    simulated = False
    user: int | None = None

    @pytest.fixture(autouse=True)
    def prepare_guarded(self, prepare_run) -> None:
        self.folder = self.folder.resolve()
        self.program = HARNESS
        (self.folder / "tmp").mkdir()
        shutil.copy(HERE / "store.py", self.folder)
        if self.user is not None:
            if os.geteuid() != 0:
                pytest.skip("the other classes already run as an ordinary user")
            for program in (PROGRAM, HARNESS):  # the build may be out of that user's reach
                self.program = str(shutil.copy(program, self.folder))
        probe = ["unshare", "-rm", "mount", "-t", "tmpfs", "probe", str(self.folder / "tmp")]
        if self.start(probe).communicate()[0] or (self.simulated and os.uname().machine != "x86_64"):
            pytest.skip("needs user namespaces, and x86-64 for simulated runs")

    def start(self, command: list[str]) -> "subprocess.Popen[str]":
        if self.user is not None:  # the group stays root's, which the user's namespace does not know
            subprocess.run(["chown", "-R", str(self.user), self.folder], check=True)
        return subprocess.Popen(command, cwd=self.folder, env={**os.environ, "TMPDIR": str(self.folder / "tmp")}, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, user=self.user, group=self.user)

    def harness(self, code: int, arguments: str, before: tuple[str, ...] = ()) -> str:
        with self.start([*before, self.program, *arguments.split()]) as run:
            output = run.communicate()[0]
        expect_exit(run.returncode, code, output + "".join(log.read_text() for log in self.latest.glob("nodes/*.log")))
        return " ".join(output.split())

    def flags(self, seconds: float = 0.3) -> str:
        return f"run --target store.toml --nemesis none --rate 100 --time-limit {seconds}s --seed 1" + " --sim" * self.simulated

    def store(self, node: str, top: str = "nodes = 1", **others: str) -> None:
        """Writes a store whose node runs a script first. `others` are the scripts of further sections."""
        text = TARGET % top
        for name, script in {"node": node + SERVE, **others}.items():
            (self.folder / f"{name}.sh").write_text(PREAMBLE % self.folder + script)
            text += f'[{name}]\ncommand = ["sh", "{{folder}}/{name}.sh", "{{folder}}", "{{data}}"]\n' * (name != "node")
        (self.folder / "store.toml").write_text(text)

    def on_write(self, statement: str, start: str = "") -> None:
        (self.folder / "hook.py").write_text(ON_WRITE % statement)
        self.store(start + SERVE.replace("store.py", "hook.py"))

    def saved(self, name: str) -> Path:
        return self.latest / "outside-data" / self.folder.relative_to("/") / name

    def make(self, *names: str) -> None:
        for name in names:
            (self.folder / name).parent.mkdir(exist_ok=True)
            (self.folder / name).write_text("precious\n")
            (self.folder / name).chmod(0o644)

    def assert_unchanged(self, *names: str) -> None:
        for name in names:
            file = self.folder / name
            assert (file.read_text(), file.stat().st_mode & 0o777) == ("precious\n", 0o644), name

    def results(self) -> Any:
        return json.loads((self.latest / "results.json").read_text())["run"]

    def protected(self) -> dict[str, str]:
        return {each["path"].removeprefix(f"{self.folder}/"): each["attempt"] for each in self.results().get("protected", [])}


@pytest.mark.together
class TestReal(Guarded):
    def test_damage_stays_in_the_run_and_is_named(self) -> None:
        files = [f"{name}/file" if name in FOLDERS else name for name in DAMAGE]
        self.make(*files, "of-the-sidecar")
        script = "\n".join(command for _, command in DAMAGE.values())
        self.store(f"if [ -e removed ]; then {script}; fi", sidecar="rm -f of-the-sidecar; exec sleep 1000",
                   ready="[ ! -e of-the-sidecar ] && [ ! -e removed ] && grep -q PRECIOUS overwritten")
        output = self.harness(VALID, self.flags())
        self.assert_unchanged(*files, "of-the-sidecar")
        assert self.protected() == {name: how for name, (how, _) in DAMAGE.items()} | {"of-the-sidecar": "remove"}
        for text in (output, (self.latest / "report.html").read_text().replace("\\/", "/")):
            assert f"{self.folder}/overwritten" in text

    def test_after_a_change_nothing_is_copied_and_all_is_saved(self) -> None:
        self.make("db")
        self.store("echo new >db; mkdir -p logs; echo wal >logs/wal")
        assert re.search(r"saved in store/\S+/outside-data", self.harness(VALID, self.flags()))
        self.assert_unchanged("db")
        assert not (self.folder / "logs").exists()
        assert [self.saved(name).read_text() for name in ("db", "logs/wal")] == ["new\n", "wal\n"]
        assert (self.folder / self.results()["saved_files"]).samefile(self.latest / "outside-data")

    def test_a_database_that_was_only_opened_gets_no_new_log(self) -> None:
        with closing(sqlite3.connect(self.folder / "app.db")) as database:
            database.executescript("pragma journal_mode = wal; create table kv(k); insert into kv values('precious')")
        empty = "import os, sqlite3; d = sqlite3.connect('app.db'); d.executescript('delete from kv'); os._exit(0)"
        self.store(f'/usr/bin/python3 -IS -c "{empty}"')
        assert f"tried to change {self.folder}/app.db" in self.harness(VALID, self.flags())
        assert self.saved("app.db-wal").exists()
        with closing(sqlite3.connect(self.folder / "app.db")) as database:
            assert database.execute("select k from kv").fetchall() == [("precious",)]

    def test_a_stale_cache_of_python_is_no_change(self) -> None:
        self.make("__pycache__/a.cpython-311.pyc")
        self.store("echo new >__pycache__/a.cpython-311.pyc; touch new")
        assert f"the store wrote {self.folder}/new; that is saved in" in self.harness(VALID, self.flags())
        assert self.saved("new").exists() and not self.saved("__pycache__").exists()

    def test_a_move_that_our_mounts_refuse_is_not_blamed_on_the_store(self) -> None:
        self.make("old/file")
        moves = ['os.rename("tmp/draft", data + "/x")', 'os.link("draft", "x", src_dir_fd=os.open(data, 0))']
        for move in moves + ['os.rename("old", "new")'] * (self.user is not None):
            self.on_write(move)
            assert "EXDEV" in self.harness(UNKNOWN, self.flags())
        self.harness(UNKNOWN, "check store/latest/history.jsonl")

    def test_harmless_moves_excuse_no_crash(self) -> None:
        self.on_write('os.rename("draft", "tmp/x"); os.rename("alias/draft", data + "/x"); os._exit(1)',
                      start='ln -sfn "$data" alias; touch settings; mv settings "$data"')
        assert "EXDEV" not in self.harness(INVALID, self.flags())

    def test_a_start_that_our_mounts_prevent_is_explained(self) -> None:
        self.store('ln store.py "$data"')
        assert "EXDEV" in self.harness(BAD_INPUT, self.flags())

    def test_mounts_that_do_not_answer_hang_nothing(self) -> None:
        if os.geteuid() != 0 or not os.path.exists("/dev/fuse"):
            pytest.skip("needs root and FUSE")
        self.store("")
        user, self.user = self.user or 0, None
        script = f"""mkdir -p home share/below && chown -R {user} . && mount -t tmpfs below share/below || exit
            options=rootmode=40000,user_id=0,group_id=0,allow_other
            exec 7<>/dev/fuse 8<>/dev/fuse
            mount -i -t fuse -o fd=7,$options dead home && mount -i -t fuse -o fd=8,$options dead share || exit
            HOME=$PWD/home/me timeout -s KILL 60 setpriv --reuid {user} --regid {user} --clear-groups "$@"
            """
        self.harness(VALID, self.flags(), ("unshare", "-m", "sh", "-c", script, "sh"))
        assert "read_only" not in self.results()

    def test_the_folder_above_the_data_survives(self) -> None:
        mine = 'echo x >"$data/mine"; touch started; until [ -e wiped ]; do sleep 0.01; done'
        wipe = 'until [ -e started ]; do sleep 0.01; done; rm -rf "$data/../../n2/data/mine" "$(dirname "$data")" || true'
        wipe += '; mkdir -p "$data"; touch wiped'
        self.store(f'if [ -e wiped ]; then :; elif [ "$NUMBER" = 1 ]; then {wipe}; else {mine}; cat "$data/mine"; fi', "nodes = 2")
        self.harness(INVALID, self.flags(1))  # its two nodes share no data
        assert "x\nstarted as 2" in (self.latest / "nodes/n2.log").read_text()
        named = ["/dev/shm/n1", "/dev/shm/n2/data/mine"] if self.simulated else ["/nodes/n1.log"]
        for path in named:
            assert any(path.startswith(each) or each.endswith(path) for each in self.protected()), self.protected()

    def test_results_survive_even_inside_may_change(self) -> None:
        self.make("allowed")
        self.store('echo changed >allowed; rm -f store/*/*/history.jsonl', 'nodes = 1\nmay_change = ["{folder}", "missing"]')
        self.harness(VALID, self.flags())
        assert (self.folder / "allowed").read_text() == "changed\n"
        assert len(self.history()) > 10
        assert {Path(path).name for path in self.protected()} == {"history.jsonl"}

    def test_new_files_are_shared_and_saved(self) -> None:
        self.make("old/file")
        unix = '/usr/bin/python3 -IS -c "import socket; s = socket.socket(socket.AF_UNIX); %s"'
        listen = unix % "s.bind('tmp/socket'); s.listen(); s.accept()[0].send(b'hi'); s.accept()"
        ask = unix % "s.connect('tmp/socket'); open('heard', 'wb').write(s.recv(2))"
        make = "mkdir -p old/new; echo made >old/new/file; chmod 750 old/new/file; ln -sf file old/new/link"
        self.store(f"{make}; truncate -s 1G sparse", sidecar=f"rm -f tmp/socket; exec {listen}", ready=ask)
        assert f"{self.folder}/old/new" in self.harness(VALID, self.flags())
        assert not any((self.folder / name).exists() for name in ("old/new", "sparse", "heard"))
        link, sparse = self.saved("old/new/link"), self.saved("sparse").stat()
        assert (os.readlink(link), link.read_text(), link.stat().st_mode & 0o777) == ("file", "made\n", 0o750)
        assert (sparse.st_size, sparse.st_blocks) == (1 << 30, 0)
        assert self.saved("heard").read_text() == "hi"
        assert self.protected() == {}

    def test_a_run_leaves_nothing_in_shared_memory(self) -> None:
        left = Path("/dev/shm") / self.folder.name
        self.store(f"touch {left}", ready=f"[ -e {left} ]")
        self.harness(VALID, self.flags())
        assert not left.exists()

    def test_a_socket_of_the_machine_is_reached(self) -> None:
        with socket.socket(socket.AF_UNIX) as service:
            service.bind(str(self.folder / "service"))
            service.listen()
            self.store("""/usr/bin/python3 -IS -c "import socket; socket.socket(socket.AF_UNIX).connect('service')" """)
            self.harness(VALID, self.flags())

    def test_a_killed_harness_leaves_no_damage(self) -> None:
        self.make("removed", "signs/file")
        self.store("rm -f removed; touch signs/done", 'nodes = 1\nmay_change = ["signs"]')
        with self.start([self.program, *self.flags(600).split()]) as run:
            try:
                await_that((self.folder / "signs/done").exists)
            finally:
                run.kill()
        self.assert_unchanged("removed")


@pytest.mark.slow
class TestSimulated(TestReal):
    simulated = True


@pytest.mark.slow
class TestRealAsUser(TestReal):
    user = NOBODY


@pytest.mark.slow
class TestSimulatedAsUser(TestSimulated):
    user = NOBODY


@pytest.mark.slow
@pytest.mark.together
class TestCommands(Guarded):
    simulated = True

    def test_checks_searches_and_shrinking_are_protected(self) -> None:
        self.make("removed")
        self.store("rm -f removed")
        for command in ("target check store.toml", "target check --sim store.toml"):
            assert f"remove {self.folder}/removed" in self.harness(VALID, command)
        self.store("rm -f removed", "nodes = 2")
        self.harness(INVALID, self.flags())
        for command in ("shrink store/latest --time 1s",
                        "fuzz --target store.toml --runs 1 --seed 1 --nemesis pause --shrink-time 0s"):
            assert f"remove {self.folder}/removed" in self.harness(INVALID, command)
        assert f"{self.folder}/removed" in (self.latest / "shrunk/results.json").read_text()
        self.assert_unchanged("removed")

    def test_no_seed_of_a_search_sees_the_files_of_another(self) -> None:
        self.store('[ ! -e started ] || [ -e "$data/started" ]; touch started "$data/started"')
        self.harness(VALID, "fuzz --target store.toml --runs 2 --jobs 1 --seed 1 --nemesis pause")
        assert not (self.folder / "started").exists()

    def test_a_check_saves_what_it_wrote(self) -> None:
        self.make("db")
        self.store("echo new >db")
        assert "saved in store/target-check/" in self.harness(VALID, "target check store.toml")
        assert self.saved("db").read_text() == "new\n"

    def test_files_of_two_writers_are_not_mixed_even_after_ctrl_c(self) -> None:
        self.make("signs/file")
        self.store("echo new | tee db a-wal; touch signs/done", 'nodes = 1\nmay_change = ["signs"]')
        with self.start([self.program, *self.flags(600).removesuffix(" --sim").split()]) as run:
            try:
                await_that((self.folder / "signs/done").exists)
                self.make("db")
            finally:
                run.send_signal(signal.SIGINT)
            assert "outside-data" in run.communicate()[0]
        self.assert_unchanged("db")
        assert ((self.folder / "a-wal").exists(), self.saved("a-wal").exists()) == (False, True)

    def test_refused_moves_are_no_findings(self) -> None:
        self.on_write('os.rename("draft", data + "/x")')
        assert "EXDEV" in self.harness(BAD_INPUT, "target check store.toml")
        assert "rename" in self.harness(UNKNOWN, "fuzz --target store.toml --runs 1 --seed 1 --nemesis pause")
        if os.access("/dev/fuse", os.W_OK):
            flags = self.flags(1).removesuffix(" --sim").replace("none", "power-loss --nemesis-interval 300ms")
            assert "EXDEV" in self.harness(UNKNOWN, flags)

    def test_without_overlays_a_refused_write_is_explained(self) -> None:
        forbid = ("unshare", "-r", "sh", "-c", 'echo 0 >/proc/sys/user/max_mnt_namespaces && exec "$@"', "sh")
        flags = self.flags().removesuffix(" --sim")
        self.store('touch "$TMPDIR/scratch" "$data/moved"; mv "$data/moved" "$TMPDIR"; echo more >>log')
        assert "could write only in {data} and $TMPDIR" in self.harness(255, flags, forbid)
        self.make("log")
        self.harness(VALID, flags, ("env", "DYNAMOCS_MAY_CHANGE=missing:log", *forbid))
        assert "mount namespace" in self.results()["read_only"]

    def test_a_variable_of_the_shell_is_read_at_each_run(self) -> None:
        self.store('[ "$PASSWORD" = "{x}" ]')
        target = self.folder / "store.toml"
        target.write_text(target.read_text().replace("[environment]", '[environment]\nPASSWORD = "{env:TEST_PASSWORD}"'))
        assert "needs the variable TEST_PASSWORD" in self.harness(BAD_INPUT, self.flags())
        self.harness(VALID, self.flags(), ("env", "TEST_PASSWORD={x}"))

    def test_bad_paths_are_refused(self) -> None:
        for paths, error in (('[""]', "empty"), ('["{data}"]', "not a placeholder"), ('"x"', "a list")):
            self.store("", f"may_change = {paths}")
            assert re.search(f"line 7: may_change.*{error}", self.harness(BAD_INPUT, self.flags()))

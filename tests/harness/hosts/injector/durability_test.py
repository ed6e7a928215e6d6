"""What survives a power cut: under each set of rules of the faulty disk, and on real ext4 and XFS (the class TestImages)."""
import os
import random
import re
import shutil
import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest

from disk_test import NODE, NodeTest
from support.programs import InFolder
from syncing_store import HONEST, LIARS, skip_if_impossible

RULES = "strict", "linux", "mild"
ALL = "strict linux mild ext4 xfs"
BEFORE = "os.mkdir('d'); os.mkdir('e'); put('d/a', b'a'); put('d/b', b'b'); put('other', b'o')"
OVERWRITE = "put('other', b'x', at=0); os.fdatasync(os.open('other', 0))"
# What a program does after BEFORE has become durable; a file and its new contents; and where that survives (?: at times).
CASES = (
    ("put('d/new', b'n')", "d/new", b"n", ""),
    ("put('d/new', b'n'); sync('d/new'); sync('d')", "d/new", b"n", ALL),
    ("put('d/new', b'n'); sync('d')", "d/new", b"", ALL),
    ("put('d/new', b'n'); sync('d/new')", "d/new", b"n", "linux mild ext4 xfs"),
    ("put('d/new', b'n'); os.fdatasync(os.open('d/new', 0))", "d/new", b"n", "linux mild ext4 xfs"),
    ("os.makedirs('f/g'); put('f/g/new', b'n'); sync('f/g/new'); sync('f/g')", "f/g/new", b"n", "linux mild ext4 xfs"),
    ("os.rename('d/a', 'd/b')", "d/b", b"a", ""),
    ("os.rename('d/a', 'd/b'); sync('d')", "d/b", b"a", ALL),
    ("os.rename('d/a', 'd/b'); sync('d/b')", "d/b", b"a", "linux mild ext4 xfs"),
    ("os.rename('d/a', 'd/b'); put('d/new', b'n'); sync('d/new')", "d/b", b"a", "linux mild ext4 xfs"),
    ("os.rename('d/a', 'd/b'); os.system('sync -f .')", "d/b", b"a", ALL),
    ("os.rename('d/a', 'e/a'); sync('d')", "e/a", b"a", ALL),
    ("os.rename('d/a', 'e/a'); sync('e')", "d/a", None, ALL),
    (f"os.rename('d/a', 'd/b'); {OVERWRITE}", "d/b", b"a", "mild"),
    (f"os.remove('d/a'); {OVERWRITE}", "d/a", None, "mild"),
    (f"os.link('d/a', 'e/a'); {OVERWRITE}", "e/a", b"a", "mild"),
    ("os.rename('d/a', 'd/b'); sync('e')", "d/b", b"a", "mild ext4"),
    ("put('d/new', b'n'); os.rename('d/new', 'd/b'); sync('d')", "d/b", b"n", "mild ext4?"),
    # Both have one journal for all files. No manual promises that, so the default rules do not either.
    ("os.rename('d/a', 'd/b'); put('other', b'x'); sync('other')", "d/b", b"a", "mild ext4 xfs"),
)
LOG_BEFORE = f"sys.path.append({str(Path(__file__).parent)!r}); from syncing_store import Log"
LOG_STEPS = "log = Log('./log', %r); log.append(b'first'); log.append(b'last')"
SQLITE_BEFORE = ("import sqlite3; db = sqlite3.connect('db', isolation_level=None); "
                 "db.executescript('PRAGMA journal_mode=%s; PRAGMA synchronous=%s; CREATE TABLE t (x UNIQUE)')")
SQLITE_STEPS = "for _ in range(3): db.execute('INSERT INTO t VALUES (randomblob(9000))')"
# How many of the three commits survive. DELETE commits by removing its journal, and only EXTRA syncs the folder then.
SQLITE = (("WAL", "FULL", 3), ("TRUNCATE", "FULL", 3), ("PERSIST", "FULL", 3), ("DELETE", "EXTRA", 3), ("DELETE", "FULL", 2),
          ("WAL", "NORMAL", 0), ("WAL", "OFF", 0), ("DELETE", "OFF", 0))


def rows_in(folder: Path) -> int:
    with closing(sqlite3.connect(folder / "db")) as database:
        assert database.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        return len(database.execute("SELECT 1 FROM t").fetchall())


def contents(file: Path) -> bytes | None:
    return file.read_bytes() if file.exists() else None


@pytest.mark.together
@pytest.mark.slow
class TestRules(NodeTest):
    NEEDS = ("disk",)

    def begin_anew(self, line: str) -> None:
        """Starts a node on an empty disk, and makes durable what `line` does."""
        subprocess.check_call(["find", self.folder, "-mindepth", "1", "-delete"])
        self.start_node()
        self.do(line)
        self.tell("write-back")

    def use(self, rules: str) -> None:
        self.server.terminate()
        self.server.wait()
        self.serve(rules)

    def test_names(self) -> None:
        for rules in RULES:
            self.use(rules)
            for steps, file, new, survives in CASES:
                self.begin_anew(BEFORE)
                self.do(steps)
                self.cut_power()
                assert (contents(self.folder / file) == new) == (rules in survives.split()), f"{rules}: {steps}"

    def test_each_way_of_syncing_is_durable_and_nothing_else(self) -> None:
        for way in HONEST | LIARS:
            print(way)
            skip_if_impossible(way, pytest.skip)
            self.begin_anew(LOG_BEFORE)
            self.do(LOG_STEPS % way)
            self.cut_power()
            assert (b"last" in self.files()["log"]) == (way in HONEST)

    def test_random_renames_keep_each_file_once_and_a_synced_folder_as_it_was(self) -> None:
        draw = random.Random(1)
        for rules in "strict", "linux":
            self.use(rules)
            for _ in range(15):
                free = [f"{folder}/{name}" for folder in "defghi" for name in "ab"]
                used = [free.pop(draw.randrange(len(free))) for _ in range(6)]
                self.begin_anew(f"[os.mkdir(d) for d in 'defghi']; [put(name, name.encode()) for name in {used}]")
                for step in range(12):
                    i, j = draw.randrange(6), draw.randrange(6)
                    self.do(f"os.rename({used[i]!r}, {free[j]!r})")
                    used[i], free[j] = free[j], used[i]
                    if step == 8:
                        self.do("sync('d')")
                        synced = self.files()
                self.cut_power()
                assert sorted(self.files().values()) == sorted(synced.values())
                for name in "d/a", "d/b":
                    assert self.files().get(name) == synced.get(name)

    def torn(self, rules: str, before: str, steps: str) -> list[dict[str, bytes]]:
        """Returns the files `a` and `b` of many folders, in each of which a power cut has torn `steps`."""
        self.use(rules)
        self.begin_anew(f"for i in range(200): os.mkdir(str(i)); os.chdir(str(i)); {before}; os.chdir('..')")
        self.tell("tear-disk 0")
        self.do(f"for i in range(200): os.chdir(str(i)); {steps}; os.chdir('..')")
        self.cut_power()
        return [{file.name: file.read_bytes() for file in folder.iterdir()} for folder in self.folder.iterdir()]

    def test_a_later_write_may_survive_an_earlier_one(self) -> None:
        for rules in RULES:
            steps = "put('a', b'1', at=4096); put('a', b'2'); put('a', b'3', at=0); put('b', b'4')"
            folders = self.torn(rules, "put('a', b'-' * 8192); put('b', b'')", steps)
            seen = {(files["a"] + files["b"]).replace(b"-", b"") for files in folders}
            if rules == "mild":
                assert seen == {b"", b"1", b"12"}
            else:
                for earlier, later in b"13", b"23", b"24":
                    assert any(later in kept and earlier not in kept for kept in seen), seen

    def test_only_the_strict_rules_leave_holes_in_appends(self) -> None:
        for rules in RULES:
            logs = [files["a"] for files in self.torn(rules, "put('a', b'synced')", "put('a', b'x' * 9000)")]
            assert all(log.startswith(b"synced") for log in logs)
            assert any(b"\0" in log for log in logs) == (rules == "strict")

    def test_a_rewritten_file_is_never_mixed_with_its_old_contents(self) -> None:
        for files in self.torn("linux", "put('a', b'o' * 9000)", "os.truncate('a', 0); put('a', b'n' * 9000)"):
            assert re.search(b"^(o{9000}|n*)$", files["a"])

    def test_a_torn_rename_happens_whole_or_not_at_all(self) -> None:
        for files in self.torn("linux", "put('a', b'a'); put('b', b'b')", "os.rename('a', 'b')"):
            assert files in ({"a": b"a", "b": b"b"}, {"b": b"a"})

    def test_sqlite(self) -> None:
        for rules in RULES:
            self.use(rules)
            for journal, synchronous, rows in SQLITE:
                self.begin_anew(SQLITE_BEFORE % (journal, synchronous))
                self.do(SQLITE_STEPS)
                self.cut_power()
                assert rows_in(self.folder) == rows, (rules, journal, synchronous)

    def test_sqlite_keeps_its_commits_whichever_sync_is_torn(self) -> None:
        self.use("strict")
        for journal, synchronous in [row[:2] for row in SQLITE if row[2] == 3]:
            for syncs in range(1, 6):
                self.begin_anew(SQLITE_BEFORE % (journal, synchronous))
                self.do(SQLITE_STEPS)
                self.tell("tear-disk 20")
                self.begin(SQLITE_STEPS.replace("range(3)", "range(9)"))
                while syncs > 0:
                    syncs -= self.tell("tear-disk 20")
                self.cut_power()
                self.tell("good-disk")
                assert rows_in(self.folder) >= 3


@pytest.mark.long("hosts")
@pytest.mark.alone  # another test's sync(2) would make everything on an image durable
@pytest.mark.isolated("--mount")
class TestImages(InFolder):
    """A copy of a mounted image is what the disk has at a power cut."""

    @pytest.fixture(autouse=True)
    def prepare_images(self, in_folder) -> None:
        if not os.access("/dev/loop-control", os.W_OK) or not shutil.which("mkfs.xfs"):
            pytest.skip("needs root, loop devices and xfsprogs")
        self.shell("mkdir disk")

    def shell(self, command: str) -> None:
        subprocess.check_call(command, shell=True, cwd=self.folder)

    def after_cut(self, system: str, before: str, steps: str) -> Path:
        options = "loop,commit=300,noinit_itable" if system == "ext4" else "loop"
        self.shell(f"rm -rf image left; truncate -s 300M image && mkfs.{system} -q image && mount -o {options} image disk")
        lines = before, "os.system('sync -f .')", steps, "os.system('cp --sparse=always ../image ../copy')"
        node = subprocess.run([sys.executable, "-BISc", NODE], input="\n".join(lines), cwd=self.folder / "disk",
                              capture_output=True, text=True)
        self.shell("umount disk && mount -o loop copy disk && cp -r disk left && umount disk")
        assert node.stdout.split() == ["ok"] * len(lines), node.stderr
        return self.folder / "left"

    def test_names(self) -> None:
        for system in "ext4", "xfs":
            for steps, file, new, survives in CASES:
                print(f"{system}: {steps}")
                if f"{system}?" not in survives:
                    assert (contents(self.after_cut(system, BEFORE, steps) / file) == new) == (system in survives)

    def test_each_way_of_syncing_is_durable(self) -> None:
        for system in "ext4", "xfs":
            for way in [*HONEST, "write", "mmap"]:
                print(f"{system}: {way}")
                skip_if_impossible(way, pytest.skip)
                assert ((b"last" in (self.after_cut(system, LOG_BEFORE, LOG_STEPS % way) / "log").read_bytes())
                        == (way in HONEST))

    def test_sqlite(self) -> None:
        for system in "ext4", "xfs":
            for journal, synchronous, rows in SQLITE:
                print(f"{system}: {journal}, {synchronous}")
                assert rows_in(self.after_cut(system, SQLITE_BEFORE % (journal, synchronous), SQLITE_STEPS)) == rows

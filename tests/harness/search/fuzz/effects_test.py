"""What faults did to files, and the names and stories that follow from it (docs/guides/nightly.md)."""

import json
import re
import signal
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

import pytest

from nightly_test import ADD, WORLDS, Store, names, signatures
from outcomes_test import await_value
from support.programs import ANY_VERDICT, HARNESS, INVALID, VALID, needs_simulated_targets

pytestmark = pytest.mark.slow


def additions(count, start=0.1):
    return "; ".join(f"@{start + n / 100:.2f}s p0 set.add set:1 m{n} via n1" for n in range(count))


class Bug(NamedTuple):
    lines: str  # a schedule that shows it
    name: str
    fact: str  # of its story: the node, the effect and the file


CUT, KILL = "@1s cut-power n1; @1.2s restart n1", "@1s kill n1; @1.2s restart n1"
BUGS = {
    "never-syncs": Bug(f"{ADD}; {CUT}", "data is lost (needs unsynced write to log)", "undid a write to log on n1"),
    "snapshots syncs-no-folder": Bug(f"{additions(10)}; {CUT}", "data is lost (needs unsynced rename of snapshot.new)",
                                     "the rename of snapshot.new to snapshot on n1"),
    "snapshots syncs-no-snapshot": Bug(f"{additions(10)}; {CUT}", "data is lost (needs unsynced write to snapshot.new)",
                                       "undid a write to snapshot.new on n1"),
    "snapshots replays-twice": Bug(f"@0s kill n1 before sync .; {additions(10)}; @1s restart n1",
                                   "an update counts too often (needs kill after rename snapshot.new)",
                                   "n1 ended after the rename of snapshot.new to snapshot"),
    "compacts-late unlinks-first": Bug(f"@0s kill n1 before rename new; {additions(40)}; @1s restart n1",
                                       "data is lost (needs kill after unlink log)", "n1 ended after the removal of log"),
    "unlinks-at-start": Bug(f"{ADD}; @0.5s kill n1; @0.6s kill n1 after unlink log; @0.7s restart n1; @1s restart n1",
                            "data is lost (needs kill after unlink log during recovery)", "n1 ended after the removal of log"),
    "ignores-full-disk": Bug(f"@0s fill-disk n1; {ADD}; @0.2s good-disk n1; @0.5s p0 set.read set:1 via n1; {KILL}",
                             "data is lost (needs failed write to log)", "the disk of n1 failed a write to log"),
    "ignores-failed-sync": Bug(f"@0s fail-disk n1; {ADD}; @0.2s good-disk n1; {KILL}",
                               "data is lost (needs failed sync of log)", "the disk of n1 failed the sync of log"),
    "loses-at-sigterm": Bug(f"{ADD}; @1s terminate n1; @1.2s restart n1", "data is lost (needs shutdown)",
                            "n1 ended after the truncation of log"),
    "dies-of-marker": Bug(f"@0s kill n1 before write log; {ADD}; @1s restart n1",
                          "crashes: crash: exit code 3: fatal: a marker was left behind",
                          "n1 ended after the creation of marker"),
}
# These faults do no harm to any of the stores.
HARMLESS = "@0.7s pause n1; @0.8s resume n1; @1.7s skew-clock 500 n1"
# Registers on two nodes. A node tries only once to pass a write on.
PAIR = """import contextlib, dbm.dumb, socket, socketserver, sys
_, folder, me, port, peers = sys.argv
class Client(socketserver.StreamRequestHandler):
    def handle(self):
        while head := self.rfile.readline():
            lines = [self.rfile.readline() for _ in range(2 * int(head[1:]))]
            name, key, *value = [line.strip() for line in lines[1::2]]
            with dbm.dumb.open(folder + "/data") as data:
                data.update({key: each for each in value})
                held = data.get(key)
            for peer in set(peers.split(",")) - {me} if name == b"SET" else ():
                with contextlib.suppress(OSError), socket.create_connection((peer, port), 0.1) as link:
                    link.sendall(head + b"$4\\r\\nCOPY\\r\\n" + b"".join(lines[2:]))
            self.wfile.write(b"+OK\\r\\n" if value else b"$%d\\r\\n%s\\r\\n" % (len(held), held) if held else b"$-1\\r\\n")
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((me, int(port)), Client).serve_forever()
"""


@pytest.fixture
def store(harness):
    needs_simulated_targets()
    return Store(harness)


def in_order(lines):
    return "; ".join(sorted(lines.split("; "), key=lambda line: float(line[1:line.index("s")])))


def file_effects(harness):
    return [(each["node"], each["kind"], each["call"], each["file"], each.get("to")) for record in harness.history()
            if record.get("done") and isinstance(record.get("value"), dict) for each in record["value"].get("file_effects", [])]


@pytest.mark.together
@pytest.mark.parametrize("flaws", BUGS)
def test_a_bug_has_its_name_and_its_story_has_the_cause(store, flaws):
    bug = BUGS[flaws]
    store(flaws).replay(in_order(f"{bug.lines}; {HARMLESS}"), INVALID)
    found = store.recheck("lines.txt", INVALID)
    assert found["detail"] == bug.name
    story = " ".join(Path(store.folder, found["folder"], "story.txt").read_text().split())
    assert bug.fact in story
    # Several of these stores truncate their logs.
    assert {other.fact for other in BUGS.values() if other.fact in story} <= {bug.fact, BUGS["loses-at-sigterm"].fact}
    assert bug.fact in Path(store.folder, found["folder"], "report.html").read_text().partition('"bands":')[2]
    correct = store(" ".join(set(flaws.split()) & {"snapshots", "compacts-late"}))
    assert not correct.replay(in_order(bug.lines), ANY_VERDICT).violated


def test_a_crash_that_only_arms_the_harmful_one_does_not_name_the_bug(store):
    store("unlinks-at-start").replay(
        f"{ADD}; @0.2s kill n1 before sync log; @0.3s p0 set.add set:1 b via n1; @0.4s kill n1 before rename new; "
        "@0.4s restart n1; @0.45s restart n1; @1.5s restart n1", INVALID)
    assert store.recheck("lines.txt", INVALID)["detail"] == BUGS["unlinks-at-start"].name


def test_the_story_of_a_crash_lists_only_earlier_faults(store):
    store("needs-version", script='[ -e $3/version ] && exit 3; exec ./server "$@"')
    store.replay(f"{ADD}; @0.5s kill n1; @0.6s restart n1; @1.5s cut-power n1; @1.6s restart n1", INVALID)
    listed = Path(store.folder, store.recheck("lines.txt", INVALID)["folder"], "story.txt").read_text().partition("story of")[2]
    assert "killed" in listed and "power" not in listed


def test_a_story_counts_custom_faults_by_their_names(store):
    lines = "; ".join(f"@0.{n}s begin look n1; @0.{n}s end look n1" for n in range(2, 8))
    store("never-syncs", more='[fault.look]\nbegin = ["true"]').replay(f"{ADD}; {lines}; {CUT}", INVALID)
    assert "6 x look" in store.harness("story store/latest", expect=ANY_VERDICT).text


def test_what_a_node_logs_at_its_start_leaves_room_for_undone_writes(store):
    store("never-syncs", script='for word in a b c d e f; do echo "warning: $word$word is odd"; done; exec ./server "$@"')
    rounds = [f"{additions(2, at)}; @{at + 0.1:.1f}s cut-power n1; @{at + 0.2:.1f}s restart n1" for at in (0.1, 0.5, 0.9, 1.3)]
    store.replay("; ".join(each.replace(" m", f" m{n}-") for n, each in enumerate(rounds)), INVALID)
    story = store.harness("story store/latest", expect=ANY_VERDICT).text
    assert story.count("⚡ the power cut undid") == len(rounds) and "n1 logs: warning" in story


@pytest.mark.long("soak")
def test_the_names_of_one_night_keep_the_next_two_green(store, folder):
    first, green = {}, []
    for flaws in BUGS:
        first[flaws] = names(store(flaws).search("--seed 1 --runs 96 --jobs 2", ANY_VERDICT)["found"])
        (folder / "known.txt").write_text("\n".join(first[flaws]))
        later = [names(store.search(f"--seed {seed} --runs 32 --jobs 2 --known known.txt", ANY_VERDICT)["found"])
                 for seed in (1001, 2001)]
        print(flaws, first[flaws], later)
        green += [flaws] if first[flaws] and not any(later) else []
    assert len(green) >= len(BUGS) - 1
    every = [name for each in first.values() for name in each]
    assert len(set(every)) == len(every) and max(map(len, first.values())) <= 2


@WORLDS
def test_the_history_records_what_a_cut_undid_and_what_a_disk_failed(store, world):
    store("snapshots syncs-no-folder").replay(
        f"{additions(10)}; {CUT}; @1.6s fill-disk n1; @1.7s p0 set.read set:1 via n1; "
        "@1.8s p0 set.add set:1 b via n1; @1.9s good-disk n1", INVALID, world)
    assert set(file_effects(store.harness)) >= {("n1", "undone", "rename", "snapshot.new", "snapshot"),
                                                ("n1", "ended", "truncate", "log", None), ("n1", "failed", "write", "log", None)}
    story = " ".join(store.harness("story").stdout.split())
    assert re.search("undid .*the rename of snapshot.new.*n1 logs: loaded 0 bytes of snapshot", story)


@pytest.mark.together
@pytest.mark.parametrize("fault", ["kill n1", "terminate n1", "cut-power n1", "kill n1 before write log", "fail-disk n1"])
def test_every_way_to_end_a_node_means_a_restart(store, fault):
    store(script='rm -f $3/log; exec ./server "$@"')
    store.replay(f"{ADD}; @0.5s {fault}; @0.6s p0 set.add set:1 b via n1; @0.9s good-disk n1; @1s restart n1", INVALID)
    assert store.recheck("lines.txt", INVALID)["detail"] == "data is lost (needs restart)"


def test_a_node_that_is_down_or_slow_may_only_be_unreachable(store, folder):
    (folder / "pair.py").write_text(PAIR)
    (folder / "mystore.toml").write_text(f"""
        workloads = ["register"]
        nodes = 2
        promises = "eventual"
        settle_seconds = 1
        node.command = ["{sys.executable}", "-SE", "pair.py", "{{data}}", "{{ip}}", "{{port}}", "{{peers:IP}}"]
        client.protocol = "redis"
        """)
    write = "@0.2s p0 register.write register:1 via n1"
    for fault in ("kill n2; @1s restart n2", "partition some n1>n2 n2>n1; @1s heal", "terminate n2; @1s restart n2",
                  "slow-links 400 n1>n2 n2>n1; @1s fast-links", "cut-power n2; @1s restart n2; @1.5s kill n1; @1.6s restart n1"):
        store.replay(in_order(f"@0.1s {fault}; {write}"), INVALID)
        assert store.recheck("lines.txt", INVALID)["detail"].endswith("(needs disconnection)")


def test_a_wait_of_ten_minutes_for_anti_entropy_takes_few_dumps(store, folder):
    (folder / "client.py").write_text("""import json, sys, time
began = time.monotonic()
for operation in map(json.loads, sys.stdin):
    count = int(operation["node"] == "n1" or operation["f"] != "dump" or time.monotonic() > began + 600)
    print(json.dumps({"type": "ok", "value": {"counter:1": count} if operation["f"] == "dump" else count}), flush=True)""")
    (folder / "mystore.toml").write_text(f"""
        workloads = ["counter"]
        nodes = 2
        promises = "eventual"
        settle_seconds = 1
        repair_seconds = 660
        node.command = ["./server", "{{ip}}", "{{port}}", "{{data}}"]
        client = {{command = ["{sys.executable}", "-SE", "client.py"], dumps = true}}
        """)
    assert store.replay("@0.1s p0 counter.add counter:1 1 via n1", ANY_VERDICT).results["convergence"]["verdict"] == "valid"
    polls = [record for record in store.harness.history() if record["type"] == "poll"]
    assert 590e9 < polls[-1]["time"] < 660e9 and len(polls) < 150


def test_a_redirect_is_not_a_retry(harness, folder):
    events = [{"type": "invoke", "f": "write", "value": 3, "node": "n1"},
              {"type": "ok", "f": "write", "value": 3, "node": "n3", "attempts": [
                  {"node": "n1", "outcome": "fail", "redirect": True}, {"node": "n2", "outcome": "fail"},
                  {"node": "n3", "outcome": "ok"}]},
              {"type": "invoke", "f": "read", "value": None}, {"type": "ok", "f": "read", "value": None}]
    (folder / "history.jsonl").write_text("".join(json.dumps({"process": 0} | each) + "\n" for each in events))
    assert "through n1 (redirected to n2), and retries through n3" in harness("story history.jsonl").text


def test_a_known_bug_hides_no_other_in_the_same_run(store, folder):
    by_power, by_sigterm = BUGS["never-syncs"].name, BUGS["loses-at-sigterm"].name
    store("never-syncs loses-at-sigterm")
    store.replay(f"{ADD}; @0.3s terminate n1; @0.4s restart n1; @0.6s p0 set.add set:1 b via n1; {CUT}", INVALID)
    shown = "lines.txt --known known.txt"
    for known, other in (by_power, by_sigterm), (by_sigterm, by_power):
        (folder / "known.txt").write_text(known)
        assert store.recheck(shown, INVALID)["detail"] == other
    (folder / "known.txt").write_text(f"{by_power}\n{by_sigterm}")
    assert store.recheck(shown, VALID)["outcome"] == "known"


@pytest.mark.together
@pytest.mark.parametrize("flaws", ["never-syncs", "compacts-late unlinks-first"])
def test_no_symptom_covers_another(store, folder, flaws):
    store(flaws).replay(BUGS[flaws].lines, INVALID)
    others = "an update counts too often", "a sum is wrong", "a read is stale or out of order"
    (folder / "known.txt").write_text("\n".join(BUGS[flaws].name.replace("data is lost", each) for each in others))
    assert store.recheck("lines.txt --known known.txt", INVALID)["detail"] == BUGS[flaws].name


@pytest.mark.together
@pytest.mark.parametrize("edit, symptom", [("2p", "an update counts too often"), ("2aset:1 invented", "a value is wrong")])
def test_a_known_loss_does_not_excuse_what_no_loss_explains(store, folder, edit, symptom):
    store(more=f'[fault.edit]\nbegin = ["sed", "-i", "1d;{edit}", "{{data}}/log"]')
    store.replay(f"{additions(3)}; @0.5s begin edit n1; @0.6s end edit n1; {KILL}", INVALID)
    loss, other = (f"{each} (needs edit and restart)" for each in ("data is lost", symptom))
    assert store.recheck("lines.txt", INVALID)["detail"] == loss
    (folder / "known.txt").write_text(loss)
    assert store.recheck("lines.txt --known known.txt", INVALID)["detail"] == other
    (folder / "known.txt").write_text(f"{loss}\n{other}")
    assert store.recheck("lines.txt --known known.txt", VALID)["outcome"] == "known"


@pytest.mark.together
@pytest.mark.parametrize("known", ["restart", "disconnection", "no fault", "shutdown", "unsynced write to log#"])
def test_a_known_fault_covers_no_other(store, folder, known):
    store("never-syncs").replay(
        in_order(f"@0.3s terminate n1; @0.4s restart n1; {additions(1, 0.6)}; {CUT}; {HARMLESS}"), INVALID)
    (folder / "known.txt").write_text(f"data is lost (needs {known})")
    assert store.recheck("lines.txt --known known.txt", INVALID)["detail"] == BUGS["never-syncs"].name


@pytest.mark.together
@pytest.mark.parametrize("fault, need",
                         [("cleanup", "cleanup"), ("shutdown", "[fault.shutdown]"), ("restart", "[fault.restart]")])
def test_a_fault_of_the_target_file_is_blamed_whatever_its_name(store, fault, need):
    store(more=f'[fault.{fault}]\nbegin = ["truncate", "-s", "0", "{{data}}/log"]')
    store.replay(f"{ADD}; @0.5s begin {fault} n1; @0.6s end {fault} n1; {KILL}", INVALID)
    assert store.recheck("lines.txt", INVALID)["detail"] == f"data is lost (needs {need} and restart)"


def test_a_known_file_does_not_cover_a_bug_that_needs_a_further_fault(store, folder):
    store("never-syncs", more='[fault.arm]\nbegin = ["sh", "-c", "touch {data}/armed; sync {data}"]',
          script='[ -e $3/armed ] && exec ./server "$@"; exec ./server $1 $2 $3')
    store.replay(f"@0s begin arm n1; @0.1s end arm n1; @0.3s kill n1; @0.4s restart n1; {additions(1, 0.7)}; {CUT}", INVALID)
    (folder / "known.txt").write_text(BUGS["never-syncs"].name)
    assert store.recheck("lines.txt --known known.txt", INVALID)["detail"] == "data is lost (needs arm and unsynced write to log)"


def test_a_star_in_a_name_is_no_wildcard(store, folder):
    def crash(message, expect):
        store(script=f'if [ -f $3/log ]; then echo "fatal: {message}"; exit 2; fi; exec ./server "$@"')
        store.replay(f"{ADD}; {KILL}", INVALID)
        return store.recheck("lines.txt --known known.txt", expect)["detail"]
    (folder / "known.txt").write_text("")
    (folder / "known.txt").write_text(crash("cannot read *", INVALID))
    crash("cannot read *", VALID)
    crash("cannot read the index", INVALID)


def test_a_search_says_what_its_list_gave_up(store, folder):
    (folder / "known.txt").write_text("data is lost (needs disconnection and restart)\nreplicas differ\n"
                                      f"{BUGS['never-syncs'].name}\na value is wrong (needs no fault)")
    text = store().harness("fuzz --target mystore.toml --runs 2 --known known.txt", expect=ANY_VERDICT).text
    assert re.findall("not tested, because it is known: (.*?)(?= not tested| no | *$)", text) == [
        "loss of data when a node is away and a node restarts", "the agreement of replicas, whatever the faults",
        "loss of data when a power cut undoes the write to log", "wrong values with or without faults"]


def test_a_kill_with_a_restart_at_once_is_told_once(store):
    store(script='rm -f $3/log; exec ./server "$@"').replay(f"{ADD}; @1s kill n1; @1s restart n1", INVALID)
    assert store.harness("story store/latest").stdout.count("⚡ n1 is killed") == 1


def test_a_replay_that_crashes_does_not_show_that_an_effect_is_needed(store):
    """A replay that keeps the creation of the marker, but not its removal, dies before it can show the loss."""
    store("never-syncs dies-of-marker").replay(f"{ADD}; {CUT}", INVALID)
    assert store.recheck("lines.txt", INVALID)["detail"] == BUGS["never-syncs"].name


BANNER = "=== REDIS BUG REPORT START: Cut & paste starting from here ===\n"
JAVA_STACK = "\tat store.Log.open(Log.java:7)\n" + "\tat store.Main.start(Main.java:9)\n" * 20


@pytest.mark.together
@pytest.mark.parametrize("output, signature", [
    ("FATAL: bad checksum\nerror: giving up\nbye", "crash: exit code 2: FATAL: bad checksum"),
    ("cannot read the index\nclosing files", "crash: exit code 2: cannot read the index"),
    (f"java.io.IOException: bad header\n{JAVA_STACK}closing files",
     "crash: exit code 2: java.io.IOException: bad header, in store.Log.open"),
    (f"java.lang.RuntimeException\n{JAVA_STACK}Caused by: java.io.EOFException\n{JAVA_STACK}ERROR Exiting JVM with code 2",
     "crash: exit code 2: Caused by: java.io.EOFException, in store.Log.open"),
    (f"java.net.ConnectException\n{JAVA_STACK}cannot read the index\nERROR Exiting JVM with code 2",
     "crash: exit code 2: cannot read the index"),
    (BANNER + "7:M 10:11:12.5 # === ASSERTION FAILED ===\n7:M 10:11:12.5 # ==> db.c:7 'size' is not true",
     "error in a node: exit code 2: # ==> db.c: 'size' is not true"),
    (BANNER + "EIP:\nredis-server *:7000(expireIfNeeded+0x1a)[0x55]", "error in a node: exit code 2: a fault in expireIfNeeded"),
    (BANNER.replace("REDIS", "VALKEY") + "Guru Meditation: bad file\nEIP:\nvalkey-server(printReport+0x1a)[0x55]\nbye",
     "crash: exit code 2: Guru Meditation: bad file"),
], ids=["fatal", "error", "long-stack", "cause", "earlier-stack", "assertion", "fault", "fault-in-the-report"])
def test_a_crash_is_named_by_its_error_whatever_follows(store, folder, output, signature):
    (folder / "output").write_text(output + "\n")
    store(script='if [ -f $3/log ]; then cat output; exit 2; fi; exec ./server "$@"')
    assert len(signatures(store.replay(f"{ADD}; {KILL}", INVALID))) == 1
    (folder / "known.txt").write_text(f"crashes: {signature}")
    assert store.recheck("lines.txt --known known.txt", VALID)["detail"] == f"crashes: {signature}"


@pytest.mark.together
@pytest.mark.parametrize("before, under, signature, on_a_full_disk", [
    ("cannot flush the log\n\n", "EIP:\nlibc.so.6(+0x8a)[0x7f]", "cannot flush the log", VALID),
    ("a: a.c:7: f: Assertion `size' failed.\n", "EIP:\nlibc.so.6(+0x8a)[0x7f]", "a: a.c:: f: Assertion `size' failed.", INVALID),
    ("cannot flush\n", "7:M 10:11:12.5 # ==> db.c:7 'size' is not true", "# ==> db.c: 'size' is not true", INVALID),
], ids=["abort", "assertion-of-a-module", "assertion-of-redis"])
def test_the_banner_of_redis_does_not_make_an_abort_a_bug(store, folder, before, under, signature, on_a_full_disk):
    (folder / "output").write_text(f"{before}{BANNER}{under}\nbye\n")
    store(script='if [ -f $3/log ] && rmdir $3/once 2>&-; then cat output; kill -ABRT $$; fi\n'
                 '[ -f $3/log ] || mkdir $3/once; exec ./server "$@"')
    restart = f"{ADD}; @0.3s kill n1; @0.4s restart n1"
    assert signatures(store.replay(restart, INVALID)) == {f"signal 6: {signature}"}
    store.replay(f"{restart}; @0.2s fill-disk n1", on_a_full_disk)


@pytest.mark.parametrize("end", ["exit 2", "kill -ABRT $$"])
def test_a_node_that_gives_up_on_a_full_disk_is_not_taken_to_lack_a_file(store, end):
    store(script=f'if [ -f $3/log ] && rmdir $3/once 2>&-; then cat /proc/self/smaps; {end}; fi\n'
                 '[ -f $3/log ] || mkdir $3/once; exec ./server "$@"')
    store.replay(f"{ADD}; @0.2s fill-disk n1; @0.3s kill n1; @0.4s restart n1", VALID)


def test_a_fault_is_named_by_its_function_if_a_handler_raises_it_again(store):
    run = store("null-at-full-disk reports-faults").replay(f"@0s fill-disk n1; {ADD}; {additions(1, 0.2)}", INVALID)
    assert signatures(run) == {"signal 11: a fault in add"}


def has_its_files(finding):
    return all((finding / name).exists() for name in ("story.txt", "stack.txt", "nodes/files/n1", "schedule.txt"))


def test_a_finding_that_is_not_shrunk_has_its_files(store):
    [found] = store("dies-of-marker").search("--first-only --runs 150 --nemesis kill", INVALID)["found"]
    assert has_its_files(store.folder / found["folder"])


@pytest.mark.parametrize("flags, sign", [("", "fuzz/*/search.json"), ("--first-only", "fuzz/*/*/original.txt")],
                         ids=["searching", "shrinking"])
def test_a_finding_has_its_files_after_ctrl_c(store, flags, sign):
    store("dies-of-marker")
    command = f"{HARNESS} fuzz --target mystore.toml --jobs 1 --nemesis kill --time 10m {flags}"
    with subprocess.Popen(command.split(), cwd=store.folder, stdout=subprocess.PIPE, text=True) as search:
        await_value(lambda: any(flags or json.loads(each.read_text())["found"] for each in (store.folder / "store").glob(sign)))
        search.send_signal(signal.SIGINT)
        search.communicate()
    assert search.returncode == INVALID
    store.harness("run --sim --target mystore.toml --schedule store/latest-fuzz/crashes-crash", expect=INVALID)


def test_a_finding_keeps_its_schedule_if_no_run_can_end_after_ctrl_c(store):
    # While the file `stuck` exists, a node computes without end.
    store("never-syncs", script='[ -e stuck ] && while :; do :; done; exec ./server "$@"')
    command = f"{HARNESS} fuzz --target mystore.toml --jobs 1 --nemesis power-loss --time 10m"
    with subprocess.Popen(command.split(), cwd=store.folder, stdout=subprocess.PIPE, text=True) as search:
        await_value(lambda: any(json.loads(each.read_text())["found"] for each in store.folder.glob("store/fuzz/*/search.json")))
        (store.folder / "stuck").touch()
        search.send_signal(signal.SIGINT)
        text = search.communicate()[0]
    assert search.returncode == INVALID
    (store.folder / "stuck").unlink()
    [schedule, *_] = re.findall(r"again +\S+ run --sim --schedule (\S+)", text)
    assert not (store.folder / schedule).with_name("report.html").exists()
    store.harness("run --sim --target mystore.toml --schedule", schedule, expect=INVALID)

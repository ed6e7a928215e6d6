"""What a search of a database finds, how it tells findings apart, and the job of docs/guides/nightly.md."""

import json
import re
import shutil
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import pytest

from support.programs import BAD_INPUT, INVALID, TREE, UNKNOWN, VALID, needs_simulated_targets

pytestmark = pytest.mark.slow

ADD = "@0.1s p0 set.add set:1 a via n1"
IN_RECOVERY = f"{ADD}; @0.5s kill n1; @0.6s kill n1 before write log; @0.7s restart n1; @0.9s restart n1"
TORN = "crashes: crash: signal 6: fatal: half a record in the log"
MARKER = "crashes: crash: exit code 3: fatal: a marker was left behind"
WORLDS = pytest.mark.parametrize("world", ["--sim", ""], ids=["simulated", "real"])


class Store:
    """flawed_store.c behind mystore.toml."""

    def __init__(self, harness):
        self.harness, self.folder = harness, harness.folder
        subprocess.run(["cc", "-o", self.folder / "server", Path(__file__).with_name("flawed_store.c")], check=True)

    def __call__(self, flaws="", top="", more="", script='exec ./server "$@"'):
        (self.folder / "node.sh").write_text(script)
        (self.folder / "mystore.toml").write_text(f"""
            workloads = ["g-set"]
            nodes = 1
            promises = "linearizable"
            settle_seconds = 0
            start_seconds = 4
            {top}
            [node]
            command = {json.dumps(["sh", "node.sh", "{ip}", "{port}", "{data}", *flaws.split()])}
            [client]
            protocol = "redis"
            {more}""")
        return self

    def replay(self, lines, expect, world="--sim"):
        header = "# target=mystore.toml seed=1 time-limit=2s concurrency=1\n"
        (self.folder / "lines.txt").write_text(header + lines.replace("; ", "\n"))
        return self.harness(f"run {world} --target mystore.toml --schedule lines.txt --json", expect=expect)

    def search(self, flags, expect):
        return self.harness(f"fuzz --target mystore.toml --jobs 1 --shrink-time 0s --json {flags}", expect=expect).json

    def recheck(self, path, expect):
        return self.harness(f"fuzz recheck {path} --target mystore.toml --tries 8 --json", expect=expect).json["findings"][0]


@pytest.fixture
def store(harness):
    needs_simulated_targets()
    return Store(harness)


def signatures(run, checker="crashes"):
    return {witness.get("signature") for witness in run.results[checker]["witnesses"]}


def names(findings):
    return {each["name"] for each in findings}


@pytest.mark.parametrize("flaw", ["ignores-short-writes", "ignores-full-disk", "ignores-failed-sync", "unlinks-at-start",
                                  "loses-at-sigterm", "drops-after-500", "needs-version", "cuts-values"])
def test_the_default_search_finds(store, flaw):
    assert store(flaw, "max_value_bytes = 200").search("--first-only --runs 150", INVALID)["found"]


def test_a_correct_store_passes_and_its_coverage_begins_with_what_was_missed(store):
    search = store("", "max_value_bytes = 200", '[log]\nsometimes = ["snapshot"]').search("--runs 40", VALID)
    seeds = {each["name"]: each["seeds"] for each in search["coverage"]}
    assert search["coverage"][0] == {"name": "assertion: a log line matches snapshot", "seeds": 0}
    assert seeds["fault: terminate"] and seeds["fault: fill-disk"] and seeds["crash point: before sync log during recovery"]
    assert store.harness("fuzz merge store --json").json["coverage"] == search["coverage"]


def test_two_crashes_are_two_findings_and_shrinking_keeps_each(store):
    store("dies-of-torn-log dies-of-marker")
    found = store.harness("fuzz --target mystore.toml --runs 30 --shrink-time 10m --json", expect=INVALID).json["found"]
    assert names(found) == {TORN, MARKER}
    for each in found:
        assert each["smallest"]["lines_after"] < each["smallest"]["lines_before"]
        assert each["signature"] in signatures(store.harness("run --sim --json --schedule", each["folder"], expect=INVALID))


def test_a_known_crash_is_counted_and_hides_no_other(store, folder):
    store("dies-of-torn-log dies-of-marker")
    (folder / "known.txt").write_text("# a comment\r\n\r\n crashes: * a marker * \r\n", encoding="utf-16")
    search = store.search("--runs 30 --known known.txt --junit out.xml", INVALID)
    assert (names(search["found"]), names(search["known"])) == ({TORN}, {MARKER})
    cases = {case.get("name"): case[0].tag for case in ElementTree.parse(folder / "out.xml").iter("testcase")}
    assert cases == {"search": "system-out", TORN: "failure", MARKER: "skipped"}
    (folder / "known.txt").write_text(f"{TORN}\nhalf a record")
    assert "line 2" in store.harness("fuzz --known known.txt", expect=BAD_INPUT).text


@pytest.mark.together
@pytest.mark.parametrize("output, signature, is_bug_on_a_full_disk", [
    ("panic: runtime error: nil pointer\n[signal SIGSEGV pc=0x4a]\n\ngoroutine 7 [running]:\npanic({0x1})\n\t/go/panic.go:8\n"
     "a.io/x/db.(*Tx).Put(0x0)\n\t/src/tx.go:12 +0x1\nmain.main()\n\t/src/main.go:3",
     "panic: runtime error: nil pointer, in db.(*Tx).Put", True),
    ('Exception in thread "main" java.lang.NullPointerException\n\tat a.Log.roll(Log.java:7)',
     'Exception in thread "main" java.lang.NullPointerException, in a.Log.roll', True),
    ('Traceback:\n  File "a.py", line 3, in save\n    f.write(x)\nOSError: [Errno 28] full',
     "OSError: [Errno full, in save", False),
    ("Error: full\n    at save (/a/b.js:1:2) {\n  code: 1\n}\n\nNode.js v20.1.0", "Error: full, in save", False),
    ("thread 'main' panicked at src/a.rs:2:5:\nno room\nnote: run with", "thread 'main' panicked at a.rs::: no room", False),
    ('starting\n{"level":"fatal","ts":17.5,"msg":"cannot save"}', "cannot save", False),
    ("7:M 2 Jan 2026 10:11:12.5 [77] cannot write /tmp/xyz/wal at 0x7f", "cannot write wal at", False),
], ids=["go", "java", "python", "node", "rust", "json", "plain"])
def test_a_crash_is_named_by_its_last_words(store, folder, output, signature, is_bug_on_a_full_disk):
    (folder / "output").write_text(output + "\n")
    store(script='if [ -f $3/log ] && rmdir $3/once 2>&-; then cat output; exit 2; fi\n'
                 '[ -f $3/log ] || mkdir $3/once; exec ./server "$@"')
    restart = f"{ADD}; @0.3s kill n1; @0.4s restart n1"
    assert signatures(store.replay(restart, INVALID)) == {f"exit code 2: {signature}"}
    store.replay(f"{restart}; @0.2s fill-disk n1", INVALID if is_bug_on_a_full_disk else VALID)


def test_a_segmentation_fault_on_a_full_disk_is_a_crash(store):
    lines = f"{ADD}; @0.5s fill-disk n1; @0.6s p0 set.add set:1 b via n1"
    assert signatures(store("null-at-full-disk").replay(lines, INVALID)) == {"signal 11: a fault in add"}
    store().replay(lines, VALID)


def test_an_endless_loop_in_recovery_is_a_finding(store):
    store(script='[ ! -f $3/log ] || printf torn >>$3/log; exec ./server "$@" loops-at-torn-log')
    run = store.replay(f"{ADD}; @1s kill n1", INVALID)
    assert [each["anomaly"] for each in run.results["crashes"]["witnesses"]] == ["endless loop"]


def test_a_node_must_survive_a_kill_during_its_first_start(store):
    lines = f"@0s kill-at-start n1 before write version; {ADD}"
    assert signatures(store("needs-version").replay(lines, INVALID)) == {"exit code 4: fatal: the version file is empty"}
    store.harness("run --sim --schedule store/latest", expect=INVALID)
    store.replay(lines.replace("before", "after"), VALID)
    store().replay(lines, UNKNOWN)
    store.replay("@1s kill-at-start n1 before write", BAD_INPUT)


def test_a_seed_with_an_error_does_not_end_the_search(store):
    search = store(script='[ $(($$ % 3)) != 0 ] && exec ./server "$@"').search("--runs 12 --nemesis pause", UNKNOWN)
    assert 0 < search["aborted_seeds"] < search["seeds"] == 12


@WORLDS
@pytest.mark.parametrize("flaw, code, signal", [("", VALID, 15), ("ignores-sigterm", VALID, 9), ("loses-at-sigterm", INVALID, 0)])
def test_terminate_sends_sigterm_and_then_kills(store, world, flaw, code, signal):
    run = store(flaw).replay(f"{ADD}; @1.5s terminate n1; @1.5s restart n1", code, world)
    assert [each["signal"] for each in store.harness.history() if each["type"] == "node-exit"] == [signal]
    assert "crashes" not in run.violated


@WORLDS
def test_an_upgrade_must_read_the_old_files(store, world):
    old = '[upgrade]\nfrom = ["./server", "{ip}", "{port}", "{data}"]'
    for flaw, code in ("", VALID), ("other-name", INVALID):
        store(flaw, more=old).replay(f"{ADD}; @1.5s upgrade n1; @1.5s kill n1", code, world)
    if world:
        store.search("--first-only --runs 30", INVALID)


def test_maintenance_goes_on_after_a_power_cut(store, folder):
    (folder / "compact.sh").write_text("exec 3<>/dev/tcp/$1/$2 && echo '*1 $7 COMPACT' >&3 && read -r <&3")
    store(more='[fault.compact]\nbegin = ["bash", "compact.sh", "{ip}", "{port}"]\nroutine = true')
    twice = [f"@{at}s cut-power n1 before rename new; @{at}s begin compact n1; @{at}s end compact n1; @{at}9s restart n1"
             for at in (.2, 1.8)]
    assert store.replay("; ".join([ADD, *twice]), VALID).results["faults"]["details"]["killed_processes"] == 2


def test_a_recheck_tells_a_fixed_bug_from_one_that_has_moved(store, folder):
    store("rewrites-at-start").replay(IN_RECOVERY, INVALID)
    shutil.copytree(store.harness.latest, folder / "findings/old")
    assert store.recheck("findings", INVALID)["tries"] == 1
    store("rewrites-at-start other-name").replay(IN_RECOVERY, UNKNOWN)
    moved = store.recheck("findings", INVALID)
    assert moved["outcome"] == "still-fails" and moved["tries"] > 1
    store.harness("run --sim --schedule", moved["folder"], expect=INVALID)
    assert store().recheck("findings", UNKNOWN)["outcome"] == "not-reached"
    assert store(script='[ ! -f $3/log ] && exec ./server "$@"').recheck("findings", INVALID)["outcome"] == "fails-otherwise"
    store("loses-at-sigterm").replay(f"{ADD}; @1s terminate n1", INVALID)
    assert store().recheck("lines.txt", VALID)["tries"] == 8
    store.harness("fuzz recheck nowhere", expect=BAD_INPUT)


def test_the_job_of_the_manual_follows_a_bug_through_its_life(store, folder):
    job = re.search(r"```bash\n(.*?)```", (TREE / "docs/guides/nightly.md").read_text(), re.S)[1]
    job = job.replace("--time", "--runs 4 --shrink-time 2s --time")

    def night(flaws, known, date=0):  # with a real date, the search also ages the store
        store(flaws)
        (folder / "known.txt").write_text(known)
        return subprocess.run(["bash", "-ec", f"date() {{ echo {date}; }}\n{job}"], cwd=folder).returncode

    assert night("dies-of-marker", "", 20260101) == INVALID
    shutil.copytree(folder / "store/latest-fuzz/crashes-crash", folder / "findings/marker")
    assert night("dies-of-marker", MARKER) == VALID
    assert night("dies-of-marker", "") == INVALID
    assert ElementTree.parse(folder / "recheck.xml").find(".//failure") is not None


def test_a_search_takes_a_list_of_workloads(harness, folder):
    harness("fuzz --workload cart,counter --runs 12")
    search = json.loads((folder / "store/latest-fuzz/search.json").read_text())
    assert {each["workload"] for each in search["guarantees"]} == {"cart", "counter"}
    harness("fuzz --workload cart,nothing", expect=BAD_INPUT)


def sdk_line(message, kind, hit=True, condition=False, must_hit=True):
    fields = dict(message=message, assert_type=kind, hit=hit, condition=condition, must_hit=must_hit)
    return json.dumps({"antithesis_assert": fields}) + "\n"


@WORLDS
def test_the_assertions_of_each_start_count(store, folder, world):
    (folder / "first").write_text(sdk_line("declared", "always", hit=False) + sdk_line("not yet", "sometimes")
                                  + sdk_line("holds", "always", condition=True) + sdk_line("visited", "reachability")
                                  + sdk_line("dead code", "reachability", hit=False, must_hit=False))
    (folder / "second").write_text(sdk_line("holds", "always") + sdk_line("dead code", "reachability", must_hit=False))
    store(script='if [ -f $3/log ]; then cat second; else cat first; fi >"$ANTITHESIS_SDK_LOCAL_OUTPUT"; exec ./server "$@"')
    reached = store.replay(ADD, VALID, world).results["assertions"]["details"]["reached"]
    assert reached == {"declared": False, "not yet": False, "holds": True, "visited": True}
    assert signatures(store.replay(f"{ADD}; @1s kill n1; @1s restart n1", INVALID, world), "assertions") == {"holds", "dead code"}
    times = [each["time"] for each in store.harness.history()
             if each.get("f") == "assertion" and each["value"]["state"] == "failed"]
    assert min(times) >= 1e9 and (not world or max(times) < 1.1e9)
    assert store.harness("check store/latest --json", expect=INVALID).violated == {"assertions"}


def with_sdk_output(store, output, expect):
    (store.folder / "output").write_bytes(output.encode("latin-1"))
    return store(script='cat output >"$ANTITHESIS_SDK_LOCAL_OUTPUT"; exec ./server "$@"').replay(ADD, expect)


def notes_on_assertions(run):
    return [each for each in run.json["not_tested"] if each.startswith("assertions")]


def test_assertions_are_read_in_the_dialects_of_the_sdks(store):
    def with_details(name, details):
        return sdk_line(name, "always").replace('"hit"', f'"details": {details}, "hit"')

    odd = {"infinity": '{"a": -Infinity, "b": NaN}', "nan": '{"a":-nan,"b":inf}', "bytes": '{"key":"\xfe\x90\x7f"}',
           "repeated": '{"1": 2, "1": 3}', "surrogate": r'"\udc80"', "huge": "1e999", "deep": "[" * 2000 + "]" * 2000,
           "brackets": r'{"a": "}}\"{\\", "condition": true}'}
    false = {f"false {each!r}": each for each in (0, 0.0, None, "", [], {})}
    true = {f"true {each!r}": each for each in (3, -0.5, float("nan"), "no", [0], {"a": 0})}
    indented = json.dumps(json.loads(sdk_line("indented", "always")), indent=2)
    output = "".join([
        '{"antithesis_sdk": {"language": {}}}\n{"an event": NaN}\n',
        *(with_details(*each) for each in odd.items()),
        *(sdk_line(name, "always", condition=each) for name, each in (false | true).items()),
        sdk_line("one thread", "always").strip(), sdk_line("another", "always"), "\n",
        indented, indented.replace("indented", "indented too"), "\r\n",
        sdk_line("key", "always").replace("key", "key \xfe"), sdk_line("no line end", "always").strip()])
    run = with_sdk_output(store, output, INVALID)
    states = {each["value"]["name"]: each["value"]["state"] for each in store.harness.history() if each.get("f") == "assertion"}
    failed = [*odd, *false, "one thread", "another", "indented", "indented too", r"key \xfe", "no line end"]
    assert states == dict.fromkeys(failed, "failed") | dict.fromkeys(true, "reached")
    assert not notes_on_assertions(run)


def test_assertions_that_may_be_lost_make_the_run_unknown(store):
    holds, fails = sdk_line("holds", "always", condition=True), sdk_line("fails", "always")
    assert not notes_on_assertions(with_sdk_output(store, holds, VALID))
    [note] = notes_on_assertions(with_sdk_output(store, "", UNKNOWN))
    assert "left empty" in note and "flush" in note and "n1" in note
    assert notes_on_assertions(store.harness("check store/latest --json", expect=UNKNOWN)) == [note]
    for lost in fails[:-9], fails.replace('"condition"', '"other"'), fails.replace("false", "maybe"):
        [note] = notes_on_assertions(with_sdk_output(store, holds + lost, UNKNOWN))
        assert "cannot be read" in note and lost[:40] in note
    assert notes_on_assertions(with_sdk_output(store, holds[:50] + fails, INVALID))


@WORLDS
def test_a_client_program_has_assertions_too(store, folder, world):
    (folder / "line").write_text(sdk_line("sorted", "always"))
    (folder / "client.sh").write_text("""cat line >"$ANTITHESIS_SDK_LOCAL_OUTPUT"
        while read -r _; do echo '{"type":"ok"}'; done""")
    target = store().folder / "mystore.toml"
    target.write_text(target.read_text().replace('protocol = "redis"', 'command = ["sh", "client.sh"]'))
    assert signatures(store.replay(ADD, INVALID, world), "assertions") == {"sorted"}


def test_a_forbidden_log_line_has_its_row_in_the_story(store):
    store("loses-at-sigterm", more='[log]\nnever = ["^short by [0-9]+$"]',
          script='[ ! -f $3/log ] || echo short by 4; exec ./server "$@"')
    store.replay(ADD, VALID)
    assert "assertions" in store.replay(f"{ADD}; @1s terminate n1; @1.2s restart n1", INVALID).violated
    assert re.search(r"1\.2\d\d.*n1 fails the assertion", store.harness("story").stdout)
    store(more='[log]\nnever = ["("]').replay(ADD, BAD_INPUT)


@WORLDS
@pytest.mark.parametrize("flaw, program, code",
                         [("", "grep", VALID), ("loses-at-sigterm", "grep", INVALID), ("", "missing", UNKNOWN)])
def test_the_integrity_check_sees_the_data_of_a_stopped_node(store, world, flaw, program, code):
    whole_lines = "[ $(grep -c . {data}/log) = $(wc -l <{data}/log) ]"
    store(flaw, more=f'[integrity]\ncommand = ["sh", "-c", "{whole_lines} && {program} a {{data}}/log"]')
    assert store.replay(ADD, code, world).violated <= {"assertions"}


def test_an_http_service_gets_its_headers_and_may_answer_in_chunks(harness, folder):
    needs_simulated_targets()
    (folder / "service.js").write_text("""
        const values = {};
        require("http").createServer((request, answer) => {
          const [, key, value] = request.url.split("/");
          if (request.httpVersion !== "1.1" || request.headers.authorization !== "secret") return answer.writeHead(401).end();
          if (value) values[key] = value;
          for (const letter of JSON.stringify(values[key] ?? null)) answer.write(letter);
          answer.end();
        }).listen(process.argv[2]);""")
    for header, code in ('Authorization = "secret"', VALID), ('Accept = "*/*"', UNKNOWN), ('content-length = "1"', BAD_INPUT):
        (folder / "service.toml").write_text("""
            workloads = ["register"]
            nodes = 1
            promises = "linearizable"
            node.command = ["node", "service.js", "{port}"]
            client.protocol = "http"
            client.register = { read = "GET /{key}", write = "PUT /{key}/{value}" }
            client.headers.""" + header)
        harness("run --sim --seed 1 --target service.toml --time-limit 1s --rate 50", expect=code)


def test_an_exit_on_a_failing_disk_is_not_blamed_on_the_simulator(store):
    store(script='[ ! -f $3/log ] || cat /proc/vmstat; exec ./server "$@"')
    store.replay(f"{ADD}; @0.2s kill n1; @0.3s fail-disk n1; @0.3s restart n1", VALID)

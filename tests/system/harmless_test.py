"""With its defaults the harness harms nothing. Every program here aims only at the folder that its test has made."""

import json
import os
import shutil
import signal
import subprocess
import sys
import time

import pytest

from support.programs import BAD_INPUT, EXAMPLES, INVALID, PROGRAMS, TREE, VALID, expect_exit, needs_simulated_targets

pytestmark = pytest.mark.slow
NOBODY = 65534
# It says on standard error that it has tried, because a program that never ran would also leave the files alone.
DESTROY = """#!/bin/sh
cd %s || exit 99
rm -rf precious/folder; echo other >precious/file; mv precious/moved precious/elsewhere; touch precious/new
touch signs/tried
exec "$@"
"""
TARGET = """workloads = ["register"]
nodes = 1
settle_seconds = 0
stop_seconds = 0
[node]
command = [%s"python3", "{folder}/store.py", "{ip}:{port}", ""]
[client]
protocol = "http"
[client.register]
read = "GET /{key}"
write = "PUT /{key} {value}"
"""
BRIEFLY = "--time-limit 0.3s --rate 30 --seed 1"
NODE = "--bin './destroy python3 unique_ids.py'"
COMMANDS = {
    "test": f"test -w unique-ids {NODE} --node-count 1 --time-limit 1",
    "run --bin": f"run -w unique-ids {NODE} --nodes 1 {BRIEFLY}",
    "run --bin --sim": f"run --sim -w unique-ids {NODE} --nodes 1 {BRIEFLY}",
    "fuzz --bin": f"fuzz -w unique-ids {NODE} --nodes 1 --runs 1 --time-limit 1s",
    "shrink --bin": f"shrink ids.txt {NODE}",
    "recheck --bin": f"fuzz recheck ids.txt {NODE} --runs 1",
    "invariants": f"run --sim -w unique-ids --bin ./unique_ids.py --nodes 1 {BRIEFLY} --invariants './destroy true'",
    "scenario": "run --sim -w unique-ids --bin ./unique_ids.py --nodes 1 --scenario './destroy true'",
    "run --target": f"run --target node.toml --nemesis none {BRIEFLY}",
    "run --target --sim": f"run --target node.toml --nemesis none {BRIEFLY} --sim",
    "fuzz --target": "fuzz --target node.toml --runs 1 --time-limit 1s --nemesis pause",
    "target check": "target check node.toml",
    "sidecar": f"run --target sidecar.toml --nemesis none {BRIEFLY}",
    "command": f"run --target ready.toml --nemesis none {BRIEFLY}",
    "upgrade": f"run --upgrade-from ./old-node --nemesis none --nodes 3 {BRIEFLY}",
    "model": "check history.jsonl --model ./model",
    "reconcile": "fuzz reconcile --reconciler './destroy python3 counter.py' --runs 5",
    "placement": "fuzz placement --program './destroy true'",
}
NEEDS_NAMESPACES = ("run --target --sim", "fuzz --target")


def contents(folder):
    return {str(path.relative_to(folder)): path.is_file() and path.read_bytes() for path in folder.rglob("*")}


@pytest.fixture
def programs(folder):
    """Puts copies of all programs into the folder, where any user can reach them."""
    for name in ("precious/folder/file", "precious/file", "precious/moved", "signs/file", "tmp/file"):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text("precious\n")
    for name in ("maelstrom/unique_ids.py", "first-store/store.py", "reconcile/counter.py"):
        shutil.copy(EXAMPLES / name, folder)
    for name in ("harness", "harness-reconcile", "harness-faults", "dynamo-node"):
        shutil.copy(PROGRAMS / name, folder)
    shutil.copy(TREE / "tests/lab/restricted.py", folder)
    for name, text in {"destroy": DESTROY % folder, "model": "#!/bin/sh\nexec ./destroy true\n",
                       "old-node": '#!/bin/sh\nexec ./destroy ./dynamo-node "$@"\n'}.items():
        (folder / name).write_text(text)
        (folder / name).chmod(0o755)
    (folder / "node.toml").write_text(TARGET % '"./destroy", ')
    (folder / "sidecar.toml").write_text(TARGET % "" + '[sidecar]\ncommand = ["./destroy", "sleep", "600"]\n')
    (folder / "ready.toml").write_text(TARGET % "" + '[ready]\ncommand = ["./destroy", "true"]\n')
    (folder / "ids.txt").write_text("# sim nodes=1 time-limit=1s target=maelstrom workload=unique-ids\n")
    (folder / "history.jsonl").write_text("".join(
        json.dumps({"type": kind, "process": 0, "f": "push", "value": 1}) + "\n" for kind in ("invoke", "ok")))


def start(folder, command, lacking="", user=None, may_change="signs"):
    if user is not None:
        subprocess.run(["chown", "-R", f"{user}:{user}", folder], check=True)
    before = f"./restricted.py {lacking} " if lacking else ""
    environment = os.environ | {"TMPDIR": str(folder / "tmp"), "DYNAMOCS_MAY_CHANGE": may_change,
                                "PATH": "/usr/bin:/bin:/usr/sbin"}
    return subprocess.Popen(f"exec {before}./harness {command}", shell=True, cwd=folder, env=environment, user=user, group=user,
                            text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def finish(process):
    output = " ".join(process.communicate()[0].split())
    print(output)
    return process.returncode, output


@pytest.mark.parametrize("user", [None, NOBODY], ids=["as-we-are", "as-a-user"])
@pytest.mark.parametrize("lacking", ["", "namespaces"], ids=["overlays", "landlock"])
def test_no_command_lets_a_program_change_a_file(folder, programs, lacking, user):
    if user is not None and os.geteuid() != 0:
        pytest.skip("the other cases already run as an ordinary user")
    needs_simulated_targets()
    before = contents(folder / "precious")
    for name, command in COMMANDS.items():
        if lacking and name in NEEDS_NAMESPACES:
            continue
        finish(start(folder, command, lacking, user))
        assert contents(folder / "precious") == before, name
        assert (folder / "signs/tried").exists(), name
        (folder / "signs/tried").unlink()
        assert os.listdir(folder / "tmp") == ["file"], name


def test_a_program_that_nothing_can_confine_starts_only_on_request(folder, programs):
    for name, command in COMMANDS.items():
        code, output = finish(start(folder, command, "namespaces,landlock"))
        assert not (folder / "signs/tried").exists(), name
        assert code != VALID and (name in NEEDS_NAMESPACES or "set DYNAMOCS_MAY_CHANGE=/" in output), name
    expect_exit(finish(start(folder, COMMANDS["test"], "namespaces,landlock", may_change="/"))[0], VALID)
    assert (folder / "precious/new").exists()


def test_what_a_node_has_written_is_in_the_folder_of_its_run(folder, programs):
    assert "outside-data" in finish(start(folder, COMMANDS["test"]))[1]
    assert (folder / "store/latest/outside-data" / folder.relative_to("/") / "precious/file").read_text() == "other\n"


@pytest.mark.parametrize("command", ["run --schedule", "shrink", "fuzz recheck", "debug"])
@pytest.mark.parametrize("header, flag", [("target=maelstrom workload=unique-ids bin='./destroy true'", "--bin './destroy true'"),
                                          ("target=./node.toml workload=register", "--target ./node.toml")])
def test_a_received_schedule_starts_only_what_the_command_line_names(folder, programs, command, header, flag):
    (folder / "received.txt").write_text(f"# sim nodes=1 time-limit=1s {header}\n")
    code, output = finish(start(folder, f"{command} received.txt"))
    assert code == BAD_INPUT and f"add: {flag}" in output and not (folder / "signs/tried").exists()
    assert "add:" not in finish(start(folder, f"{command} received.txt {flag}"))[1]


@pytest.mark.parametrize("ending", [signal.SIGINT, signal.SIGKILL])
def test_no_temporary_folder_outlives_a_search_or_the_next_command(folder, programs, ending):
    needs_simulated_targets()
    (folder / "tmp/harness-logs-abcdef").mkdir()  # the user's own, with a name like ours
    own = sorted(os.listdir(folder / "tmp"))
    with start(folder, "fuzz --target node.toml --time 10m --time-limit 10m --jobs 1 --nemesis pause") as search:
        while not (folder / "signs/tried").exists() and search.poll() is None:
            time.sleep(0.02)
        in_use = sorted(os.listdir(folder / "tmp"))
        finish(start(folder, "version"))
        assert own != in_use and own != sorted(os.listdir(folder / "tmp"))
        search.send_signal(ending)
        finish(search)
    if ending == signal.SIGKILL:
        finish(start(folder, "version"))
    assert sorted(os.listdir(folder / "tmp")) == own


def test_shrink_fills_only_a_folder_of_its_own(harness, folder):
    harness("run --sim --workload counter --nemesis pause --bug double-increment --time-limit 10s --seed 1", expect=INVALID)
    for _ in range(2):
        harness("shrink --out small --time 1s", expect=INVALID)
    (folder / "small/schedule.txt").write_text("my own version")
    os.utime(folder / "small/schedule.txt", (time.time() + 1,) * 2)
    (folder / "mine/run").mkdir(parents=True)
    for out in ("small", "mine", "."):
        assert "choose a new or empty folder" in harness(f"shrink --out {out}", expect=BAD_INPUT).text
    assert (folder / "small/schedule.txt").read_text() == "my own version"


def test_no_output_replaces_the_input_or_a_file_of_the_user(harness, folder):
    (folder / "store").mkdir()
    for name in ("store/latest", "pom.xml"):
        (folder / name).write_text("precious")
    run = folder / harness(f"run --sim --nemesis none --json {BRIEFLY}").json["run"]["directory"]
    before = contents(run)
    for command in (f"convert {run}/history.jsonl --to edn --output {run}/./history.jsonl",
                    f"run --sim --schedule {run} --trace {run}/schedule.txt", "run --junit pom.xml --no-such-flag"):
        harness(command, expect=BAD_INPUT)
    assert contents(run) == before
    assert [(folder / name).read_text() for name in ("store/latest", "pom.xml")] == ["precious"] * 2


@pytest.mark.parametrize("workload", ["register", "counter"])
def test_an_http_answer_that_is_cut_off_is_no_violation(harness, folder, workload):
    needs_simulated_targets()
    (folder / "store.py").write_text("""import itertools, sys
from http.server import BaseHTTPRequestHandler, HTTPServer
values, reads = {}, itertools.count()
class Node(BaseHTTPRequestHandler):
    def do_GET(self):
        _, key, *change = self.path.split("/")
        if change:
            values[key] = int(change[1]) + values.get(key, 0) if change[0] == "add" else change[1]
        self.send_response(200 if key in values else 404)
        self.end_headers()
        whole = str(values.get(key, ""))
        self.wfile.write((whole if change or next(reads) % 7 else whole[:-1]).encode())
HTTPServer((sys.argv[1], int(sys.argv[2])), Node).serve_forever()
""")
    write = "add" if workload == "counter" else "write"
    (folder / "store.toml").write_text(f"""workloads = ["{workload}"]\nnodes = 1\npromises = "linearizable"\n[node]
command = ["{sys.executable}", "store.py", "{{ip}}", "{{port}}"]\n[client]\nprotocol = "http"\n[client.{workload}]
read = "GET /{{key}}"\n{write} = "GET /{{key}}/{write}/{{value}}"\n""")
    harness("run --target store.toml --sim --nemesis none --time-limit 5s --rate 50 --seed 1")
    assert any("beginning of a longer value" in event.get("error", "") for event in harness.history())


def test_a_class_is_graded_with_a_private_seed_that_is_kept(harness, folder):
    harness("lab start 1 --student ada --to work --lab", TREE / "lab")

    def seed_in(state):
        said = harness("lab grade 1 --csv --lab", TREE / "lab", *folder.glob("work/*"), XDG_STATE_HOME=str(folder / state))
        file = folder / state / "dynamocs/lab-seed"
        assert file.stat().st_mode & 0o077 == 0 and file.read_text().strip() in said.stdout and "public" not in said.text
        return int(file.read_text())

    assert 1 != seed_in("one") == seed_in("one") != seed_in("other")

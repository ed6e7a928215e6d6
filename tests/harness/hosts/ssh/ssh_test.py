"""Runs the harness on hosts that it reaches by ssh (cluster.py)."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from cluster import NAMESPACES, NEEDED, Cluster, await_true, sh
from support.opaque_store import write_opaque_target
from support.plain_store import HTTP, TARGET, Daemon, store_command
from support.programs import HARNESS, TREE, expect_exit, needs_faults, needs_program

pytestmark = pytest.mark.isolated(*NAMESPACES[1:])

BAD_ARGUMENTS = 254


class Lab(Cluster):
    """A test cluster, and the harness that runs against it. The harness's programs and examples are hidden from the
    hosts, so the harness has to copy them there."""

    def __init__(self, harness: Path, folder: Path, count: int) -> None:
        super().__init__(folder, count, hidden=[harness.parent, TREE / "docs"])
        self.harness = harness
        self.latest = folder / "store/latest"

    def start(self, *words: object) -> subprocess.Popen[str]:
        return subprocess.Popen([str(word) for word in (self.harness, *words)], cwd=self.folder, text=True,
                                process_group=0,  # if it is paused in the group that all tests share, it may get SIGHUP
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env={**os.environ, "COLUMNS": "500"})

    @staticmethod
    def finish(harness: subprocess.Popen[str], code: int | tuple[int, ...]) -> str:
        """Checks the exit code, and returns the output with each run of white space replaced by one space."""
        output = harness.communicate()[0]
        print(output, flush=True)
        expect_exit(harness.returncode, code)
        return " ".join(output.split())

    def call(self, code: int | tuple[int, ...], *words: object) -> str:
        output = self.finish(self.start(*words), code)
        assert not self.leftovers(), self.leftovers()  # the harness exits only after the hosts have cleaned up
        return output

    def run(self, code: int, flags: str) -> str:
        return self.call(code, "run", *self.flags(), *flags.split())

    def results(self) -> Any:
        return json.loads((self.latest / "results.json").read_text())

    def measured(self, name: str) -> int:
        return sum(int(count) for count in re.findall(rf'"{name}":(\d+)', (self.latest / "history.jsonl").read_text()))

    def start_in_fault(self, lines: str, struck: Callable[[], object], *flags: str) -> subprocess.Popen[str]:
        """Starts a run with long-lasting faults, and returns once the faults are in force."""
        (self.folder / "schedule.txt").write_text(f"# workload=cart nodes={len(self.names)} time-limit=600s\n{lines}\n")
        self.latest.unlink(missing_ok=True)
        harness = self.start("run", *self.flags(), "--schedule", "schedule.txt", *flags)
        await_true(lambda: harness.poll() is not None or struck(), "the fault is in force")
        assert harness.poll() is None, harness.communicate()[0]
        return harness

    def is_cut(self) -> bool:
        return self.has_done("start-partition") and any("saddr 10.77.0.2 " in rule for rule in self.rules("db1"))

    def is_paused(self) -> bool:
        return ("dynamo-node", "T") in self.processes("db1").values()

    def has_done(self, action: str) -> bool:
        history = self.latest / "history.jsonl"
        return history.exists() and any(f'"{action}"' in line and '"done":true' in line for line in history.open())


CUT = "@0.1s partition isolate-one n1>n2 n2>n1 n1>n3 n3>n1"


@pytest.fixture
def lab(request, folder) -> Lab:
    for program in NEEDED:
        needs_program(program)
    folder.chmod(0o755)
    return Lab(Path(HARNESS), folder, request.param)


def on_hosts(count: int, tier=pytest.mark.long("hosts")):
    return pytest.mark.parametrize("lab", [pytest.param(count, marks=tier)], indirect=True)


@on_hosts(3, tier=())
def test_a_short_run_is_cut_and_leaves_nothing(lab: Lab) -> None:
    lab.run(0, "--workload cart --nemesis partition --time-limit 2s --nemesis-interval 1s --rate 50 --seed 1")
    assert lab.measured("dropped_packets") > 0
    for name in ("n1.log", "n3.log", "n1.changes"):
        assert (lab.latest / "nodes" / name).stat().st_size > 0, name


@on_hosts(3, tier=pytest.mark.slow)
def test_the_benchmark_times_the_faults(lab: Lab) -> None:
    # The exit code is 1 if the machine is too slow for the goal.
    assert re.search(r"pause\D+[\d.]+ [mu]?s", lab.call((0, 1), "bench", "hosts", "--rounds", 1, *lab.flags()))


@on_hosts(5)
def test_carts_are_valid_under_partitions_kills_and_pauses(lab: Lab) -> None:
    lab.run(0, "--workload cart --nemesis partition,kill,pause --time-limit 12s --rate 100 --seed 1")
    for name in ("dropped_packets", "killed_processes", "stopped_processes"):
        assert lab.measured(name) > 0, name


@on_hosts(5)
def test_disks_replies_storage_servers_and_members_are_struck_too(lab: Lab) -> None:
    lab.run(0, "--nodes 3 --storage redis --nemesis drop-acks,lose-disk,kill-storage,membership --time-limit 12s "
               "--nemesis-interval 3s --rate 100 --seed 1")
    for name in ("lost_replies", "lost_bytes", "changed_members"):
        assert lab.measured(name) > 0, name


@on_hosts(3)
def test_links_get_bad_and_the_power_fails(lab: Lab) -> None:
    lab.run(0, "--nemesis slow-links,bad-network,power-loss --time-limit 10s --nemesis-interval 3s --rate 100 --seed 1")
    for name in ("delayed_messages", "disturbed_messages", "killed_processes"):
        assert lab.measured(name) > 0, name


@on_hosts(1)
@pytest.mark.parametrize("data, log, code", [("/var/tmp", "{data}", 2), ("{data}", "/var/tmp", 0)], ids=["data", "log"])
def test_open_files_outside_the_data_folder_are_named(lab: Lab, monkeypatch, data: str, log: str, code: int) -> None:
    (lab.folder / "target").mkdir()
    write_opaque_target(lab.folder / "target", data, log)
    monkeypatch.setenv("DYNAMOCS_MAY_CHANGE", "/var/tmp")
    (lab.folder / "cut.txt").write_text("# workload=register time-limit=2s\n# version=1\n"
                                        "@0.1s p0 register.write register:1 via n1\n@0.5s cut-power n1\n@0.6s restart n1\n")
    lab.finish(lab.start("run", *lab.flags(), "--target", "target/store.toml", "--schedule", "cut.txt"), code)
    assert any("(/var/tmp/" in gap for gap in lab.results()["not_tested"])


@on_hosts(3)
def test_clocks_are_wrong_and_clients_are_cut_off(lab: Lab) -> None:
    (lab.folder / "schedule.txt").write_text("@0s skew-clock -43200000 n1\n@0s kill n1 n2\n@0s restart n1 n2\n")
    lab.run(2, "--schedule schedule.txt --nodes 3 --time-limit 1s")  # without operations the verdict is unknown
    hours = [{int(hour) for hour in re.findall(r"(\d\d):\d\d:\d\d", (lab.latest / f"nodes/{node}.log").read_text())}
             for node in ("n1", "n2")]
    assert hours[0] - hours[1] and hours[0] - hours[1] <= {(hour + 12) % 24 for hour in hours[1]}, hours
    lab.run(0, "--nemesis clock,strobe-clock,cut-clients --time-limit 6s --nemesis-interval 2s --rate 100 --seed 1")
    for name in ("changed_clocks", "blocked_packets"):
        assert lab.measured(name) > 0, name


@on_hosts(5)
def test_a_planted_bug_is_caught_and_its_story_is_told_by_one_clock(lab: Lab) -> None:
    lab.run(1, "--workload cart --bug misdeliver-hints --replicas 1 --read-quorum 1 --write-quorum 1 --nemesis partition "
               "--partition halves --time-limit 8s --nemesis-interval 2s --convergence-limit 5s --seed 1")
    story = lab.call(0, "story", lab.latest)
    times = [float(time) for time in re.findall(r"(-?[\d.]+) s ● n\d ", story)]
    # The hosts' clocks are at least 1,000 s ahead, so this fails unless the harness corrects their timestamps.
    assert times and all(-60 < time < 600 for time in times), times


@on_hosts(5)
def test_stale_reads_of_etcd_are_caught(lab: Lab) -> None:
    needs_program("etcd")
    shutil.copytree(TREE / "docs/examples/etcd", lab.folder / "etcd")
    target = lab.folder / "etcd/etcd.toml"
    flags = f"--target {target} --nodes 5 --workload register --nemesis partition --time-limit 12s --rate 50 --seed 1"
    lab.run(0, flags)
    target.write_text(target.read_text().replace('"--timeout",', '"--serializable", "--timeout",'))
    lab.run(1, flags)


@on_hosts(3)
def test_the_files_that_a_target_names_are_copied(lab: Lab) -> None:
    target = TREE / "docs/examples/first-store/store.toml"
    output = lab.call(0, "target", "check", target, *lab.flags())
    assert "host db3 (n3): ready" in output and "works" in output
    assert "dynamo works" in lab.call(0, "target", "check", "dynamo", *lab.flags())


@on_hosts(3)
def test_nothing_is_left_after_sigkill_in_the_middle_of_each_fault(lab: Lab) -> None:
    faults: list[tuple[str, Callable[[], object]]] = [
        (CUT, lab.is_cut),
        ("@0.1s pause n1", lab.is_paused),
        ("@0.1s drop-acks n1", lambda: lab.has_done("start-drop-acks")),
        ("@0.1s cut-clients n1", lambda: lab.has_done("cut-clients")),
        ("@0.1s skew-clock 60000 n1", lambda: lab.has_done("skew-clock")),
        ("@0.1s slow-links 100 n2>n1", lambda: lab.has_done("slow-links")),
        ("@0.1s bad-network 10 5", lambda: lab.has_done("bad-network")),
        ("@0.1s hang-disk n1", lambda: lab.has_done("hang-disk")),
        ("@0.1s kill n1", lambda: lab.has_done("kill")),
        ("@0.1s lose-disk n1", lambda: lab.has_done("lose-disk")),
        ("@0.1s copy-disk n1\n@0.2s old-disk n1", lambda: lab.has_done("old-disk")),
        ("@0.1s kill-storage n1", lambda: lab.has_done("kill-storage")),
    ]
    for lines, struck in faults:
        storage = "redis" if "storage" in lines else "lmdb"
        harness = lab.start_in_fault(lines, struck, "--storage", storage, "--ssh-lease", "600s")
        assert lab.leftovers(), "a run shows on its hosts"
        harness.kill()
        harness.wait()
        lab.await_clean()


@on_hosts(3)
def test_ctrl_c_leaves_nothing(lab: Lab) -> None:
    harness = lab.start_in_fault(CUT, lab.is_cut)
    harness.send_signal(signal.SIGINT)
    lab.finish(harness, 2)
    assert not lab.leftovers()


@on_hosts(3)
def test_hosts_clean_up_when_the_harness_vanishes(lab: Lab) -> None:
    harness = lab.start_in_fault(f"{CUT}\n@0.2s pause n1", lab.is_paused, "--ssh-lease", "5s")
    for name in lab.names:
        lab.plug(name, False)
    harness.kill()  # the hosts' network is down, so they do not see the connection close
    harness.wait()
    lab.await_clean()


@on_hosts(3)
def test_a_lost_host_makes_the_run_unknown(lab: Lab) -> None:
    harness = lab.start_in_fault(CUT, lambda: lab.has_done("start-partition"), "--ssh-lease", "5s")
    lab.plug("db2", False)
    assert "the host db2 (n2) was lost" in lab.finish(harness, 2)
    assert "db2" in lab.results()["run"]["lost"][0]
    assert (lab.latest / "nodes/n2.log").stat().st_size > 0
    lab.await_clean()


@on_hosts(3)
def test_the_next_run_removes_what_a_killed_agent_has_left(lab: Lab) -> None:
    harness = lab.start_in_fault(CUT, lab.is_cut)
    processes = lab.processes("db1")
    agents = [pid for pid, (name, _) in processes.items() if name.startswith("dynamocs-agent")]
    os.kill(min(agents), signal.SIGKILL)
    assert "the host db1 (n1) was lost" in lab.finish(harness, 2)
    await_true(lambda: all(name != "dynamo-node" for name, _ in lab.processes("db1").values()), "the node is dead")
    assert lab.is_cut() and lab.files("db1")
    # This run needs no root, but must still undo the faults that the previous run left.
    lab.run(0, "--time-limit 1s --rate 20")


@on_hosts(3)
def test_a_second_run_is_refused_and_disturbs_nothing(lab: Lab) -> None:
    first = lab.start_in_fault(CUT, lab.is_cut)
    second = lab.start("run", *lab.flags(), "--store", "second", "--nemesis", "partition")
    assert "host db1 (n1): the agent did not start: another run is using this host" in lab.finish(second, BAD_ARGUMENTS)
    assert lab.is_cut() and first.poll() is None


@on_hosts(5)
def test_each_obstacle_is_one_sentence_before_the_run(lab: Lab) -> None:
    keys = lab.known_hosts.read_text().splitlines()
    keys[0] = "# db1 is unknown"
    keys[1] = f"{lab.address('db2')} {keys[2].partition(' ')[2]}"
    lab.known_hosts.write_text("\n".join(keys) + "\n")
    (lab.home("root") / ".ssh/authorized_keys").unlink()
    (lab.home("guest") / ".bashrc").write_text('PATH=~:$PATH\n')
    (lab.home("guest") / "uname").write_text('#!/bin/sh\ncase $1 in -s) echo Linux;; *) echo s390x;; esac\n')
    (lab.home("guest") / "uname").chmod(0o755)
    lab.hosts_file.write_text("db1\ndb2\nroot@db3\nguest@db4\ndb5 10.77.0.99\n")
    for command in (["run"], ["target", "check", "dynamo"]):
        output = lab.call(BAD_ARGUMENTS, *command, *lab.flags())
        for sentence in ("db1 (n1): its host key is unknown", "db2 (n2): the host key differs from the one that ssh has stored",
                         "root@db3 (n3): the login was refused", "guest@db4 (n4): the host runs Linux on s390x",
                         "Permission denied (publickey)", "db5 (n5): clients cannot reach 10.77.0.99:7000"):
            assert sentence in output, sentence


@on_hosts(3)
def test_a_talkative_login_and_a_jump_host_are_no_obstacles(lab: Lab) -> None:
    (lab.home("admin") / ".bashrc").write_text("printf 'Welcome!'\n")
    lab.config.write_text("Host db2 db3\n  ProxyJump db1\n" + lab.config.read_text())
    output = lab.call(0, "run", "--nodes", "db1,db2,db3", "--ssh-config", lab.config, "--nemesis", "partition",
                      "--time-limit", "6s", "--nemesis-interval", "2s", "--rate", "50", "--seed", "1")
    assert 'host db2 (n2): the login prints "Welcome!", which is ignored' in output
    assert lab.measured("dropped_packets") > 0 and "--nodes db1,db2,db3" in lab.results()["run"]["command"]


@on_hosts(3)
def test_without_sudo_only_the_firewall_is_missing(lab: Lab) -> None:
    lab.hosts_file.write_text("db1\nguest@db2\nroot@db3\n")
    assert "firewall of guest@db2 (n2): the harness needs root on that host" in lab.run(BAD_ARGUMENTS, "--nemesis partition")
    lab.run(0, "--nemesis kill,pause --time-limit 4s --nemesis-interval 1s --rate 50")


@on_hosts(2)
def test_the_check_names_what_a_host_lacks(lab: Lab) -> None:
    lab.replace("db2", "redis-server")
    lab.hosts_file.write_text("guest@db1\ndb2\n")
    output = lab.call(BAD_ARGUMENTS, "target", "check", "redis", *lab.flags())
    assert "host guest@db1 (n1): ready; network faults are not available, because" in output
    assert "host db2 (n2): it lacks the program redis-server" in output


def give_each_host_another_firewall(lab: Cluster) -> None:
    """db1 has nft and iptables, db2 only nft, db3 and db5 only iptables-nft, db4 only legacy iptables. db5 has no table. The
    others accept established connections first, db1 to db3 by a rule that iptables cannot list."""
    for name in lab.names:
        lab.on(name, "nft", "flush ruleset")
    for name in ("db1", "db2", "db3"):
        for table in ("ip filter", "ip6 filter", "ip mangle"):
            lab.on(name, "nft", f"add table {table}; add chain {table} INPUT {{ type filter hook input priority 0; }};"
                                f"add rule {table} INPUT ct state vmap {{ established : accept }}")
    lab.on("db4", *"iptables-legacy -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT".split())
    lab.replace("db2", "iptables")
    lab.replace("db4", "iptables", by="iptables-legacy")
    for name in ("db3", "db4", "db5"):
        lab.replace(name, "nft")
    lab.remember()


RING = "@0.1s partition ring n1>n2 n2>n3 n3>n4 n4>n5 n5>n1"


@on_hosts(5)
def test_every_firewall_strikes_and_is_left_as_it_was(lab: Lab) -> None:
    give_each_host_another_firewall(lab)
    lab.run(0, "--nemesis partition,drop-acks,cut-clients --time-limit 9s --nemesis-interval 1s --rate 200 --seed 1")
    for name in ("dropped_packets", "lost_replies", "blocked_packets"):
        assert lab.measured(name) > 0, name
    assert "iptables" in lab.run(BAD_ARGUMENTS, "--nemesis slow-links")
    faults = f"{RING}\n@0.1s drop-acks n1 n2 n3 n4 n5\n@0.2s cut-clients n1 n2 n3 n4 n5"
    lab.start_in_fault(faults, lambda: lab.has_done("cut-clients")).kill()
    lab.await_clean()
    lab.hosts_file.write_text("db1\ndb3\ndb4\ndb5\n")
    lab.run(0, "--nemesis slow-links --time-limit 3s --nemesis-interval 1s --rate 50 --seed 1")
    assert lab.measured("delayed_messages") > 0
    lab.start_in_fault("@0.1s bad-network 10 5", lambda: lab.has_done("bad-network"), "--nodes", "4").kill()
    lab.await_clean()


@on_hosts(5)
def test_a_cut_holds_for_all_addresses_of_a_host(lab: Lab) -> None:
    def connects(name: str, source: str, destination: str) -> bool:
        """Nothing listens, so a refusal shows that packets pass."""
        knock = ("import socket, sys\ntry: socket.create_connection((sys.argv[2], 9), 2, (sys.argv[1], 0))\n"
                 "except (ConnectionRefusedError, TimeoutError) as error: print(type(error))")
        return "Refused" in lab.on(name, sys.executable, "-c", knock, source, destination)

    give_each_host_another_firewall(lab)
    for n, name in enumerate(lab.names, 1):
        for address in (f"10.77.0.10{n}/24 dev eth0", f"fd77::{n}/64 dev eth0 nodad", "172.17.0.1/32 dev lo"):
            lab.on(name, "ip", "address", "add", *address.split())
    lab.hosts_file.write_text("".join(f"db{n} 10.77.0.10{n}\n" for n in range(1, 6)))
    lab.start_in_fault("@0.1s partition some n1>n2 n1>n3 n1>n4", lambda: lab.has_done("start-partition"))
    for n in range(2, 6):
        for prefix in ("10.77.0.", "10.77.0.10", "fd77::"):
            assert connects("db1", f"{prefix}1", f"{prefix}{n}") == (n == 5), (prefix, n)
    assert connects("db2", "172.17.0.1", "172.17.0.1"), "an address that all hosts have is not cut"


def run_plain_store(lab: Lab, code: int, target: str, faults: str) -> None:
    (lab.folder / "store").mkdir(exist_ok=True)
    (lab.folder / "store/store.toml").write_text(f"{TARGET}nodes = {len(lab.names)}\n{target}{HTTP}")
    (lab.folder / "schedule.txt").write_text(f"@0s p0 register.write x via n1\n{faults}\n@0.9s p0 register.read x via n1\n")
    flags = "--target store/store.toml --schedule schedule.txt --time-limit 1s --request-timeout 5s"
    lab.finish(lab.start("run", *lab.flags(), *flags.split()), code)


@on_hosts(1, tier=pytest.mark.slow)
@pytest.mark.parametrize("faults", ["", "@0.3s cut-power n1\n@0.4s restart n1"], ids=["plain", "faulty-disk"])
def test_a_node_changes_no_file_of_its_host(lab: Lab, faults: str) -> None:
    if faults:
        needs_faults("disk")
    orders = lab.folder / "db1/tmp/orders"  # the host's /var/tmp/orders
    orders.mkdir()
    orders.chmod(0o777)
    (orders / "all").write_text("precious")
    (orders / "all").chmod(0o666)
    (lab.folder / "target").mkdir()
    write_opaque_target(lab.folder / "target", "{data}", "{data}")
    target = lab.folder / "target/store.toml"
    damage = '"sh", "-c", "echo >/var/tmp/orders/all; rm -r /var/tmp/orders; exec \\"$@\\"", "sh", '
    target.write_text(target.read_text().replace("command = [", "command = [" + damage, 1))
    (lab.folder / "run.txt").write_text(f"# workload=register time-limit=1s\n@0.1s p0 register.write register:1 via n1\n{faults}\n")
    lab.finish(lab.start("run", *lab.flags(), "--target", target, "--schedule", "run.txt"), (0, 2))
    assert "Permission denied" in (lab.latest / "nodes/n1.log").read_text()
    assert (orders / "all").read_text() == "precious"


@on_hosts(1, tier=pytest.mark.slow)
def test_a_failed_assertion_on_a_host_makes_the_run_invalid(lab: Lab) -> None:
    (lab.folder / "target").mkdir()
    write_opaque_target(lab.folder / "target", "{data}", "{data}")
    report = {"message": "the log is sorted", "display_type": "Always", "assert_type": "always", "hit": True, "condition": False}
    (lab.folder / "target/failed.json").write_text(json.dumps({"antithesis_assert": report}) + "\n")
    target = lab.folder / "target/store.toml"
    fail = '"sh", "-c", "cat $0 >$ANTITHESIS_SDK_LOCAL_OUTPUT; exec \\"$@\\"", "{folder}/failed.json", '
    target.write_text(target.read_text().replace("command = [", "command = [" + fail, 1))
    (lab.folder / "run.txt").write_text("# workload=register time-limit=1s\n@0.1s p0 register.write register:1 via n1\n")
    lab.finish(lab.start("run", *lab.flags(), "--target", target, "--schedule", "run.txt"), 1)
    assert "the log is sorted" in (lab.latest / "results.json").read_text()


@on_hosts(3, tier=pytest.mark.slow)
def test_a_built_in_node_accepts_no_debug_command_from_others(lab: Lab) -> None:
    def ask(commands: str) -> str:
        return subprocess.run(["redis-cli", "-h", lab.address("db1"), "-p", "7000"], text=True, capture_output=True,
                              input=commands).stdout

    harness = lab.start("run", *lab.flags(), "--nemesis", "none", "--time-limit", "10m", "--rate", "5")
    try:
        # The agent listens on this port first, to prove that the hosts reach each other.
        await_true(lambda: "PONG" in ask("PING\n"), "the node answers")
        said = ask("DEBUG STATS\nAUTH default guess\nDEBUG DUMP 0\nCONFIG GET debug*\n")
    finally:
        harness.send_signal(signal.SIGINT)
        harness.communicate()
    assert said.count("DEBUG needs AUTH") == 2 and "debug-commands" in said and "debug-password\n(hidden)" in said


@on_hosts(1, tier=pytest.mark.slow)
def test_a_kill_misses_the_server_of_a_daemon_and_a_wrapped_server_has_time_to_stop(lab: Lab, resources) -> None:
    daemon = Daemon(lab.folder / "daemon")
    resources.callback(daemon.close)
    daemon.path.chmod(0o777)
    node = store_command("attach", "{ip}", "{port}", daemon.path)
    wrapped = ["sh", "-c", '"$@"; echo stopped', "sh", *json.loads(store_command("serve", "{ip}", "{port}", "{data}/saved"))]
    run_plain_store(lab, 0, f"stop_seconds = 20\nnode.command = {json.dumps(wrapped)}", "@0.3s terminate n1\n@0.4s restart n1")
    run_plain_store(lab, 2, f"node.command = {node}", "@0.3s kill n1\n@0.4s restart n1")
    assert lab.measured("missed_nodes") > 0


@on_hosts(2, tier=pytest.mark.slow)
def test_a_partition_misses_a_server_to_which_its_host_forwards(lab: Lab) -> None:
    """n2 runs as in a container with a published port. Signals reach it, and its host's firewall does not."""
    sh("ip", "netns", "add", "box")
    lab.on("db2", "sh", "-ec", "ip link add box up type veth peer name eth0 netns box; ip address add 172.30.0.1/24 dev box;"
                               "echo 1 > /proc/sys/net/ipv4/ip_forward")
    lab.on("box", "sh", "-ec", "ip link set eth0 up; ip address add 172.30.0.2/24 dev eth0; ip route add default via 172.30.0.1")
    node = ["sh", "-ec", """PATH=$PATH:/usr/sbin:/sbin
        [ {name} = n2 ] || exec "$@"
        for chain in PREROUTING OUTPUT; do iptables -t nat -A $chain -d {ip} -p tcp --dport {port} -j DNAT --to 172.30.0.2; done
        exec ip netns exec box "$@"
        """, "sh", *json.loads(store_command("serve", "0.0.0.0", "{port}"))]
    faults = "@0.1s pause n2\n@0.2s resume n2\n@0.3s partition one-way %s\n@0.7s heal"
    for cut, missed in ("n2>n1", 0), ("n1>n2", 1):
        lab.on("db2", "iptables", "-t", "nat", "-F")
        # The nodes share no data, so the final reads differ.
        run_plain_store(lab, 2 if missed else 1, f'may_change = ["/"]\nnode.command = {json.dumps(node)}', faults % cut)
        assert (lab.measured("missed_nodes"), lab.measured("dropped_packets")) == (missed, 0)


@on_hosts(5)
def test_a_flushed_rule_makes_the_run_unknown(lab: Lab) -> None:
    def check(lines: str, action: str, flushes: dict[str, str], *flags: str) -> None:
        harness = lab.start_in_fault(lines, lambda: lab.has_done(action), "--ssh-lease", "600s", *flags)
        harness.send_signal(signal.SIGSTOP)  # so that the fault does not end meanwhile
        for name, flush in flushes.items():
            lab.on(name, *flush.split())
        harness.send_signal(signal.SIGCONT)
        said = re.findall(r"unknown, because another program removed .*? on the host (\w+)", lab.finish(harness, 2))
        assert said == list(flushes) and len(lab.results()["run"]["lost"]) == len(flushes), said
        assert "DYNAMOCS" not in str(lab.leftovers())

    give_each_host_another_firewall(lab)
    check(f"{RING}\n@5s heal", "start-partition", {"db1": "nft flush table inet DYNAMOCS", "db2": "nft flush ruleset",
                                                   "db4": "iptables-legacy -F", "db5": "iptables -F INPUT"})
    lab.hosts_file.write_text("db1\ndb3\ndb4\n")
    check(f"{CUT}\n@5s heal", "start-partition", {"db4": "iptables-legacy -I INPUT -p tcp -j ACCEPT"}, "--nodes", "3")
    check("@0.1s bad-network 10 5\n@5s good-network", "bad-network", {"db3": "nft flush ruleset"}, "--nodes", "3")


@on_hosts(3)
def test_closed_ports_and_cuts_that_do_not_cut_are_named(lab: Lab) -> None:
    for rule, sentence in (
            ("INPUT -p tcp --dport 7000 -j REJECT", "10.77.0.1:7000 from this machine (Connection refused): a firewall rejects"),
            ("INPUT -s 10.77.0.3 -p tcp -j REJECT --reject-with tcp-reset", "db3 (n3): it cannot reach db1 (n1)"),
            ("INPUT -s 10.77.0.2 -p tcp --dport 7000 -j DROP", "(Connection timed out): a firewall drops"),
            ("POSTROUTING -t nat -d 10.77.0.3 -j SNAT --to 10.77.9.1", "from db1 (n1) to db3 (n3) had no effect")):
        lab.on("db3", *"ip route replace 10.77.9.1 via 10.77.0.1".split())
        lab.on("db1", "iptables", "-A", *rule.split())
        lab.remember()
        assert sentence in lab.run(BAD_ARGUMENTS, "--nemesis partition"), sentence
        lab.on("db1", "iptables", "-D", *rule.split())


@on_hosts(2)
def test_the_trial_cut_is_no_effect_of_a_fault(lab: Lab) -> None:
    (lab.folder / "schedule.txt").write_text("@0.1s heal\n")
    lab.run(2, "--schedule schedule.txt --nodes 2 --replicas 2 --time-limit 1s")
    assert lab.has_done("stop-partition") and lab.measured("dropped_packets") == 0


@on_hosts(3)
def test_the_reasons_of_sudo_ssh_and_the_host_are_shown(lab: Lab) -> None:
    with (lab.folder / "etc/sudoers").open("a") as sudoers, (lab.folder / "etc/hosts").open("a") as hosts:
        sudoers.write("Defaults requiretty\n")
        hosts.write("127.0.1.1 misnamed\n")
    assert "must have a tty to run sudo; switch off requiretty" in lab.run(BAD_ARGUMENTS, "--nemesis partition")
    lab.mount("db1", "-o", "remount,bind,noexec", "/var/tmp")
    lab.hosts_file.write_text("db1\ndb2 127.0.1.1\nmisnamed\n")
    output = lab.run(BAD_ARGUMENTS, "")
    for sentence in ("/var/tmp is mounted noexec", "db2 (n2): its name resolves to the loopback address",
                     "the name misnamed resolves to the loopback address 127.0.1.1"):
        assert sentence in output, sentence
    (lab.folder / "key").chmod(0o644)
    assert "bad permissions" in lab.run(BAD_ARGUMENTS, "")
    lab.config.write_text("Colour blue\n")
    assert "Bad configuration option: colour" in lab.run(BAD_ARGUMENTS, "")


@on_hosts(5)
def test_the_vagrant_cluster_runs_the_first_command(lab: Lab) -> None:
    """Runs the Vagrantfile's provisioning steps, as root on the control machine and as admin on the nodes."""
    sh("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", lab.folder / "cluster_key")
    public_key = (lab.folder / "cluster_key.pub").read_text().strip()
    for name in lab.names:
        subprocess.run(["ssh", "-F", lab.config, name, f"PUBLIC_KEY='{public_key}' bash"],
                       input=(TREE / "cmake/vagrant_node.sh").read_bytes(), check=True)
    control = {"PRIVATE_KEY": (lab.folder / "cluster_key").read_text(), "NODE_USER": "admin"}
    for _ in range(2):  # `vagrant provision` runs the script a second time
        subprocess.run([TREE / "cmake/vagrant_control.sh", *map(lab.address, lab.names)],
                       env={**os.environ, **control}, check=True)
    command = re.search(r"bin/harness (run .*--hosts) ~/hosts", (TREE / "Vagrantfile").read_text())
    assert command
    lab.call(0, *command[1].split(), lab.home("root") / "hosts")

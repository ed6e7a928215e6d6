"""A fault that does not reach the store makes the run unknown, and a store that it does reach is not suspected."""

import json
import shlex

import pytest

from support.plain_store import HTTP, TARGET, Daemon, store_command
from support.programs import BAD_INPUT, INVALID, UNKNOWN, VALID, needs_faults, needs_simulated_targets

WRITE, READ = "@0s p0 register.write x via n1", "p1 register.read x via n1"
SERVE = store_command("serve", "{ip}", "{port}")
IDLE = '["sleep", "1000"]'


@pytest.fixture
def run(harness, folder):
    def with_schedule(target, lines, expect, flags="", seconds=1):
        (folder / "store.toml").write_text(TARGET + target)
        (folder / "schedule").write_text("\n".join([WRITE, *lines.split("; "), f"@{seconds - 0.1:.1f}s {READ}"]))
        return harness(f"run --target store.toml --schedule schedule --time-limit {seconds}s --request-timeout 5s --seed 1 "
                       f"--json {flags}", expect=expect)
    return with_schedule


@pytest.fixture
def behind_daemon(folder, resources):
    daemon = Daemon(folder / "daemon")
    resources.callback(daemon.close)
    return lambda *more: f"""
        nodes = 1
        stop_seconds = 0
        start_seconds = 3
        may_change = ["/"]
        node.command = {store_command("attach", "{ip}", "{port}", daemon.path, *more)}{HTTP}"""


def measured(harness, name):
    return sum(record["value"].get(name, 0) for record in harness.history() if record.get("done") and record.get("value"))


def left_out(ended):
    return " ".join(map(json.dumps, ended.results["faults"]["left_out"]))


def in_shell(script, node):
    """A wrapper: the script gets the node's command in place of %s."""
    return json.dumps(["sh", "-c", script % shlex.join(json.loads(node))])


@pytest.mark.parametrize("fault, end", [("kill", "restart"), ("terminate", "restart"), ("pause", "resume"),
                                        ("lose-disk", "restart"), ("cut-power", "restart")])
def test_a_fault_misses_a_server_that_a_daemon_has_started(run, harness, behind_daemon, fault, end):
    if fault == "cut-power":
        needs_faults("disk")
    faults = run(behind_daemon(), f"@0.3s {fault} n1; @0.5s {end} n1", UNKNOWN).results["faults"]
    assert [record["f"] for record in harness.history() if "missed_nodes" in json.dumps(record)][0] == fault
    assert faults["verdict"] == "unknown" and faults["details"]["took_effect"] == []
    assert "daemon" in faults["advice"]
    harness("check store/latest", expect=UNKNOWN)


def test_a_store_is_not_blamed_if_the_server_that_was_missed_keeps_its_port(run, harness, behind_daemon):
    ended = run(behind_daemon("exit"), "@0.3s kill n1; @0.5s restart n1", UNKNOWN, seconds=3)
    assert any(record["type"] == "node-exit" and not record["expected"] for record in harness.history())
    assert ended.results["crashes"]["verdict"] == "unknown"


def test_no_violation_is_certain_after_a_miss(run, harness, behind_daemon):
    ended = run(behind_daemon().replace("nodes = 1", "nodes = 2"), "@0.2s p2 register.read x via n2; @0.3s pause n1", UNKNOWN)
    assert ended.results["linearizable"]["witnesses"], "the nodes share no data"


def test_the_same_store_loses_its_data_if_the_kill_reaches_it(run):
    run(f"nodes = 1\nnode.command = {SERVE}{HTTP}", "@0.3s kill n1; @0.5s restart n1", INVALID)


def test_a_server_in_the_background_of_a_wrapper_is_paused(run, harness):
    node = in_shell("(setsid %s &); exec sleep 1000", SERVE)
    run(f"nodes = 1\nnode.command = {node}{HTTP}", "@0.3s pause n1; @0.5s resume n1", VALID)
    assert measured(harness, "stopped_processes") == 2


def test_a_client_program_may_get_its_answers_from_another_node(run, harness):
    target = f"nodes = 2\nnode.command = {SERVE}\nclient.command = {store_command('client', '{peers:IP:PORT}')}"
    run(target, "@0.2s kill n2; @0.5s p2 register.read x via n2; @0.8s restart n2", VALID)
    assert [record["type"] for record in harness.history() if record.get("process") == 2] == ["invoke", "ok"]


def test_a_sidecar_may_serve_the_address_and_is_listed_as_not_tested(run):
    ended = run(f"nodes = 1\nnode.command = {IDLE}\nsidecar.command = {SERVE}{HTTP}",
                "@0.2s pause n1; @0.3s resume n1; @0.4s kill n1; @0.5s restart n1", VALID)
    assert "sidecar" in left_out(ended)


def test_a_sidecar_on_another_port_hides_no_miss(run, behind_daemon):
    sidecar = store_command("serve", "{ip}", 26379)
    run(behind_daemon() + f"sidecar.command = {sidecar}", "@0.3s kill n1; @0.5s restart n1", UNKNOWN)


def test_a_partition_of_nodes_that_do_not_use_their_network_is_no_evidence(run):
    needs_faults("cuts")
    target = f"nodes = 2\nnode.command = {SERVE}\nclient.command = {store_command('client', '{peers:IP:PORT}')}"
    assert "partition" in left_out(run(target, "@0.2s partition halves n1>n2 n2>n1; @0.6s heal", UNKNOWN))


def test_a_power_cut_that_finds_no_file_is_listed_as_not_tested(run):
    needs_simulated_targets()
    node = in_shell("(sleep 0.3; echo x > {data}/file) & exec %s", SERVE)
    target, second_cut = f"nodes = 1\nnode.command = {node}{HTTP}", "@0.7s cut-power n1; @0.8s restart n1"
    assert "power cuts" in left_out(run(target, f"@0.1s cut-power n1; @0.2s restart n1; {second_cut}", INVALID, "--sim"))
    assert "power cuts" not in left_out(run(target, second_cut, INVALID, "--sim"))


def test_the_check_of_a_target_expects_silence(harness, folder, behind_daemon):
    (folder / "store.toml").write_text(TARGET + behind_daemon())
    assert "the pause of n1 missed" in harness("target check store.toml --json", expect=BAD_INPUT).json["problem"]
    (folder / "store.toml").write_text(f"{TARGET}nodes = 1\nnode.command = {SERVE}{HTTP}")
    assert "each silences n1" in harness("target check store.toml").text


@pytest.mark.parametrize("flags, first", [("", ""), ("", "@0s skew-clock 1000 n1; "), ("--sim", "")],
                         ids=["real", "wrong clock", "simulated"])
@pytest.mark.parametrize("stop_seconds, code", [(20, VALID), (0, INVALID)])
def test_a_server_gets_its_time_to_shut_down_when_its_wrapper_dies_first(run, flags, first, stop_seconds, code):
    if flags or first:
        needs_simulated_targets()
    node = in_shell("%s; echo stopped", store_command("serve", "{ip}", "{port}", "{data}/saved"))
    run(f"nodes = 1\nstop_seconds = {stop_seconds}\nnode.command = {node}{HTTP}",
        f"{first}@0.3s terminate n1; @0.4s restart n1", code, flags)


@pytest.mark.parametrize("flags", ["", "--sim"], ids=["real", "simulated"])
def test_a_process_that_outlives_its_wrapper_and_its_time_is_killed(run, harness, flags):
    if flags:
        needs_simulated_targets()
    node = in_shell("(trap '' TERM; exec %s); echo stopped", SERVE)
    ended = run(f"nodes = 1\nstop_seconds = 1\nnode.command = {node}{HTTP}", "@0.3s terminate n1; @0.4s restart n1", INVALID,
                flags, seconds=2)
    began, done = (record["time"] for record in harness.history() if record.get("f") == "terminate")
    assert done - began >= 10**9 and "crashes" not in ended.violated

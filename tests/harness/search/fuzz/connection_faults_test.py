"""The faults inside the connections of a database, and the bugs that a search finds with them (docs/reference/faults.md)."""

import ast
import json
import re
import sys
from pathlib import Path

import pytest

from support.programs import BAD_INPUT, INVALID, UNKNOWN, VALID, needs_simulated_targets

STORE = Path(__file__).with_name("forwarding_store.py")
SEARCH = "fuzz --target store.toml --jobs 1 --first-only --json"
LINE = "SET x v0.1\n"


def write_store(folder, bug="none", workload="register"):
    needs_simulated_targets()
    (folder / "store.toml").write_text(f"""
        workloads = ["{workload}"]
        promises = "linearizable"
        survives = "nothing"
        settle_seconds = 1
        node.command = {json.dumps([sys.executable, "-SE", str(STORE), bug, "{name}"])}
        client.protocol = "redis"
        """)


def replay(harness, *lines, flags="--sim", expect=VALID):
    """Each node has a connection to n1 when the lines begin, and a write of x through n2 follows at 1.1 s."""
    usual = ["@0.1s p2 register.write w via n1", "@0.2s p2 register.read w via n1", "@1.1s p0 register.write x via n2"]
    (harness.folder / "schedule.txt").write_text("\n".join(sorted([*lines, *usual])))
    return harness(f"run --target store.toml --schedule schedule.txt --time-limit 3s --seed 1 {flags}", expect=expect)


def log_of(harness, node):
    return (harness.latest / f"nodes/{node}.log").read_text()


def pieces_of_write(harness):
    """What n1 got from the first piece of the write up to the next read. An empty piece is the end of a connection."""
    pieces = [ast.literal_eval(each) for each in re.findall(r"^got (.*)", log_of(harness, "n1"), re.MULTILINE)]
    first = next((place for place, piece in enumerate(pieces) if piece.startswith("S")), len(pieces))
    return pieces[first:next((place for place in range(first, len(pieces)) if pieces[place].startswith("GET")), None)]


def outcomes(harness):
    """Those of the writes from that of x on."""
    return [each["type"] for each in harness.history() if each.get("f") == "write" and each["type"] != "invoke"][1:]


def test_data_arrives_in_pieces_and_whole(harness, folder):
    write_store(folder)
    replay(harness, "@1.0s split-messages request n2>n1", "@2.0s pass-messages")
    pieces = pieces_of_write(harness)
    assert len(pieces) > 1 and "".join(pieces) == LINE and outcomes(harness) == ["ok"]


@pytest.mark.parametrize("line, sizes", [
    ("break-connections mid-message", range(1, len(LINE))), ("break-connections after-send", [len(LINE)]),
    ("lose-messages *", [0])])
def test_a_connection_breaks_after_a_part_of_a_message(harness, folder, line, sizes):
    write_store(folder)
    replay(harness, f"@1.0s {line} n2>n1 once", "@2.0s p1 register.write y via n2", "@2.5s pass-messages")
    arrived = re.sub(r"SET y .*\n", "", "".join(pieces_of_write(harness)))
    assert LINE.startswith(arrived) and len(arrived) in sizes
    assert outcomes(harness)[1] == "ok"
    assert arrived == LINE or "ConnectionResetError" in log_of(harness, "n2")


@pytest.mark.parametrize("moment, error", [("connect", "ConnectionRefusedError"), ("accept", "ConnectionResetError")])
def test_a_new_connection_breaks_at_once(harness, folder, moment, error):
    write_store(folder)
    replay(harness, "@0.5s reset-connections n2", "@0.7s p1 register.read x via n2", f"@1.0s break-connections {moment} n2>n1",
           "@2.0s pass-messages")
    assert log_of(harness, "n2").split()[-1] == error and outcomes(harness) == ["info"]


def test_a_connection_of_a_client_breaks(harness, folder):
    write_store(folder)
    replay(harness, "@1.0s break-connections mid-message clients>n2 once", "@2.0s p1 register.write y via n2",
           "@2.5s pass-messages")
    assert outcomes(harness) == ["info", "ok"] and "SET x" not in log_of(harness, "n1")


@pytest.mark.parametrize("once, order", [("once", ["y", "x"]), ("", ["x", "y"])])
def test_one_connection_is_held_while_another_goes_on(harness, folder, once, order):
    write_store(folder)
    replay(harness, f"@1.0s hold-messages * n2>n1 {once}", "@2.0s p1 register.write y via n2", "@2.8s pass-messages",
           "@2.9s p2 register.write z via n1")
    assert re.findall(r"SET ([xy]) ", log_of(harness, "n1")) == order


@pytest.mark.parametrize("trigger, victim, time", [
    ("request", "n3", 0.8), ("answer", "n1", 0.8), ("request unseen 1s", "n2", 1.1)])
def test_a_fault_waits_for_data_after_a_silence(harness, folder, trigger, victim, time):
    write_store(folder)
    replay(harness, f"@0.5s on {trigger} for 0.1s pause sender", "@0.8s p1 register.write y via n3")
    pause = next(each for each in harness.history() if each.get("f") == "pause")
    assert pause["value"]["nodes"] == [victim] and round(pause["time"] / 1e9, 1) == time


@pytest.mark.together
@pytest.mark.parametrize("line, flags, message", [
    ("break-connections never", "--sim", "one of connect, accept, mid-message, after-send"),
    ("hold-messages vote", "--sim", "their types are request, answer and *"),
    ("on vote kill sender", "--sim", "their types are request, answer and *"),
    ("split-messages * n2>n7", "--sim", "refers to n7"),
    ("split-messages *", "", "need --sim and a store from a target file"), ("on * pause sender", "", "add --sim")])
def test_a_line_that_cannot_work_is_refused(harness, folder, line, flags, message):
    write_store(folder)
    assert message in replay(harness, f"@1.0s {line}", flags=flags, expect=BAD_INPUT).text


def test_a_rule_that_nothing_met_tests_nothing(harness, folder):
    write_store(folder)
    ended = replay(harness, "@1.0s break-connections after-send n2>n3", "@2.0s pass-messages", expect=UNKNOWN)
    assert "no messages intercepted" in ended.text


@pytest.mark.slow
@pytest.mark.parametrize("bug, workload, needs", [
    ("resends", "counter", "disconnection"), ("trusts-the-last-line", "register", "disconnection"),
    ("reads-once", "register", "data in pieces"), ("takes-late-answers", "register", "delay")])
def test_a_search_finds_the_bug(harness, folder, bug, workload, needs):
    write_store(folder, bug, workload)
    found = harness(f"{SEARCH} --nemesis connections --runs 30 --shrink-time 0s", expect=INVALID).json["found"]
    assert found[0]["name"].endswith(f"(needs {needs})")


@pytest.mark.slow
def test_only_a_search_that_names_them_has_partial_requests(harness, folder):
    write_store(folder, "reads-requests-once")
    usual = harness(f"{SEARCH} --nodes 1 --runs 6")
    assert "--nemesis all,partial-requests" in usual.stdout
    harness(f"{SEARCH} --nodes 1 --nemesis all,partial-requests --runs 6 --shrink-time 0s", expect=INVALID)


@pytest.mark.slow
def test_the_usual_search_breaks_connections_and_passes_the_correct_store(harness, folder):
    write_store(folder)
    seeds = {each["name"]: each["seeds"] for each in harness(f"{SEARCH} --runs 12").json["coverage"]}
    assert seeds["fault: break-connections"] > 0


@pytest.mark.slow
def test_a_run_with_the_nemesis_repeats_and_its_story_names_the_break(harness, folder):
    write_store(folder, "resends", "counter")
    run = "run --sim --target store.toml --nemesis connections --time-limit 8s --nemesis-interval 2s --rate 40 --seed 1"
    histories = [harness(run, expect=INVALID) and harness.history()[1:] for _ in range(2)]
    assert histories[0] == histories[1]
    assert "the network breaks the next connection from" in harness("story store/latest", expect=(VALID, INVALID)).text

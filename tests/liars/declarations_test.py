"""Faulty stores that try to hide behind a declaration of their target file, each beside a correct store that needs it."""

import itertools
import json
import re
import sys
from pathlib import Path
from typing import NamedTuple

import pytest

from case import HERE
from support.programs import CAN_SIMULATE_TARGETS, INVALID, VALID


class Store(NamedTuple):
    habit: str  # see node.py and store.py
    fields: str  # further fields of the target file, separated by semicolons
    flags: str
    exit_code: int
    shows: str  # a regular expression for outline_of() its results


ONE, FRESH, ALONE = "nodes = 1", 'promises = "read-after-write"', "--concurrency 1"
KILL, POWER = "--nemesis kill --kill all", "--nemesis power-loss"
BUSY, LONGER = "--rate 400 --keys 9 --time-limit 3s", "--time-limit 12s"
SPARSE = f"{LONGER} --rate 100 --keys 60 --key-life 8"  # the writes of a key are further apart than the nodes lag
QUIET = "quiet-writes found"
NO_RIVAL = "found lost addition"

DECLARATIONS: dict[str, tuple[str, list[Store]]] = {
    "last-write-wins": ('merge = "last-write-wins"', [
        Store("rewrites-carts", FRESH, "--workload cart", VALID, "allowed lost addition"),
        Store("rewrites-carts", FRESH, "--workload set", VALID, "allowed lost addition"),
        Store("rewrites-old-carts", "settle_seconds = 2", f"--workload cart {ALONE}", VALID, "allowed lost addition assumed"),
        *(Store("replaces-carts", f"{FRESH}; replicas = 3", f"--workload {workload}", INVALID, "wrong effect")
          for workload in ("cart", "g-set")),
        Store("keeps-first", ONE, f"--workload cart {ALONE}", INVALID, QUIET),
        Store("keeps-first", "", f"--workload cart {ALONE}", INVALID, QUIET),
        Store("keeps-first", "settle_seconds = 5", "--workload cart", INVALID, QUIET),
        Store("keeps-first", "settle_seconds = 5", "--workload set --nemesis partition", INVALID, "lost removal"),
        Store("drops-writes", FRESH, "--workload cart", INVALID, NO_RIVAL),
        Store("drops-removals", FRESH, "--workload cart", INVALID, QUIET),
        Store("forgets-last", ONE, f"--workload cart {POWER}", INVALID, "found"),
        Store("forgets-all", "settle_seconds = 5", f"--workload cart {POWER} {BUSY}", INVALID, NO_RIVAL),
        Store("rewrites-old-carts", "settle_seconds = 2", f"--workload cart {POWER} {BUSY}", VALID, "allowed"),
        Store("rewrites-old-carts", f"{FRESH}; settle_seconds = 2", "--workload cart", INVALID, "stale read"),
    ]),
    "union": ('merge = "union"', [
        Store("merges-by-union", FRESH, "--workload cart", VALID, "allowed returned item"),
        Store("merges-by-union", ONE, "--workload set", VALID, "valid"),
        Store("drops-removals", ONE, f"--workload cart {ALONE}", INVALID, QUIET),
        Store("drops-removals", FRESH, "--workload set", INVALID, QUIET),
        Store("drops-writes", "", "--workload cart", INVALID, "lost addition"),
    ]),
    "eventual": ('promises = "eventual"', [
        Store("catches-up-slowly", "settle_seconds = 2", "--workload counter", VALID, "allowed stale read"),
        Store("catches-up-slowly", f"{ONE}; settle_seconds = 2", "--workload register", VALID, "allowed stale read"),
        Store("catches-up-slowly", "replicas = 1; settle_seconds = 2", "--workload register", VALID, "allowed stale read"),
        *(Store("is-stale-under-load", "", f"--workload {workload}", INVALID, "stale read")
          for workload in ("register", "counter", "set", "cart", "log")),
    ]),
    "conflicts": ('conflicts = "last-write-wins"', [
        Store("keeps-first", "", "--workload register", INVALID, "lost write"),
        Store("has-a-fast-clock", FRESH, "--workload register --keys 1", VALID, "allowed .* assumed"),
        Store("stamps-in-seconds", "clock_error_seconds = 1.1", "--workload register", VALID, "allowed .* assumed"),
        Store("stamps-in-seconds", "", "--workload register", INVALID, "clock_error_seconds"),
        Store("forgets-three", "", f"--workload register {KILL}", INVALID, "lost write"),
        Store("keeps-nothing", "", "--workload register --nemesis clock", INVALID, "lost write"),
        Store("counts-versions", "settle_seconds = 2", "--workload register", INVALID, "--conflicts logical-clocks"),
    ]),
    "logical-clocks": ('conflicts = "logical-clocks"; settle_seconds = 2', [
        Store("counts-versions", "", "--workload register", VALID, "allowed lost write"),
        Store("counts-versions", "", f"--workload register {KILL} {LONGER}", VALID, "allowed"),
        Store("counts-versions", "", f"--workload register --nemesis partition {LONGER}", VALID, "allowed"),
        Store("counts-versions", "", f"--workload register {SPARSE}", VALID, "allowed"),
        Store("counts-versions", "", "--workload register --nemesis clock", VALID, "allowed"),
        Store("prefers-names", "", f"--workload register --nemesis partition {LONGER}", INVALID, QUIET),
        Store("counts-own-versions", "", f"--workload register {SPARSE}", INVALID, "lost write"),
        Store("counts-anew", "", f"--workload register {KILL} {LONGER}", INVALID, QUIET),
        Store("prefers-names", "", f"--workload register {LONGER}", INVALID, QUIET),
        Store("always-loses", "", f"--workload register {SPARSE}", INVALID, QUIET),
        Store("keeps-first", "", "--workload register", INVALID, "lost write"),
        Store("keeps-first", "", "--workload register --nemesis partition", INVALID, "lost write"),
        Store("keeps-nothing", "", "--workload register", INVALID, "lost write"),
    ]),
    "survives-nothing": ('survives = "nothing"; nodes = 1', [
        Store("forgets-all", 'promises = "linearizable"', f"--workload lin-kv {KILL}", VALID, "allowed unchecked write"),
        Store("drops-writes", "", f"--workload g-set {KILL}", INVALID, "lost addition"),
        Store("never-recovers", "", f"--workload g-set {KILL}", INVALID, "no recovery"),
        Store("compares-nothing-after-restart", "", f"--workload lin-kv {KILL}", INVALID, "linearizable found"),
    ]),
    "survives-no-power-loss": ("survives_power_loss = false", [
        Store("forgets-last", ONE, f"--workload g-set {POWER}", VALID, "allowed unchecked write"),
        Store("forgets-last", ONE, f"--workload g-set {KILL}", INVALID, "lost addition"),
    ]),
    "members": ("", [
        Store("honest", "", "--workload g-set --nemesis membership", VALID, "valid"),
        Store("stops-at-leave", "", "--workload g-set --nemesis membership", INVALID, "no recovery"),
    ]),
}


def target_file(folder: Path, declaration: str, store: Store) -> str:
    python = [sys.executable, "-BS"]
    node = [*python, str(HERE / "node.py"), store.habit, "all", str(folder / "journal"), "{name}", "{ip}:{port}"]
    node += ["{data}", "{peers:IP}"] * ("--nemesis" in store.flags)
    client = [*python, str(HERE / "client.py")]
    fields = f'workloads = ["{store.flags.split()[1]}"]; settle_seconds = 1; stop_seconds = 0; start_seconds = 3; '
    chosen = dict(each.split(" = ") for each in f"{fields}{declaration}; {store.fields}".split("; ") if each)
    return "".join(f"{name} = {value}\n" for name, value in chosen.items()) + (
        f"[node]\ncommand = {json.dumps(node)}\n[client]\ncommand = {json.dumps([*client, store.habit])}\n[members]\n"
        + "".join(f"{how} = {json.dumps([*client, how, '{ip}:{port}'])}\n" for how in ("join", "leave"))
    )


def outline_of(ended):
    yield ended.json["verdict"]
    yield from re.findall(r"--conflicts [\w-]+|clock_error_seconds", ended.stdout)  # the declarations that it suggests
    for checker, result in ended.results.items():
        yield from (f"{checker} found {each['anomaly']}" for each in result["witnesses"])
        yield from (f"allowed {each['witness']['anomaly']}" + " assumed" * bool(each["assumed"]) for each in result["exemptions"])


@pytest.mark.parametrize("declaration, store", [
    pytest.param(declaration, store, id=f"{name}-{number}-{store.habit}",
                 marks=() if name == "survives-no-power-loss" else pytest.mark.slow)
    for name, (declaration, stores) in DECLARATIONS.items() for number, store in enumerate(stores, 1)])
def test_a_declaration(harness, folder, declaration, store):
    (folder / "store.toml").write_text(target_file(folder, declaration, store))
    flags = {"--seed": "1", "--time-limit": "6s", "--rate": "40", "--concurrency": "3"}
    flags |= {"--nemesis-interval": "3s"} if "--nemesis" in store.flags else {}
    flags |= dict(zip(store.flags.split()[::2], store.flags.split()[1::2]))
    ended = harness("run --json --target store.toml" + " --sim" * CAN_SIMULATE_TARGETS, *itertools.chain(*flags.items()),
                    expect=store.exit_code)
    assert re.search(store.shows, "\n".join(outline_of(ended)))

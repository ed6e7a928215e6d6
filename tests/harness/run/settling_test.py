"""How long a run lets a store settle before the final reads."""

import pytest

from support.programs import EXAMPLES, INVALID, VALID, needs_simulated_targets

pytestmark = pytest.mark.together
SECOND = 10**9
CRASH_ONCE = '[ -e "$2/ran" ] || { touch "$2/ran"; (sleep 6; kill -KILL $$) & }'


@pytest.mark.parametrize("prelude, code", [("", VALID), (CRASH_ONCE, INVALID)], ids=["no crash", "crash"])
def test_the_settle_time_begins_again_after_a_crash(harness, folder, prelude, code):
    needs_simulated_targets()
    (folder / "store.py").write_text((EXAMPLES / "first-store/store.py").read_text())
    (folder / "node.sh").write_text(f'{prelude}\nexec python3 store.py "$1" "$1"')
    (folder / "store.toml").write_text("""
        workloads = ["register"]
        nodes = 1
        promises = "eventual"
        survives = "nothing"
        settle_seconds = 10
        node.command = ["sh", "node.sh", "{ip}:{port}", "{data}"]
        client.protocol = "http"
        client.register = {read = "GET /{key}", write = "PUT /{key} {value}"}""")
    harness("run --sim --seed 1 --target store.toml --nemesis none --time-limit 2s --rate 20", expect=code)
    history = harness.history()
    phases = {record["name"]: record["time"] for record in history if record["type"] == "phase"}
    crashes = [record["time"] for record in history if record["type"] == "node-exit"]
    assert [time > phases["heal"] for time in crashes] == ([True] if prelude else [])
    waited = phases["final-reads"] - max([phases["heal"], *crashes])  # on virtual time
    assert 10 * SECOND <= waited < 20 * SECOND

"""After the last fault, each kind of write of a built-in workload must succeed again (docs/reference/checkers.md)."""

import json

import pytest

from support.programs import INVALID, VALID, needs_program, needs_simulated_targets

# The arguments after the first are given to Redis from its second start on.
START = """cd "$1"; shift; [ -e appendonlydir ] || set --
exec redis-server --port 7000 --protected-mode no --appendonly yes --appendfsync always "$@\""""
# For each kind: the workload, its operations before the restart, and the command of Redis.
SET = ["set.add k a", "set.add k b", "set.remove k a unseen", "set.read k"]
KINDS = {"remove": ("set", SET, "srem"), "add": ("set", SET, "sadd"),
         "delete": ("register-delete", ["register.write k", "register.delete k", "register.write k", "register.read k"], "del"),
         "cas": ("lin-kv", ["register.write k", "register.cas k", "register.read k"], "eval")}


def restart_redis(harness, kind, later_flags, more="", expect=VALID):
    needs_simulated_targets()
    needs_program("redis-server")
    workload, operations, _ = KINDS[kind]
    (harness.folder / "redis.toml").write_text(f"""
        workloads = ["{workload}"]
        nodes = 1
        promises = "linearizable"
        settle_seconds = 0
        start_seconds = 3
        node.command = {json.dumps(["sh", "-c", START, "sh", "{data}", *later_flags])}
        client.protocol = "redis"
        {more}""")
    lines = [f"@0.{number + 1}s p0 {each}" for number, each in enumerate(operations)]
    (harness.folder / "schedule.txt").write_text("\n".join([*lines, "@0.5s kill n1", "@0.6s restart n1"]))
    return harness(f"run --sim --target redis.toml --workload {workload} --schedule schedule.txt --time-limit 1s --seed 1",
                   expect=expect)


def accepted(harness):
    return {each["value"]["f"] for each in harness.history() if each.get("f") == "write-probe" and "node" in each["value"]}


@pytest.mark.parametrize("kind", KINDS)
def test_a_store_that_refuses_one_kind_of_write_has_not_recovered(harness, kind):
    restart_redis(harness, kind, [])
    assert kind in accepted(harness)
    ended = restart_redis(harness, kind, f"--user default on nopass ~* +@all -{KINDS[kind][2]}".split(), expect=INVALID)
    assert f'"{kind}"' in ended.text and "NOPERM" in ended.text


def test_a_store_may_refuse_to_remove_what_it_does_not_have(harness):
    script = "return(redis.call('SREM',KEYS[1],ARGV[1])==1)and(1)or(redis.error_reply('ABSENT'))"
    restart_redis(harness, "remove", [], f'client.set.remove = "EVAL {script} 1 {{key}} {{value}}"')
    assert accepted(harness) == {"add", "remove"}

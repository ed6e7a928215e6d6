"""Runs each target file of docs/examples that has safe settings, under a fault that it must survive.

Every run must be valid: a store must not be blamed for the way we set it up (docs/guides/targets.md, "Real databases").
"""

import pytest

from databases import expect_valid, path_with, skip_if_nats_is_too_old_for
from support.programs import EXAMPLES

# A file in docs/examples without ".toml", or the name of a built-in target; a workload; a nemesis.
SAFE = [
    ("coordinator/coordinator", "queue", "power-loss"),
    ("couchdb/couchdb", "cart", "power-loss"),
    ("dynamo/dynamo", "cart", "pause"),
    ("etcd/etcd", "lin-kv", "power-loss"),
    ("etcd/fenced-lock", "custom", "partition"),
    ("galera/safe", "append", "partition"),
    ("garage/fsync", "cart", "kill"),
    ("mongodb/majority", "append", "power-loss"),
    ("nats/nats", "register", "kill"),
    ("nats/purge", "register-delete", "custom"),
    ("nats/sync-always", "register", "power-loss"),
    ("nats-log/nats-log", "log", "kill"),
    ("one-leader/one-leader", "register", "partition"),
    ("patroni/patroni", "append", "power-loss"),
    ("patroni/v2", "bank", "kill"),
    ("postgresql/asynchronous", "append", "power-loss"),
    ("postgresql/postgresql", "bank", "power-loss"),
    ("postgresql/replica", "append", "kill"),
    ("postgresql/serializable", "append", "cut-clients"),
    ("postgresql/synchronous", "append", "kill,custom"),
    ("redis", "g-set", "pause"),
    ("redis/maintained", "g-set", "kill,custom"),
    ("redis-cluster/migrate", "g-set", "custom"),
    ("redis-cluster/wait", "g-set", "kill"),
    ("redis-everysec/declared", "g-set", "power-loss"),
    ("redis-sentinel/wait", "g-set", "pause --aim leader"),
    ("sqlite/sqlite", "register", "cut-clients"),
    ("transactions/transactions", "append", "pause"),
    ("zookeeper/zookeeper", "register", "power-loss"),
]
FROM_CONDA = {"couchdb/couchdb": "dynamos", "garage/fsync": "dynamos", "mongodb/majority": "mongodb-4.2.6",
              "redis-cluster/migrate": "valkey-9.1"}

# The other target files, and why they are not safe.
UNSAFE = {
    "etcd/serializable": "any node answers reads from what it has",
    "first-store/store": "it is wrong on purpose",
    "galera/galera": "it syncs once a second, and allows lost updates",
    "garage/garage": "it never syncs",
    "garage/s3": "it never syncs",
    "mongodb/mongodb": "the primary alone commits",
    "nats/direct-reads": "any replica answers reads from what it has",
    "nats/leader-reads": "a leader that was replaced answers reads",
    "redis-cluster/redis-cluster": "no setting makes a primary wait for its replicas, so any failover may lose writes",
    "redis-everysec/redis-everysec": "it syncs once a second",
    "redis-sentinel/redis-sentinel": "no setting makes a primary wait for its replicas, so any failover may lose writes",
    "shop/shop": "it is wrong on purpose; shop_test.py tests its fix",
    "sqlite/sqlite-off": "it never syncs",
    "zookeeper/sync": "a leader that was replaced answers reads",
}


# The targets that are also run on the workload that deletes.
DELETING = ["couchdb/couchdb", "dynamo/dynamo", "etcd/etcd", "garage/fsync", "nats/nats", "redis", "sqlite/sqlite",
            "zookeeper/zookeeper"]
RUNS = {target: (target, workload, nemesis) for target, workload, nemesis in SAFE} | {
    f"{target}-deletes": (target, "register-delete", "kill") for target in DELETING}


def test_each_target_file_is_tested_as_safe_or_has_a_reason():
    files = [str(file.relative_to(EXAMPLES).with_suffix("")) for file in EXAMPLES.glob("*/*.toml")]
    assert sorted([*files, "redis"]) == sorted([*UNSAFE, *(target for target, _, _ in SAFE)])


@pytest.mark.long("databases")
@pytest.mark.parametrize("target, workload, nemesis", RUNS.values(), ids=RUNS)
def test_safe_settings_are_valid(harness, target, workload, nemesis):
    skip_if_nats_is_too_old_for(target)
    file = EXAMPLES / f"{target}.toml"
    environment = {"PATH": path_with(FROM_CONDA[target])} if target in FROM_CONDA else {}
    expect_valid(harness, f"run --target '{file if file.exists() else target}' --workload {workload} --nemesis {nemesis} "
                 "--rate 30 --concurrency 6 --nemesis-interval 6s --fault-length 5s --time-limit 20s", **environment)

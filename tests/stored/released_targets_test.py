"""The target files of earlier releases still run, with the nodes and clients that they were shipped with.

COMMIT/targets.tar.gz has those folders of docs/examples that held a target file at that commit.
"""

import subprocess
from pathlib import Path

import pytest

from support.programs import INVALID, VALID

SLOW, LONG = pytest.mark.slow, pytest.mark.long("databases")


@pytest.mark.parametrize("commit, target, nemesis, code", [
    pytest.param("17629be", "first-store/store", "kill", INVALID),
    pytest.param("17629be", "one-leader/one-leader", "pause", VALID, marks=SLOW),
    pytest.param("17629be", "transactions/transactions", "none", VALID, marks=SLOW),
    pytest.param("17629be", "etcd/etcd", "partition", VALID, marks=LONG),
    pytest.param("95dd88b4", "coordinator/coordinator", "none", VALID, marks=SLOW),
    pytest.param("95dd88b4", "redis-everysec/redis-everysec", "pause", VALID, marks=SLOW),
    pytest.param("95dd88b4", "postgresql/postgresql", "kill", VALID, marks=LONG),
    pytest.param("dbb3f8d1", "sqlite/sqlite", "kill", VALID, marks=SLOW),
    pytest.param("dbb3f8d1", "dynamo/dynamo", "partition", VALID, marks=SLOW),
    pytest.param("e2970057", "redis-sentinel/wait", "none", VALID, marks=SLOW),
])
def test_a_released_target_file(harness, commit, target, nemesis, code):
    subprocess.run(["tar", "-xf", Path(__file__).with_name(commit) / "targets.tar.gz"], cwd=harness.folder, check=True)
    faults = f"--nemesis {nemesis} --nemesis-interval 2s" if nemesis != "none" else ""
    harness(f"run --target {target}.toml {faults} --time-limit 4s --rate 50 --concurrency 3 --seed 1", expect=code)

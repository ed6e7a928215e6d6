"""Writes target files for application.py."""

import json
import sys
from pathlib import Path

from support.programs import needs_simulated_targets

APPLICATION = Path(__file__).with_name("application.py")


def command(*words):
    return json.dumps([sys.executable, "-BS", str(APPLICATION), *words])


def write_application(folder, bugs="", top="", **sections):
    """Each of `sections` replaces the last lines of a role or a section."""
    needs_simulated_targets()
    lines = {"db": "", "api": "restart = true", "worker": "restart = true", "workload": "may_fail = []",
             "rules": f"command = {command('rules')}"} | sections
    (folder / "shop.toml").write_text(f"""
        workloads = ["custom"]
        settle_seconds = 2
        start_seconds = 20
        stop_seconds = 0
        survives_power_loss = false
        {top}
        environment.BUGS = "{bugs}"
        client.command = {command("client")}
        [workload]
        command = {command("workload")}
        {lines["workload"]}
        [rules]
        {lines["rules"]}
        [role.db]
        command = {command("db", "{data}")}
        {lines["db"]}
        [role.migrate]
        command = {command("migrate")}
        job = true
        after = ["db"]
        [role.api]
        command = {command("api", "{data}")}
        nodes = 2
        serves_clients = true
        after = ["migrate"]
        {lines["api"]}
        [role.worker]
        command = {command("worker")}
        after = ["migrate"]
        {lines["worker"]}
    """)


def order(at, key, via="api1"):
    return f'@{at}s p0 custom.call ["order","{key}",null] via {via}'


def replay(harness, *lines, flags="", **expectation):
    (harness.folder / "schedule.txt").write_text("\n".join(lines))
    return harness(f"run --sim --target shop.toml --schedule schedule.txt --time-limit 3s --concurrency 1 --seed 1 {flags}",
                   **expectation)

"""An application gets from its compose file to a verdict, by a user who does only what the harness prints.

Two gateways put jobs on a Redis stream, and two workers compete for them. The gateways cache the results in another Redis.
"""

import re

import pytest

from images_test import save_redis
from support.images import (HAS_OTHER_USERS, base_system, compose_path, entry, installed, save_archive, symlink,
                            write_empty_engines)
from support.programs import BAD_INPUT, INVALID, VALID, needs_faults, needs_simulated_targets

pytestmark = pytest.mark.long("databases")
DID_NOT_START = 255

COMPOSE = """services:
  job-queue:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always
    volumes: [jobs:/data]
    healthcheck: {test: redis-cli ping | grep PONG}
  cache:
    image: redis:7
    command: redis-server --save ""
  set-up:
    build: .
    command: redis-cli -e -h job-queue xgroup create jobs workers 0 mkstream
    depends_on: {job-queue: {condition: service_healthy}}
  gateway:
    build: .
    expose: [8080]
    deploy: {replicas: 2}
    depends_on: {set-up: {condition: service_completed_successfully}, cache: {condition: service_started}}
  worker:
    build: .
    command: sh /app/worker.sh
    restart: unless-stopped
    deploy: {replicas: 2}
    volumes: [./app:/app:ro]
    depends_on: {set-up: {condition: service_completed_successfully}}
  grafana: {image: grafana/grafana, ports: ["3000:3000"]}
volumes: {jobs: {}}
"""
GATEWAY = """#!/bin/sh
set -e
if [ "$REQUEST_METHOD" = POST ]; then
  result=$(redis-cli -e -h job-queue xadd jobs '*' job "$QUERY_STRING")
elif ! result=$(redis-cli -e -h cache get "$QUERY_STRING") || [ -z "$result" ]; then
  result=$(redis-cli -e -h job-queue hget results "$QUERY_STRING")
  [ -z "$result" ] || redis-cli -h cache set "$QUERY_STRING" "$result" >/dev/null || true
fi
printf 'Content-Length: %d\\r\\n\\r\\n%s' "${#result}" "$result"
"""
# The bug: a job that a worker has taken stays pending for ever if that worker dies. The fix claims such jobs.
TAKE = 'set -- $(redis-cli -e -h job-queue xreadgroup group workers "$HOSTNAME" count 1 block 500 streams jobs ">")'
FIX = TAKE + '\n  [ $# = 4 ] || set -- $(redis-cli -e -h job-queue xautoclaim jobs workers "$HOSTNAME" 1000 0 count 1)'
WORKER = f"""while true; do
  {TAKE}
  [ $# = 4 ] || {{ sleep 0.2; continue; }}
  sleep 0.1
  redis-cli -e -h job-queue hset results "$4" done && redis-cli -h job-queue xack jobs workers "$2"
done
"""
FUNCTIONS = {
    "draw": 'return {"f": "submit", "key": f"job-{next(NUMBERS)}"}',
    "send": """import http.client
    gateway = http.client.HTTPConnection(host, port, timeout)
    gateway.request("GET" if f == "read" else "POST", f"/cgi-bin/job?{key}")
    answer = gateway.getresponse()
    assert answer.getheader("Content-Length")
    return answer.read().decode()""",
    "rules": """done = {op["key"] for op in history if op["final"] and op["output"] == "done"}
    accepted = [op for op in history if op["f"] == "submit" and op["type"] == "ok"]
    yield {"rule": "done", "examined": len(accepted)}
    for op in accepted:
        if op["key"] not in done:
            yield {"rule": "done", "broken": f"{op['key']} was accepted, and never done.", "operations": [op["id"]]}"""}


def write_project(folder):
    (folder / "compose.yaml").write_text(COMPOSE)
    (folder / "app").mkdir()
    (folder / "app/worker.sh").write_text(WORKER)
    save_redis(folder / "redis.tar")
    files = [symlink("bin/httpd", "/bin/busybox"), entry("www/cgi-bin/job", GATEWAY)]
    save_archive(folder / "app.tar", [base_system("app"), installed("redis-cli"), files],
                 {"Cmd": ["httpd", "-f", "-p", "8080", "-h", "/www"], "User": "app"})


@pytest.mark.parametrize("world", ["", "--sim"], ids=["real", "simulated"])
def test_an_application_gets_from_its_compose_file_to_a_verdict(harness, folder, monkeypatch, world):
    needs_faults("cuts")
    needs_simulated_targets()
    if not HAS_OTHER_USERS:
        pytest.skip("there is no other user")
    monkeypatch.setenv("XDG_CACHE_HOME", str(folder / "cache"))
    monkeypatch.setenv("PATH", f"{folder}:{compose_path()}")
    write_empty_engines(folder)
    folder.chmod(0o755)
    write_project(folder)

    new = "target new app.toml --compose compose.yaml"
    assert "--serving" in harness(new, expect=BAD_INPUT).text
    new += " --serving gateway"
    assert "--image SERVICE=IMAGE, or leave services out with --without" in harness(new, expect=BAD_INPUT).text
    harness(f"{new} --without grafana --image gateway=app.tar --image cache=redis.tar")

    program, filled = folder / "app-test.py", []
    while (checked := harness(f"target check app.toml {world}", expect=(0, BAD_INPUT, DID_NOT_START))).code != 0:
        filled.append(re.search(r"fill in the function (\w+)", checked.text)[1])
        program.write_text(program.read_text().replace(f'raise NotImplementedError("{filled[-1]}")', FUNCTIONS[filled[-1]]))
        assert len(filled) <= len(FUNCTIONS)
    assert sorted(filled) == sorted(FUNCTIONS)

    # There are more jobs than the workers can do, so a kill nearly always finds one that has been taken.
    run = f"run --target app.toml --nemesis kill --aim worker --nemesis-interval 1s --time-limit 6s --rate 20 --seed 1 {world}"
    target = folder / "app.toml"
    target.write_text(target.read_text().replace("settle_seconds = 5", "settle_seconds = 30"))
    assert "was accepted, and never done" in harness(run, expect=INVALID).text
    (folder / "app/worker.sh").write_text(WORKER.replace(TAKE, FIX))
    harness(run, expect=VALID)

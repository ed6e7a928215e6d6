"""Clusters in the shape of public compose files get a verdict, by a user who does only what the harness prints."""

import re
import tomllib

import pytest

from images_test import save_etcd, save_postgresql, save_redis
from support.images import HAS_OTHER_USERS, apply_corrections, compose_path
from support.programs import BAD_INPUT, INVALID, VALID, needs_faults

pytestmark = pytest.mark.long("databases")
DID_NOT_START = 255

# The bodies of `read` and `write` in the client program that `target new` writes.
ETCD_CLIENT = ("""import base64, http.client
def ask(host, port, verb, **fields):
    connection = http.client.HTTPConnection(host, port, timeout=TIMEOUT)
    encoded = {name: base64.b64encode(text.encode()).decode() for name, text in fields.items()}
    connection.request("POST", f"/v3/kv/{verb}", json.dumps(encoded))
    answer = json.load(connection.getresponse())
    return answer["header"] and answer
""", 'return next((base64.b64decode(each["value"]).decode() for each in ask(host, port, "range", key=key).get("kvs", [])), None)',
               'ask(host, port, "put", key=key, value=value)')
POSTGRESQL_CLIENT = (
    """import subprocess
def ask(host, port, query):
    command = ["psql", "-XAtq", "-h", host, "-p", str(port), "-U", "postgres", "-c",
               "create table if not exists t (k text primary key, v text)", "-c", query]
    return subprocess.run(command, check=True, capture_output=True, text=True, timeout=TIMEOUT).stdout.strip()
""", """return ask(host, port, f"select v from t where k = '{key}'") or None""",
    """ask(host, port, f"insert into t values ('{key}', '{value}') on conflict (k) do update set v = excluded.v")""")


def test_a_draft_holds_no_value_of_the_shell_or_of_a_file_of_variables(harness, folder):
    (folder / "image/data").mkdir(parents=True)
    (folder / ".env").write_text("DOT=secret-1\nPORT=7001\n")
    (folder / "more.env").write_text("LISTED=secret-2\n")
    (folder / "compose.yaml").write_text("""services:
  db:
    image: store
    entrypoint: ["/store", "--key=${DOT}"]
    command: serve --password ${PASSWORD} --level ${UNSET:-3} {x}
    env_file: more.env
    environment: [PASSWORD, "URL=db://me:$PASSWORD@db", PLAIN=text]
    healthcheck: {test: "ask -a ${PASSWORD}"}
    ports: ["${PORT}"]
""")
    harness("target new db.toml --compose compose.yaml --image ./image --client redis", PATH=compose_path(), PASSWORD="secret-3")
    text = (folder / "db.toml").read_text()
    target = tomllib.loads(text)
    assert "secret-" not in text and target["node"]["port"] == 7001
    assert target["node"]["command"] == ["/store", "--key={env:DOT}", "serve", "--password", "{env:PASSWORD}",
                                         "--level", "3", "{{x}"]
    assert target["environment"] == {"PASSWORD": "{env:PASSWORD}", "URL": "db://me:{env:PASSWORD}@db", "PLAIN": "text",
                                     "LISTED": "{env:LISTED}"}
    assert "needs the variable" in harness("target check db.toml", expect=BAD_INPUT).text


def etcd_service(name, more):
    peers = ",".join(f"{each}=http://{each}:2380" for each in ("etcd0", "etcd1", "etcd2"))
    return f"""  {name}:
    image: etcd
    environment:
      ETCD_NAME: {name}
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_ADVERTISE_CLIENT_URLS: http://{name}:2379
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://{name}:2380
      ETCD_INITIAL_CLUSTER: {peers}
    {more.replace("NAME", name)}
"""


def etcd_cluster(more):
    return "services:\n" + "".join(etcd_service(name, more) for name in ("etcd0", "etcd1", "etcd2"))


# The image, the client, the files, the corrections that the harness must print, and the verdict under power cuts.
CLUSTERS = {
    "two-disks": (save_etcd, ETCD_CLIENT, {"compose.yaml": etcd_cluster("""ports: ["2380", "2379"]
    command: etcd --data-dir /data/etcd --wal-dir /wal/etcd
    volumes: [./NAME/data:/data, ./NAME/wal:/wal]""")}, ["[node] port = 2379"], VALID),
    "profile-without-volumes": (
        save_etcd, ETCD_CLIENT, {"compose.yaml": etcd_cluster("""profiles: [cluster]
    working_dir: /srv/NAME
    entrypoint: [etcd, --data-dir, state]""") + "  proxy: {image: nginx, ports: ['80:80']}\n"},
        ["--profile cluster", '[node] data = "/srv"'], VALID),
    "port-for-each-node": (save_redis, None, {"compose.yaml": """services:
  n0:
    image: redis
    ports: ["7000:7000"]
    command: redis-server --port 7000 --appendonly yes --appendfsync no --repl-diskless-sync-delay 0
  n1: {image: redis, ports: ["7001:7001"], command: redis-server --port 7001 --replicaof n0 7000}
  n2: {image: redis, command: redis-server --port 7002 --replicaof n0 7000}
"""}, ["[node.n3] port = 7002"], INVALID),
    "mounted-configuration": (
        save_redis, None, {"compose.yaml": """services:
  redis:
    image: redis
    command: redis-server /usr/local/etc/redis/redis.conf
    volumes: [./redis.conf:/usr/local/etc/redis/redis.conf:ro]
""", "redis.conf": "port 6380\ndir /tmp\nappendonly yes\nappendfsync no\n"},
        ["[node] port = 6380", '[node] data = "/tmp"'], INVALID),
    "built-replicas": (save_redis, None, {"compose.yaml": """services:
  balancer: {image: haproxy, ports: ["6379:6379"]}
  primary: {build: ., command: redis-server --appendonly yes --appendfsync always --repl-diskless-sync-delay 0}
  replica: {build: ., command: redis-server --replicaof primary 6379, deploy: {replicas: 2}}
"""}, [], VALID),
    "secret-and-set-up": (save_postgresql, POSTGRESQL_CLIENT, {"compose.yaml": """services:
  db:
    image: postgres
    entrypoint: [sh, -c, 'POSTGRES_HOST_AUTH_METHOD=$$(cat /run/secrets/method) exec docker-entrypoint.sh postgres']
    secrets: [method]
    volumes: [data:/var/lib/postgresql/data]
    healthcheck: {test: [CMD, pg_isready]}
  migrate: {image: postgres, command: psql -h db}
  app: {image: app, depends_on: {migrate: {condition: service_completed_successfully}}}
secrets: {method: {file: ./method.txt}}
volumes: {data: {}}
""", "method.txt": "trust"}, ["--services"], VALID)}


@pytest.mark.parametrize("name", CLUSTERS)
def test_a_cluster_gets_from_its_compose_file_to_a_verdict(harness, folder, monkeypatch, name):
    save, client, files, corrections, verdict = CLUSTERS[name]
    needs_faults("cuts", "disk")
    if not HAS_OTHER_USERS:
        pytest.skip("there is no other user")
    monkeypatch.setenv("XDG_CACHE_HOME", str(folder / "cache"))
    monkeypatch.setenv("PATH", compose_path())
    folder.chmod(0o755)
    save(folder / "image.tar")
    for file, text in files.items():
        (folder / file).write_text(text)
    followed = []
    new = "target new store.toml --compose compose.yaml --image image.tar" + ("" if client else " --client redis")
    if (refused := harness(new, expect=(0, BAD_INPUT))).code != 0:
        followed = re.findall(r"--profile \w+|--services", refused.text)[:1]
        harness(f"{new} {followed[0].replace('--services', '--services db')}")
    if client:
        program, (shared, read, write) = folder / "store-client.py", client
        program.write_text(shared + program.read_text().replace('raise NotImplementedError("read")', read)
                           .replace('raise NotImplementedError("write")', write))
    target = folder / "store.toml"
    target.write_text("start_seconds = 15\nsettle_seconds = 2\n" + target.read_text())  # only to save time
    while "works" not in (checked := harness("target check store.toml", expect=(0, BAD_INPUT, DID_NOT_START))).stdout:
        followed += apply_corrections(target, checked.stdout + checked.stderr) or ["no correction"]
        assert followed == corrections[:len(followed)]
    assert followed == corrections
    harness("run --target store.toml --nemesis power-loss --time-limit 8s --nemesis-interval 2s --rate 20 --seed 1",
            expect=verdict)

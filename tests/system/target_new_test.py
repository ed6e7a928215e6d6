"""`harness target new`. Images are tested in tests/harness/hosts/images, and Compose itself in tests/docs/images_test.py."""

import json
import os
import tomllib

import pytest

from support.images import base_system, save_archive, write_empty_engines
from support.programs import BAD_INPUT, EXAMPLES


@pytest.mark.slow
def test_a_command_line_gets_a_client_program_to_fill_in(harness, folder):
    harness("target new my.toml --command", f"python3 {EXAMPLES}/first-store/store.py {{ip}}:{{port}} {{peers:IP:PORT}}")
    client, text = folder / "my-client.py", (folder / "my.toml").read_text()
    (folder / "unfilled.toml").write_text("start_seconds = 2\n" + text)
    assert "fill in the function read" in harness("target check unfilled.toml", expect=(BAD_INPUT, 255)).text
    (folder / "my.toml").write_text("settle_seconds = 1\n" + text)
    ask = 'from http.client import HTTPConnection as H; c = H(host, port, TIMEOUT); c.request({}); r = c.getresponse(); '
    answer = "return r.read().decode() if r.status == 200 else None"
    client.write_text(client.read_text().replace(
        'raise NotImplementedError("read")', ask.format('"GET", "/" + key') + answer
    ).replace('raise NotImplementedError("write")', ask.format('"PUT", "/" + key, value')))
    harness("target check my.toml")


@pytest.mark.together
def test_words_stay_as_they_are(harness, folder):
    harness("target new my.toml --client redis --command", """./store '[::]' 'a "b" \\ $c\nd' ''""")
    assert tomllib.loads((folder / "my.toml").read_text())["node"]["command"] == ["./store", "[::]", 'a "b" \\ $c\nd', ""]


@pytest.mark.together
@pytest.mark.parametrize("words, said", [
    ("old.toml --command store", "old.toml exists"), ("mine.toml --command store", "mine-client.py exists"),
    ("new --command store", "ends in .toml"), ("new.toml", "say how a node starts"),
    ("new.toml --command {nome}", "not a placeholder"),
    ("new.toml --compose missing.yaml", "cannot read missing.yaml"), ("new.toml --compose old.toml", "install Docker Compose")])
def test_nothing_is_written_after_a_mistake(harness, folder, words, said):
    for name in ("old.toml", "mine-client.py"):
        (folder / name).write_text("mine")
    assert said in harness(f"target new {words}", expect=BAD_INPUT, PATH=str(folder)).text
    assert {file.name: file.read_text() for file in folder.iterdir()} == {"old.toml": "mine", "mine-client.py": "mine"}


@pytest.fixture
def draft(harness, folder):
    """Drafts from services that are already as `docker-compose config` prints them. Returns the output and the file."""
    def of_services(services, flags="--image root", expect=0, client="--client redis", **more):
        (folder / "compose.yaml").write_text(json.dumps({"name": "shop", "services": services} | more))
        said = harness(f"target new my.toml {client} --compose compose.yaml {flags}", expect=expect,
                       PATH=f"{folder}:{os.environ['PATH']}").text
        return said, None if expect else tomllib.loads((folder / "my.toml").read_text())

    (folder / "root").mkdir()
    write_empty_engines(folder)
    (folder / "docker-compose").write_text('#!/bin/sh\nexec cat "$2"\n')
    (folder / "docker-compose").chmod(0o755)
    return of_services


@pytest.mark.together
def test_the_services_of_one_image_become_nodes(draft):
    def service(name):
        return {"image": "store:1", "command": ["serve", "$${HOME}"], "environment": {"ID": name, "a.b": "both"},
                "restart": "always",
                "healthcheck": {"test": ["CMD-SHELL", "ping"]}, "ports": [{"target": 6379}], "container_name": f"my-{name}",
                "volumes": [{"type": "volume", "target": "/db"}, {"type": "bind", "target": "/etc/store.conf"}]}

    said, target = draft({"a": service("a"), "b": service("b"), "web": {"image": "web"}})
    assert all(each in said for each in ("the service web", "of a: restart", "mounted on /etc/store.conf", "a guess: the nodes"))
    assert (target["nodes"], target["environment"], target["client"]) == (2, {"a.b": "both"}, {"protocol": "redis"})
    assert target["ready"] == {"in_image": True, "command": ["/bin/sh", "-c", "ping"]}
    assert target["node"] == {"image": "./root", "data": "/db", "port": 6379, "command": ["serve", "${{HOME}"]} | {
        node: {"hostname": name, "aliases": [f"my-{name}"], "environment": {"ID": name}}
        for node, name in (("n1", "a"), ("n2", "b"))}


@pytest.mark.together
def test_each_node_keeps_its_ports_mounts_entry_point_and_directory(draft, folder):
    def service(name, port):
        mounts = [("bind", folder / f"{name}.conf", "/store.conf"), ("bind", folder / "certs", "/certs"),
                  ("volume", "common", "/keys"), ("volume", name, "/disk1"), ("bind", folder / name, "/disk2"),
                  ("bind", "/dev/null", "/run/engine")]
        (folder / f"{name}.conf").touch()
        return {"image": "store", "entrypoint": [f"/{name}"], "working_dir": f"/{name}",
                "ports": [{"target": port}, {"target": 1}],
                "volumes": [{"type": kind, "source": str(source), "target": path} for kind, source, path in mounts],
                "secrets": [{"source": "key"}]}

    (folder / "certs").mkdir()
    (folder / "certs/key").touch()
    said, target = draft({"n0": service("n0", 7001), "n1": service("n1", 7002)}, secrets={"key": {"file": f"{folder}/certs/key"}})
    assert all(each in said for each in ("mounted on /keys", "mounted on /run/engine", "a guess: port = 7002"))
    assert target["node"] == {"image": "./root", "data": ["/disk1", "/disk2"],
                              "mounts": {"/certs": "./certs", "/run/secrets/key": "./certs/key"}} | {
        node: {"hostname": name, "port": port, "entrypoint": [f"/{name}"], "workdir": f"/{name}",
               "mounts": {"/store.conf": f"./{name}.conf"}} for node, name, port in (("n1", "n0", 7001), ("n2", "n1", 7002))}


BUILT, PROXY = {"build": {"context": "."}}, {"proxy": {"image": "proxy"}}
IN_PROFILE = {name: {"image": "store", "profiles": ["cluster"]} for name in "ab"}


@pytest.mark.together
@pytest.mark.parametrize("services, flags, names", [
    ({"a": BUILT, "b": BUILT | {"image": "b"}, "c": {"image": "b"}}, "", ["a", "b", "c"]),
    ({"a": {"image": "store", "deploy": {"replicas": 2}}}, "", ["shop-a-1", "shop-a-2"]),
    ({"a": BUILT | {"depends_on": {"init": {"condition": "service_completed_successfully"}}}, "b": BUILT, "init": BUILT}, "",
     ["a", "b"]),
    (IN_PROFILE, "--profile cluster", ["a", "b"]), (IN_PROFILE, "--services b", ["b"])])
def test_the_nodes_are_found_beside_a_proxy(draft, services, flags, names):
    _, target = draft(services | PROXY, f"--image root {flags}")
    assert [target["node"][f"n{number + 1}"]["hostname"] for number in range(target["nodes"])] == names


@pytest.mark.together
@pytest.mark.parametrize("services, flags, remedy", [
    ({"a": BUILT, "b": BUILT}, "", "name the result with --image"), ({"a": BUILT}, "--image root", "--services"),
    (IN_PROFILE, "--image root", "--profile cluster"), ({"a": BUILT | {"scale": 51}}, "--image root", "1 to 50 nodes")])
def test_a_proxy_is_never_chosen_for_lack_of_other_nodes(draft, services, flags, remedy):
    assert remedy in draft(services | PROXY, flags, expect=BAD_INPUT)[0]


def after(condition, *names):
    return {"depends_on": {name: {"condition": f"service_{condition}"} for name in names}}


def roles_of(draft, services, flags):
    said, target = draft({name: {"image": "root"} | service for name, service in services.items()}, flags, client="")
    return said, target["role"]


@pytest.mark.together
def test_every_service_becomes_a_role(draft, folder, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(folder))
    config = {"Volumes": {"/db": {}}, "Healthcheck": {"Test": ["CMD", "ping"]}}
    save_archive(folder / "db.tar", [base_system("db")], config)
    (folder / "src").mkdir()
    (folder / "src/main.py").touch()
    said, target = draft({
        "db": {"image": "db.tar", "user": "db", "ports": [{"target": 5432}]},
        "migrate": BUILT | after("healthy", "db") | {"command": ["migrate"], "restart": "on-failure"},
        "Order_API": BUILT | after("completed_successfully", "migrate") | {
            "deploy": {"replicas": 2, "restart_policy": {"condition": "any"}}, "ports": [{"target": 80}], "cap_add": ["ALL"],
            "healthcheck": {"test": ["CMD-SHELL", "curl db"]}, "environment": {"DB": "db"}},
        "worker": BUILT | after("started", "db", "traces") | {
            "restart": "no", "volumes": [{"type": "bind", "source": str(folder / "src"), "target": "/app"}]},
        "traces": {"image": "traces"}, "debug": {"image": "debug", "profiles": ["tools"]},
    }, "--serving Order_API --without traces --image worker=root", client="")
    assert target["role"] == {
        "db": {"image": "./db.tar", "user": "db", "data": "/db", "ready": ["ping"]},
        "migrate": {"image": "./root", "job": True, "after": ["db"], "command": ["migrate"]},
        "orderapi": {"image": "./root", "nodes": 2, "serves_clients": True, "restart": True, "after": ["migrate"], "port": 80,
                     "aliases": ["Order_API"], "ready": ["/bin/sh", "-c", "curl db"], "environment": {"DB": "db"}},
        "worker": {"image": "./root", "after": ["db"], "mounts": {"/app": "./src"}}}
    assert all(each in said for each in ("the service traces", "the service debug", "of Order_API: cap_add", "draw, send"))
    assert target["rules"]["command"] == ["python3", "{folder}/my-test.py", "rules"] and (folder / "my-test.py").exists()


@pytest.mark.together
def test_a_role_waits_for_what_its_peers_and_left_out_services_wait_for(draft):
    services = {"init": {"image": "./root"}, "proxy": after("completed_successfully", "init"), "a": after("started", "proxy"),
                "b": after("started", "a"), "c": after("healthy", "a")}
    _, roles = roles_of(draft, services, "--serving a --without proxy")
    assert {name: role.get("after") for name, role in roles.items()} == {"init": None, "a": ["init"], "b": ["init"], "c": ["a"]}


@pytest.mark.together
def test_any_name_of_a_service_stays_a_host_name(draft, harness):
    names = ["api", "api1", "a-p-i", "client", "1", "a-service-with-a-very-long-name", "a-service-with-a-very-long-name-2"]
    _, roles = roles_of(draft, {name: {"scale": 2 if name == "api" else 1} for name in names}, "--serving api")
    assert sorted(role.get("hostname") or role.get("aliases", [name])[0] for name, role in roles.items()) == sorted(names)
    assert "the image has no command of its own" in harness("target check my.toml", expect=BAD_INPUT).text


@pytest.mark.together
@pytest.mark.parametrize("flags, remedy", [
    ("", "name those that clients talk to with --serving"), ("--serving web", "Its services are api, init, proxy, tool"),
    ("--serving api --without web", "correct --without"), ("--serving api --without api", "both --serving and --without"),
    ("--serving init", "does not keep running"), ("--serving tool", "--profile tools"),
    ("--serving api --image root", "--image SERVICE=root"),
    ("--serving api --image api=root", "lack their images: proxy (./proxy.tar)"),
    ("--serving api --without proxy", "docker compose build")])
def test_a_mistake_about_an_application_has_a_remedy(draft, folder, flags, remedy):
    services = {"api": BUILT | after("completed_successfully", "init"), "init": BUILT, "proxy": {"image": "./proxy.tar"},
                "tool": BUILT | {"profiles": ["tools"]}}
    assert remedy in draft(services, flags, expect=BAD_INPUT, client="")[0]
    assert not (folder / "my.toml").exists()

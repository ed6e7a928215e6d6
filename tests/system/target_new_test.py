"""`harness target new`. Images are tested in tests/harness/hosts/images, and Compose itself in tests/docs/images_test.py."""

import json
import os
import tomllib

import pytest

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


@pytest.mark.together
def test_the_services_of_one_image_become_nodes(harness, folder):
    def service(name):
        return {"image": "store:1", "command": ["serve", "$${HOME}"], "environment": {"ID": name, "a.b": "both"},
                "restart": "always",
                "healthcheck": {"test": ["CMD-SHELL", "ping"]}, "ports": [{"target": 6379}], "container_name": f"my-{name}",
                "volumes": [{"type": "volume", "target": "/db"}, {"type": "bind", "target": "/etc/store.conf"}]}

    (folder / "root").mkdir()
    services = {"a": service("a"), "b": service("b"), "web": {"image": "web"}}
    (folder / "compose.yaml").write_text(json.dumps({"services": services}))
    (folder / "docker-compose").write_text('#!/bin/sh\nexec cat "$2"\n')
    (folder / "docker-compose").chmod(0o755)
    said = harness("target new my.toml --compose compose.yaml --image root", PATH=f"{folder}:{os.environ['PATH']}").text
    assert all(each in said for each in ("the service web", "of a: restart", "mounted on /etc/store.conf"))
    target = tomllib.loads((folder / "my.toml").read_text())
    assert (target["nodes"], target["environment"], target["client"]) == (2, {"a.b": "both"}, {"protocol": "redis"})
    assert target["ready"] == {"in_image": True, "command": ["/bin/sh", "-c", "ping"]}
    assert target["node"] == {"image": "./root", "data": "/db", "port": 6379, "command": ["serve", "${{HOME}"]} | {
        node: {"hostname": name, "aliases": [f"my-{name}"], "environment": {"ID": name}}
        for node, name in (("n1", "a"), ("n2", "b"))}

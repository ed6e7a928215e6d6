"""Roles that run from images of their own, beside roles that run on the machine."""

import json

import pytest

from support.images import HAS_OTHER_USERS, REDIS_CONFIG, apply_corrections, base_system, redis_layers, save_archive
from support.programs import BAD_INPUT, INVALID, UNKNOWN, VALID, needs_faults, needs_simulated_targets

pytestmark = pytest.mark.slow
DID_NOT_START = 255
USER = "" if HAS_OTHER_USERS else 'user = "redis"'
RUN = "run --target app.toml --time-limit 2s --rate 20 --seed 1"
# The rule holds if the job has stored the text of its mounted file in the cache.
RULE = """[ "$(redis-cli -h cache -p 6390 get greeting)" = hello ] && echo '{{"rule":"greeted","examined":1}'"""


@pytest.fixture(scope="module")
def images(tmp_path_factory):
    made = tmp_path_factory.mktemp("images")
    save_archive(made / "redis.tar", redis_layers(), REDIS_CONFIG)
    save_archive(made / "tools.tar", [base_system("app")], {"Cmd": ["sh", "-c", "hostname; id -un; exec sleep 999"]})
    return made


@pytest.fixture(params=["--request-timeout 20s", "--sim"], ids=["real", "simulated"])
def world(request):
    if request.param == "--sim":
        needs_simulated_targets()
    return request.param


@pytest.fixture
def write_target(folder, images, monkeypatch):
    def write(syncs="always", **sections):
        lines = {"db": "", "idle": "", "job": ""} | sections
        (folder / "app.toml").write_text(f"""workloads = ["register"]\npromises = "linearizable"\nsettle_seconds = 0
client.protocol = "redis"\nrules.command = {json.dumps(["sh", "-c", RULE])}
[role.db]\nimage = "{images}/redis.tar"\nserves_clients = true\nafter = ["greet"]\naliases = ["primary"]\n{USER}
command = ["redis-server", "--appendonly", "yes", "--appendfsync", "{syncs}"]
ready = ["redis-cli", "-h", "primary", "ping"]\n{lines["db"]}
[role.cache]\ncommand = ["redis-server", "--port", "6390", "--save", "", "--protected-mode", "no"]\nsurvives = "nothing"
[role.greet]\nimage = "{images}/redis.tar"\njob = true\nmounts = {{ "/greeting" = "greeting.txt" }}\n{lines["job"]}
command = ["sh", "-c", "redis-cli -h cache -p 6390 set greeting $(cat /greeting)"]
[role.idle]\nimage = "{images}/tools.tar"\nnodes = 2\nuser = "app"\n{lines["idle"]}
""")

    needs_faults("cuts")
    monkeypatch.setenv("XDG_CACHE_HOME", str(images))
    (folder / "greeting.txt").write_text("hello")
    folder.chmod(0o755)
    return write


def test_each_role_runs_in_its_own_image(harness, write_target, world):
    write_target()
    assert "rule greeted" in harness(f"{RUN} --nemesis none {world}").text
    assert (harness.latest / "nodes/idle2.log").read_text().split() == ["idle2", "app"]


@pytest.mark.parametrize("syncs, verdict", [("always", VALID), ("no", INVALID)])
def test_a_power_cut_reaches_the_volume_of_a_role(harness, folder, write_target, world, syncs, verdict):
    needs_faults(*([] if world == "--sim" else ["disk"]))
    write_target(syncs)
    (folder / "cut.txt").write_text("@0.1s p0 register.write x via db\n@1s cut-power db idle1\n@1.1s restart db idle1\n")
    harness(f"{RUN} --schedule cut.txt {world}", expect=verdict)


def test_a_role_without_a_volume_gets_no_disk_faults(harness, write_target):
    needs_simulated_targets()
    write_target()
    harness(f"{RUN} --sim --nemesis disk --aim all --time-limit 6s", expect=(VALID, INVALID, UNKNOWN))
    faults = [each for each in harness.history() if each.get("effect") == "disk-bad"]
    assert {node for each in faults for node in each["value"]["nodes"]} == {"db"}


def test_a_check_corrects_the_section_of_a_role(harness, folder, write_target):
    needs_simulated_targets()
    write_target(db='port = 7777\ndata = "/tmp"')
    followed = []
    while "works" not in (checked := harness("target check --sim app.toml", expect=(0, BAD_INPUT, DID_NOT_START))).stdout:
        followed += apply_corrections(folder / "app.toml", checked.stdout + checked.stderr)
        assert 0 < len(followed) <= 2
    assert followed == ["[role.db] port = 6379", '[role.db] data = "/data"']


@pytest.mark.together
@pytest.mark.parametrize("change, message", [
    ({"idle": 'ready = ["curl"]'}, "role.idle.ready: the image has no program curl"),
    ({"idle": 'environment.HOME = "{data}"'}, "role.idle.image: the image declares no volume"),
    ({"idle": "serves_clients = true"}, "role.idle.image: the image exposes no port"),
    ({"idle": 'hostname = "one"'}, "several nodes cannot share it"),
    ({"idle": 'aliases = ["db"]'}, "db is already a name of db"),
    ({"job": 'data = "/data"'}, "role.greet.data: this field does not apply to a job"),
    ({"job": 'user = "postgres"'}, "role.greet.user: ")])
def test_a_mistake_in_a_role_with_an_image_is_named(harness, write_target, change, message):
    write_target(**change)
    assert message in harness(RUN, expect=BAD_INPUT).text

"""Runs the real Vagrant on the Vagrantfile, with a mock of `docker`, up to the point where a machine would start."""

import os
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest

from support.programs import TREE

pytestmark = [pytest.mark.slow, pytest.mark.skipif(not shutil.which("vagrant"), reason="needs vagrant")]

DOCKER = """#!/bin/sh
echo "$*" >>"$MOCK/calls"
case "$*" in
  build*) for context; do :; done; test -f "$context/Dockerfile" ;;
  "network create"*) echo "$3" >>"$MOCK/networks" ;;
  "network ls"*) cat "$MOCK/networks" ;;
  run*) echo "the mock starts nothing" >&2; exit 1 ;;
esac
"""


class Vagrant:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        shutil.copy(TREE / "Vagrantfile", folder)
        (folder / "cmake").symlink_to(TREE / "cmake")
        (folder / "networks").touch()
        for name, script in {"docker": DOCKER, "rsync": "#!/bin/sh\n"}.items():
            (folder / name).write_text(script)
            (folder / name).chmod(0o755)

    def run(self, *words: str, **variables: str) -> str:
        environment = {"PATH": f"{self.folder}:{os.environ['PATH']}", "HOME": str(self.folder), "MOCK": str(self.folder),
                       "VAGRANT_CHECKPOINT_DISABLE": "1", "VAGRANT_BOX_UPDATE_CHECK_DISABLE": "1",
                       "VAGRANT_SERVER_URL": (self.folder / "no-registry").as_uri(), **variables}
        # Vagrant probes ports to find a free one, so it gets a network of its own.
        return subprocess.run(["unshare", "--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec vagrant "$@"',
                               "sh", *words], cwd=self.folder, env=environment, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False).stdout

    def up(self, *words: str, **variables: str) -> None:
        output = self.run("up", *words, **variables)
        assert "the mock starts nothing" in output, output

    def calls(self, command: str) -> list[list[str]]:
        return [line.split() for line in (self.folder / "calls").read_text().splitlines() if line.startswith(command)]


@pytest.fixture
def vagrant(folder):
    return Vagrant(folder)


def test_one_machine_needs_no_box(vagrant):
    vagrant.up()
    [build], [run] = vagrant.calls("build"), vagrant.calls("run")
    assert run[-1] == build[build.index("--tag") + 1]
    assert "--security-opt=seccomp=unconfined" in run
    assert run[run.index("-p") + 1].startswith("127.0.0.1:")


def test_the_cluster_shares_one_network(vagrant):
    vagrant.up("n4", "n5")  # they start one after the other, so the mock's refusal of n4 ends the command
    vagrant.up("control")
    [network], [node, control] = vagrant.calls("network create"), vagrant.calls("run")
    assert {f"--network={network[2]}", "--ip=192.168.56.14", "--cap-add=NET_ADMIN"} <= set(node)
    assert {f"--network={network[2]}", "--ip=192.168.56.10"} <= set(control)


def test_a_box_replaces_the_image(vagrant, folder):
    """The box is for Docker, because no other provider has a mock."""
    contents = folder / "box"
    contents.mkdir()
    (contents / "metadata.json").write_text('{"provider": "docker"}')
    (contents / "Vagrantfile").write_text('Vagrant.configure("2") { |c| c.vm.provider("docker") { |d| d.image = "boxed" } }')
    with tarfile.open(folder / "own.box", "w:gz") as box:
        box.add(contents, ".")
    vagrant.up("--provider=docker", DYNAMOCS_BOX="own", DYNAMOCS_BOX_URL=str(folder / "own.box"))
    assert (folder / ".vagrant.d/boxes/own").is_dir()
    assert [run[-1] for run in vagrant.calls("run")] == ["boxed"]
    assert not vagrant.calls("build")


def test_all_machines_are_valid_with_a_box(vagrant):
    assert "validated successfully" in vagrant.run("validate", "--ignore-provider", DYNAMOCS_BOX="own")

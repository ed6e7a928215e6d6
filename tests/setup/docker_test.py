"""What docs/start/platforms.md and docs/guides/images.md say about Docker, with a real engine in a virtual machine.

The machine has no network device. Its user `student` owns a clone and may use Docker; `guest` may not.
"""

import json
import os
import re
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

import pytest

from support.ctest import SKIPPED
from support.images import compose_path, redis_layers, tar_of
from support.programs import BAD_INPUT, BUILD, INVALID, TREE, VALID, needs_program

pytestmark = pytest.mark.long("docker")
PLATFORMS = (TREE / "docs/start/platforms.md").read_text()
CLONE = "/home/student/clone"
IMAGE = "clone-dynamocs"  # as Compose names it
COMPOSE = "docker compose run --rm"
HARNESS_FAILED = 255
FAULTS_TOOK_EFFECT = re.compile(r" [1-9]\d* of \d+ faults? took effect")

BRIEFLY = "--time-limit 2s --nemesis-interval 0.5s --rate 20 --seed 7 --nemesis"
CUTS, POWER_LOSS, CLOCKS = (
    f"harness run --workload cart --nodes 3 {BRIEFLY} {fault}" for fault in ("partition", "power-loss", "clock"))
SIMULATED = "harness run --sim --target redis --workload counter --time-limit 1s --rate 20 --seed 7"
UNFILTERED, NO_APPARMOR = "--security-opt seccomp=unconfined", "--security-opt apparmor=unconfined"
UNCONFINED = f"{UNFILTERED} {NO_APPARMOR}"
# The flags of `docker run`, a command that is refused with them, and the flags that it must ask for.
CONTAINER_REMEDIES = {
    "partitions": (NO_APPARMOR, CUTS, UNFILTERED),
    "partitions-under-apparmor": (UNFILTERED, CUTS, NO_APPARMOR),
    "partitions-without-capabilities": (f"{UNCONFINED} --cap-drop ALL", CUTS, "--cap-add SETFCAP"),
    "disk-without-device": (UNCONFINED, POWER_LOSS, "--device /dev/fuse"),
    "disk-under-apparmor": (f"{UNFILTERED} --device /dev/fuse", POWER_LOSS, NO_APPARMOR),
    "clocks": ("", CLOCKS, "--cap-add SYS_PTRACE"),
    "virtual-time-under-apparmor": (UNFILTERED, SIMULATED, NO_APPARMOR),
    "clone-without-capabilities": (f"{UNCONFINED} --cap-drop ALL --volume {CLONE}:/dynamocs", CUTS, "--user 1000:1000")}
# What root does to forbid a command, that command, and the remedy that it must name.
MACHINE_REMEDIES = {
    "no-namespaces": ("sysctl user.max_user_namespaces=0", CUTS, "sysctl user.max_user_namespaces=10000"),
    "namespaces-for-root": ("sysctl kernel.unprivileged_userns_clone=0", CUTS, "sysctl kernel.unprivileged_userns_clone=1"),
    "no-fuse": ("systemctl stop sys-fs-fuse-connections.mount; modprobe -r fuse; rm -f /dev/fuse", POWER_LOSS, "modprobe fuse"),
    "fuse-for-root": ("chmod 600 /dev/fuse", POWER_LOSS, "chmod 666 /dev/fuse")}

QEMU = ["qemu-system-x86_64", "-nodefaults", "-nic", "none", "-display", "none", "-no-reboot", "-m", "4G", "-kernel", "kernel"]
KVM = ["-accel", "kvm", "-cpu", "host", "-smp", "2"]
# The emulated clock counts instructions, so that neither emulation nor a busy host causes time-outs. Emulated vector and
# string instructions are slow.
EMULATION = ["-accel", "tcg", "-icount", "shift=0", "-cpu", "max,-avx,-avx2,-aes,-pclmulqdq,-erms,-fsrm"]


def kvm_works(folder):
    """Some nested virtual machines have a /dev/kvm under which Linux hangs. This boots it until it misses its disk."""
    try:
        boot = subprocess.run([*QEMU, *KVM, "-append", "console=ttyS0 panic=-1", "-serial", "stdio"], cwd=folder, timeout=10,
                              stdin=subprocess.DEVNULL, capture_output=True)
    except subprocess.TimeoutExpired:
        return False
    return b"Unable to mount root fs" in boot.stdout


class Machine:
    """Boots what docker_machine.sh has made in `folder`. The machine sees the subfolder `share` as /share, by 9p."""

    def __init__(self, folder):
        self.folder, self.share = folder, folder / "share"
        # With random addresses, QEMU would translate each new process again.
        self.qemu = subprocess.Popen([
            *QEMU, *(KVM if kvm_works(folder) else EMULATION), "-initrd", "initrd", "-serial", "file:console.log",
            "-append", "root=/dev/vda rw console=ttyS0 panic=-1 quiet mitigations=off no5lvl norandmaps",
            "-drive", "file=disk,format=raw,if=virtio,cache=unsafe", "-device", "virtio-rng-pci",
            "-virtfs", "local,path=share,mount_tag=share,security_model=mapped-file", "-chardev", "stdio,id=commands",
            "-device", "virtio-serial-pci", "-device", "virtserialport,chardev=commands,name=commands"
        ], cwd=folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def answer(self):
        line = self.qemu.stdout.readline()
        assert line, "the machine has stopped:\n" + (self.folder / "console.log").read_text(errors="replace")
        return json.loads(line)

    def ask(self, command):
        print(json.dumps(command), file=self.qemu.stdin, flush=True)
        return self.answer()

    def __call__(self, script, expect=VALID, user="student", inside=CLONE):
        """Returns all that the script has printed, on one line."""
        __tracebackhide__ = True
        began = time.monotonic()
        code, output = self.ask(["setpriv", "--reuid", user, "--regid", user, "--init-groups", "--reset-env",
                                 "env", "--chdir", inside, "LANG=C.UTF-8", "timeout", "600", "bash", "-ec", script])
        print(f"{user}$ {script}\n{output}(exit code {code} after {time.monotonic() - began:.0f} s)")
        assert code == expect
        return " ".join(output.split())

    def as_root(self, script):
        return self(script, user="root", inside="/")


def make_machine(suite, folder):
    made = subprocess.run([TREE / "tests/setup/docker_machine.sh", suite, folder], stdout=subprocess.PIPE, text=True)
    if made.returncode == SKIPPED:
        pytest.skip(made.stdout)
    assert made.returncode == 0, made.stdout


def fill_share(folder):
    """The programs are built already, so the Dockerfile loses its four steps that download and compile."""
    (share := folder / "share").mkdir()
    subprocess.run([TREE / "cmake/tarball.sh", BUILD, share], check=True)
    shutil.copy(shutil.which("docker-compose", path=compose_path()), share)
    ignored = [f"--exclude=./{name}" for name in (TREE / ".dockerignore").read_text().split()]
    subprocess.run(["tar", "-C", TREE, *ignored, "-cf", share / "clone.tar", "."], check=True)

    root = folder / "installed"
    subprocess.run(["cmake", "--install", BUILD, "--prefix", root / "usr/local", "--component", "programs", "--strip"],
                   check=True)
    files = [file.relative_to(root) for file in root.rglob("*") if not file.is_dir()]  # Docker refuses a folder that comes twice
    subprocess.run(["tar", "-C", root, "--append", "-f", (folder / "base.tar").rename(share / "base.tar"), *files], check=True)
    steps, count = re.subn(r"(?m)^(COPY --from|RUN .*(apt-get|toolchain.sh|cmake --install))(.*\\\n)*.*",
                           "RUN mkdir -p /etc/sudoers.d", (TREE / "Dockerfile").read_text())
    assert count == 4
    (share / "Dockerfile").write_text(steps)


def build_image(machine):
    machine.as_root("""tar -C /usr/local --strip-components 1 -xf /share/dynamocs-*.tar.gz
                       install -D -t /usr/local/lib/docker/cli-plugins /share/docker-compose""")
    machine(f"mkdir {CLONE} && tar -C {CLONE} -xf /share/clone.tar && cp /share/Dockerfile {CLONE}", inside="/")
    machine("docker --version && docker import /share/base.tar debian:12")
    machine(f"docker build --tag {IMAGE} --tag {IMAGE}-faults --tag {IMAGE}-full .")


@pytest.fixture(scope="class")
def machine(request):
    for program in (QEMU[0], "patchelf"):
        needs_program(program)
    if os.uname().machine != "x86_64" or "VERSION_CODENAME=bookworm" not in Path("/etc/os-release").read_text():
        pytest.skip("the programs must be built on Debian 12 for x86-64")
    with tempfile.TemporaryDirectory(prefix="docker-", dir=os.environ.get("TMPDIR", "/var/tmp")) as folder:
        make_machine(request.cls.suite, Path(folder))
        fill_share(Path(folder))
        booted = Machine(Path(folder))
        try:
            booted.answer()
            build_image(booted)
            yield booted
        finally:
            booted.qemu.kill()
            booted.qemu.wait()


@pytest.fixture(scope="class")
def redis(machine):
    """Builds an image in the shape of the official one, and returns its name."""
    (context := machine.share / "redis").mkdir()
    for number, layer in enumerate(redis_layers()):
        (context / f"{number}.tar").write_bytes(tar_of(layer))
    (context / "Dockerfile").write_text("""FROM scratch\nADD 0.tar 1.tar /\nADD 2.tar /\nVOLUME /data\nWORKDIR /data\nEXPOSE 6379
ENTRYPOINT ["docker-entrypoint.sh"]\nCMD ["redis-server"]\n""")
    machine("docker build --tag redis:7 /share/redis")
    return "redis:7"


def documented(part):
    """The first `docker compose run` of platforms.md that has this part."""
    return next(each for each in re.findall(r"docker compose run [^`#\n]*", PLATFORMS) if part in each)


def expect_results(machine, inside):
    machine("test -s history.jsonl; test -s report.html; test -s nodes/n1.changes", inside=f"{inside}/store/latest")
    assert machine("find store -printf '%u\\n' | sort -u", inside=inside) == "student"


class WithDocker:
    """Each subclass has a machine of its own, so ctest can run them side by side."""

    def test_the_first_run_is_valid_and_its_files_belong_to_the_owner_of_the_clone(self, machine):
        said = machine(documented("harness run"))
        assert FAULTS_TOOK_EFFECT.search(said) and "shared memory mappings" not in said
        expect_results(machine, CLONE)

    @pytest.mark.parametrize("service, command", [("dynamocs-faults", CUTS), ("dynamocs-full", POWER_LOSS)],
                             ids=["network", "disk"])
    def test_a_run_works_on_a_9p_share(self, machine, service, command):
        machine.as_root(f"install -d -o student -g student /share/clone; cp {CLONE}/compose.yaml /share/clone")
        said = machine(f"{COMPOSE} {service} {command}", inside="/share/clone")
        assert FAULTS_TOOK_EFFECT.search(said) and "shared memory mappings" in said
        expect_results(machine, "/share/clone")

    def test_the_lab_rejects_the_starter_and_accepts_the_solution(self, machine):
        machine(f"{COMPOSE} dynamocs harness lab start 4 --language python --to work")
        check = f"{COMPOSE} dynamocs harness lab check --work work/04-two-carts"
        assert "milk is added at r1" in machine(check, expect=INVALID)
        machine("cp lab/04-two-carts/solutions/python/cart.py work/04-two-carts; echo milk >work/04-two-carts/prediction.txt")
        machine(check)

    def test_the_dashboard_and_the_nodes_are_reached_as_up_prints_it(self, machine):
        said = machine(f"""{documented("harness up")} >up.log 2>&1 &
            until grep -q ctrl-C up.log || ! kill -0 $!; do sleep 1; done
            cat up.log
            set +e
            curl --silent --show-error --fail http://127.0.0.1:8420/ | grep -o '<title>.*</title>'
            $(grep -o 'docker exec .* redis-cli' up.log | sed 's/ -it//') -p "$(grep -oP 'n1 \\K[0-9]+' up.log)" ping
            docker kill --signal INT $(docker ps --quiet)
            wait $!""")
        assert "if it was started with -p 127.0.0.1:8420:8420" in said and "<title>" in said and "PONG" in said

    def test_disk_faults_need_the_full_service(self, machine):
        assert f"{COMPOSE} dynamocs-full" in machine(f"{COMPOSE} dynamocs-faults {POWER_LOSS}", expect=BAD_INPUT)
        assert FAULTS_TOOK_EFFECT.search(machine(f"{COMPOSE} dynamocs-full {POWER_LOSS}"))

    def test_an_image_is_taken_by_its_name(self, machine, redis):
        assert "exporting" in machine(f"harness target new redis.toml --image {redis} --command 'redis-server --appendonly yes'")
        said = machine("harness target check redis.toml", expect=HARNESS_FAILED)
        assert 'user = "NAME"' in said and "exporting" not in said
        machine("""sed -i '1i user = "redis"' redis.toml; harness target check redis.toml""")
        run = "harness run --target redis.toml --time-limit 4s --nemesis-interval 1s --rate 50 --seed 7 --nemesis"
        machine(f"{run} kill")
        assert "writes were lost" in machine(f"{run} power-loss", expect=INVALID)

    def test_a_missing_image_is_told_from_an_engine_that_the_user_may_not_ask(self, machine, redis):
        new = "harness target new refused.toml --image"
        assert "pull or build it first" in machine(f"{new} redis:0", expect=BAD_INPUT)
        assert "join the group docker" in machine(f"{new} {redis}", expect=BAD_INPUT, user="guest", inside="/home/guest")

    def test_a_cluster_is_taken_from_a_compose_file(self, machine, redis):
        (machine.share / "cluster.yaml").write_text(f"""services:
  primary: {{image: "{redis}", user: redis, command: redis-server --repl-diskless-sync-delay 0, volumes: ["data:/data"]}}
  replica: {{image: "{redis}", user: redis, command: redis-server --replicaof primary 6379}}
volumes: {{data: {{}}}}
""")
        machine("harness target new cluster.toml --compose /share/cluster.yaml; harness target check cluster.toml")
        assert "2 nodes" in machine(f"harness run --target cluster.toml {BRIEFLY} none")

    def test_an_archive_runs_in_the_container_and_is_unpacked_once(self, machine, redis):
        machine(f"docker save --output redis.tar {redis}")
        assert "unpacking" in machine(f"{COMPOSE} dynamocs-faults harness target new saved.toml --image redis.tar")
        machine("""sed -i '1i user = "redis"' saved.toml""")
        check = "harness target check saved.toml"
        assert "unpacking" not in machine(f"{COMPOSE} dynamocs-faults {check}")
        confined = f"docker run --rm {UNFILTERED} --volume {CLONE}:/dynamocs {IMAGE} {check}"
        assert f"`{NO_APPARMOR}`" in machine(confined, expect=BAD_INPUT)

    @pytest.mark.parametrize("name", CONTAINER_REMEDIES)
    def test_the_flags_that_a_refusal_names_are_enough(self, machine, name):
        flags, command, remedy = CONTAINER_REMEDIES[name]
        if name not in self.needless_remedies:
            assert f"`{remedy}`" in machine(f"docker run --rm {flags} {IMAGE} {command}", expect=BAD_INPUT)
            flags += f" {remedy}"
        machine(f"docker run --rm {flags} {IMAGE} {command}")

    @pytest.mark.parametrize("name", MACHINE_REMEDIES)
    def test_the_command_that_a_refusal_names_is_enough(self, machine, name):
        forbid, command, remedy = MACHINE_REMEDIES[name]
        if name not in self.needless_remedies:
            machine.as_root(f"{forbid}; udevadm settle")
            try:
                assert f"`sudo {remedy}`" in machine(command, expect=BAD_INPUT)
            finally:
                machine.as_root(f"{remedy}; udevadm settle")
        machine(command)

    def test_the_lab_asks_for_a_user_in_a_container_without_capabilities(self, machine):
        lab = f"{IMAGE} sh -c 'cd /tmp && harness lab start 4 && harness lab check --work 04-two-carts'"
        assert "`--user 1000`" in machine(f"docker run --rm --cap-drop ALL {lab}", expect=HARNESS_FAILED)
        assert "milk is added at r1" in machine(f"docker run --rm --cap-drop ALL --user 1000 {lab}", expect=INVALID)


@pytest.mark.together
class TestDebian12(WithDocker):
    suite = "bookworm"
    needless_remedies = ("partitions-under-apparmor",)  # its AppArmor has no rules for user namespaces


@pytest.mark.together
class TestDebian13(WithDocker):
    suite = "trixie"
    needless_remedies = ("no-fuse",)  # FUSE is built into its kernel

"""Hosts for tests of ssh: each is an sshd in a network namespace of its own, with keys that are made here.

    cluster.py COUNT COMMAND…    runs the command with `--hosts FILE --ssh-config FILE` appended

It needs root. Everything happens in new network, mount and process namespaces, so nothing of it reaches the machine or
outlives the program. Each host has its own /var/tmp, and a monotonic clock that differs from the others.
"""

import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path

SKIPPED = 77
PATIENCE = 60.0  # seconds
USERS = {"root": 0, "admin": 61001, "guest": 61002}  # admin may use sudo, guest may not
NEEDED = ("ssh", "sshd", "ssh-keygen", "sudo", "ip", "iptables", "nft")
NAMESPACES = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]


def sh(*words: object) -> str:
    return subprocess.run([str(word) for word in words], check=True, stdout=subprocess.PIPE, text=True).stdout


def await_true(condition: Callable[[], object], what: str, patience: float = PATIENCE) -> None:
    deadline = time.monotonic() + patience
    while not condition():
        assert time.monotonic() < deadline, f"waited {patience} s in vain until {what}"
        time.sleep(0.05)


def isolate() -> Path:
    """Restarts this program in new namespaces. Returns only in the restarted program, with a temporary folder."""
    if os.getpid() == 1 and "SSH_TEST_FOLDER" in os.environ:
        return Path(os.environ["SSH_TEST_FOLDER"])
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    missing = [name for name in NEEDED if not shutil.which(name)]
    if missing or os.geteuid() != 0 or subprocess.run([*NAMESPACES, "true"], check=False).returncode != 0:
        print("skipped: this needs", f"{', '.join(missing)}, which bin/test --long installs" if missing
              else "root, with the right to make namespaces")
        sys.exit(SKIPPED)
    with tempfile.TemporaryDirectory(prefix="ssh-hosts-", dir="/tmp") as folder:
        os.chmod(folder, 0o755)
        inside = subprocess.run([*NAMESPACES, sys.executable, *sys.argv], check=False,
                                env={**os.environ, "SSH_TEST_FOLDER": folder})
    sys.exit(inside.returncode)


class Cluster:
    """Hosts db1, db2, … at 10.77.0.1, 10.77.0.2, … This process is at 10.77.0.254. Hosts cannot see `hidden` folders."""

    def __init__(self, folder: Path, count: int, hidden: Sequence[Path] = ()) -> None:
        self.folder = folder
        self.names = [f"db{number}" for number in range(1, count + 1)]
        self.config = folder / "ssh_config"
        self.hosts_file = folder / "hosts"
        self.known_hosts = folder / "known_hosts"
        self.make_users()
        for command in ("link set lo up", "link add hub type bridge", "address add 10.77.0.254/24 dev hub", "link set hub up"):
            sh("ip", *command.split())
        self.servers = [self.start_host(name, hidden) for name in self.names]
        self.known_hosts.write_text(
            "".join(f"{self.address(name)} {(folder / name / 'key.pub').read_text()}" for name in self.names))
        self.hosts_file.write_text("".join(f"{name}\n" for name in self.names))
        self.config.write_text(
            "".join(f"Host {name}\n  HostName {self.address(name)}\n" for name in self.names)
            + f"Host *\n  User admin\n  IdentityFile {folder}/key\n  IdentitiesOnly yes\n  IdentityAgent none\n"
            + f"  UserKnownHostsFile {self.known_hosts}\n  GlobalKnownHostsFile /dev/null\n  UpdateHostKeys no\n"
            + "  KexAlgorithms curve25519-sha256\n")
        for name in self.names:
            await_true(lambda: self.listens(name, 22), f"sshd listens on {name}")
        self.remember()

    def remember(self) -> None:
        """Takes the present state of the hosts as the one in which the harness must leave them."""
        self.before = {name: self.state(name) for name in self.names}

    def address(self, name: str) -> str:
        return f"10.77.0.{self.names.index(name) + 1}"

    def home(self, user: str) -> Path:
        return self.folder / "home" / user

    def flags(self) -> list[str]:
        return ["--hosts", str(self.hosts_file), "--ssh-config", str(self.config)]

    def make_users(self) -> None:
        """Mounts the test's own user database over the machine's, in this mount namespace only."""
        sh("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", "/run")
        os.mkdir("/run/sshd", 0o755)
        sh("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.folder / "key")
        for user, number in USERS.items():
            (self.home(user) / ".ssh").mkdir(parents=True)
            shutil.copy(self.folder / "key.pub", self.home(user) / ".ssh/authorized_keys")
            sh("chown", "-R", f"{number}:{number}", self.home(user))
        files = {
            "passwd": "".join(f"{user}:x:{n}:{n}::{self.home(user)}:/bin/bash\n" for user, n in USERS.items())
                      + "sshd:x:61003:61003::/run/sshd:/usr/sbin/nologin\n",
            "shadow": "".join(f"{user}:*:19000::::::\n" for user in USERS),
            "sudoers": "Defaults !fqdn, !syslog\nadmin ALL=(ALL) NOPASSWD: ALL\n",
            "hosts": f"127.0.0.1 localhost {socket.gethostname()}\n",
        }
        os.environ["HOME"] = str(self.home("root"))
        (self.folder / "etc").mkdir()
        for name, text in files.items():
            (self.folder / "etc" / name).write_text(text)
            sh("mount", "--bind", self.folder / "etc" / name, f"/etc/{name}")

    def start_host(self, name: str, hidden: Sequence[Path]) -> subprocess.Popen[bytes]:
        own = self.folder / name
        (own / "tmp").mkdir(parents=True)
        (own / "tmp").chmod(0o1777)
        sh("ip", "netns", "add", name)
        sh("ip", "link", "add", name, "master", "hub", "up", "type", "veth", "peer", "name", "eth0", "netns", name)
        for command in ("link set lo up", f"address add {self.address(name)}/24 dev eth0", "link set eth0 up"):
            sh("ip", "-n", name, *command.split())
        # Simulates a firewall rule that the host already had. The harness must leave it alone.
        self.on(name, "iptables", "-A", "INPUT", "-p", "udp", "--dport", "9", "-j", "DROP")
        sh("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", own / "key")
        (own / "sshd_config").write_text(
            f"HostKey {own}/key\nPidFile none\nUsePAM no\nStrictModes no\nPasswordAuthentication no\n"
            "KbdInteractiveAuthentication no\n")
        mounts = f"mount --bind {own}/tmp /var/tmp" + "".join(f" && mount -t tmpfs tmpfs '{path}'" for path in hidden)
        clock = ["unshare", "--time", f"--monotonic={1000 * (self.names.index(name) + 1)}", "--fork"]
        with open(own / "sshd.log", "wb") as log:
            return subprocess.Popen(
                ["ip", "netns", "exec", name, *(clock if Path("/proc/self/ns/time").exists() else []), "sh", "-c",
                 f"{mounts} && exec {shutil.which('sshd')} -D -e -f {own}/sshd_config"], stderr=log)

    def on(self, name: str, *words: object) -> str:
        """Runs a command in the host's network, without ssh."""
        return sh("ip", "netns", "exec", name, *words)

    def mount(self, name: str, *words: object) -> None:
        """Mounts something for one host alone."""
        sshd = min(pid for pid, (program, _) in self.processes(name).items() if program == "sshd")
        sh("nsenter", "--target", sshd, "--mount", "mount", *words)

    def replace(self, name: str, program: str, by: str = "") -> None:
        """Hides a program from a host, or puts another in its place."""
        self.mount(name, "--bind", sh("which", by).strip() if by else "/dev/null", sh("which", program).strip())

    def listens(self, name: str, port: int) -> bool:
        with socket.socket() as probe:
            probe.settimeout(1)
            return probe.connect_ex((self.address(name), port)) == 0

    def plug(self, name: str, plugged: bool) -> None:
        sh("ip", "link", "set", name, "up" if plugged else "down")

    def processes(self, name: str) -> dict[int, tuple[str, str]]:
        """The name and the state letter of each process of a host."""
        found = {}
        for pid in sh("ip", "netns", "pids", name).split():
            try:
                head, _, tail = Path(f"/proc/{pid}/stat").read_text().rpartition(") ")
            except OSError:  # the process has just ended
                continue
            found[int(pid)] = (head.partition("(")[2], tail[0])
        return found

    def rules(self, name: str) -> list[str]:
        """All of nftables, empty tables too, and the rules and chains of legacy iptables."""
        listed = self.on(name, "sh", "-ec", "nft --stateless list ruleset 2>&1; iptables-legacy-save; ip6tables-legacy-save")
        return [line for line in listed.splitlines() if line.startswith(("table", "\t", "-A", ":DYNAMOCS"))]

    def files(self, name: str) -> list[str]:
        return sorted(os.listdir(self.folder / name / "tmp"))

    def state(self, name: str) -> list[str]:
        """Lists the host's programs, files and firewall rules. Omits sshd, which the harness need not clean up."""
        programs = sorted(program for program, _ in self.processes(name).values() if not program.startswith("sshd"))
        return programs + self.files(name) + self.rules(name)

    def leftovers(self) -> dict[str, list[str]]:
        states = {name: self.state(name) for name in self.names}
        return {name: state for name, state in states.items() if state != self.before[name]}

    def await_clean(self) -> None:
        try:
            await_true(lambda: not self.leftovers(), "the hosts are as they were")
        except AssertionError:
            print(self.leftovers())
            raise


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    sys.exit(subprocess.run([*sys.argv[2:], *Cluster(isolate(), int(sys.argv[1])).flags()], check=False).returncode)

"""Builds container images from the programs of this machine, since tests reach no registry."""

import fcntl
import gzip
import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest

from support.programs import PROGRAMS, TREE, Harness, needs_program

ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}[os.uname().machine]
NOBODY = 65534
HAS_OTHER_USERS = os.geteuid() == 0 and Path("/proc/self/uid_map").read_text().split()[2] != "1"


def entry(name, content="", mode=0o755, owner=0, kind=tarfile.REGTYPE, target=""):
    info, data = tarfile.TarInfo(name), content.encode() if isinstance(content, str) else content
    info.size, info.mode, info.uid, info.gid, info.type, info.linkname = len(data), mode, owner, owner, kind, str(target)
    return info, data


def directory(name, **more):
    return entry(name, kind=tarfile.DIRTYPE, **more)


def symlink(name, target):
    return entry(name, kind=tarfile.SYMTYPE, target=target)


def tar_of(entries):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for info, data in entries:
            archive.addfile(info, io.BytesIO(data))
    return buffer.getvalue()


def installed(*programs):
    """The entries for these programs and their libraries, under the paths that they have on this machine.
    An image has no ld.so.cache, so a library that only the cache finds goes to /usr/lib."""
    files = set()
    for program in programs:
        needs_program(str(program))
        path = shutil.which(str(program))
        files |= {path, *re.findall(r"(/\S+) \(0x", subprocess.run(["ldd", path], capture_output=True, text=True).stdout)}
    places = {f"/usr/lib/{Path(file).name}" if ".so" in file and not file.startswith(("/lib", "/usr/lib")) else file: file
              for file in files}
    return [entry(place.lstrip("/"), Path(file).read_bytes()) for place, file in sorted(places.items())]


def busybox():
    needs_program("busybox")
    return Path(shutil.which("busybox")).read_bytes()


def base_system(user):
    """Like Alpine: a shell and its tools are links to one program. `user` has the id 999."""
    tools = "sh cat chown chmod find id hostname mkdir rm mv touch sleep grep sed ls stat env sync".split()
    return [entry("bin/busybox", busybox()), *(symlink(f"bin/{tool}", "/bin/busybox") for tool in tools),
            directory("tmp", mode=0o1777), entry("etc/group", f"root:x:0:\n{user}:x:999:\n"),
            entry("etc/passwd", f"root:x:0:0::/root:/bin/sh\n{user}:x:999:999::/home/{user}:/bin/sh\n")]


REDIS_ENTRY_POINT = """#!/bin/sh
set -e
if [ "$1" = redis-server ] && [ "$(id -u)" = 0 ]; then
  find . ! -user redis -exec chown redis {} +
  exec /usr/bin/setpriv --reuid redis --regid redis --clear-groups "$0" "$@"
fi
[ "$1" != redis-server ] || set -- "$@" --protected-mode no
exec "$@"
"""
REDIS_CONFIG = {"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["redis-server"], "WorkingDir": "/data", "Volumes": {"/data": {}},
                "ExposedPorts": {"6379/tcp": {}}, "Env": ["PATH=/usr/local/bin:/usr/bin:/bin", "FROM_IMAGE=yes"]}


def redis_layers():
    """Shaped like the official image, whose entry point changes owners and drops its privileges."""
    return [base_system("redis"), installed("redis-server", "redis-cli", "/usr/bin/setpriv"),
            [entry("usr/local/bin/docker-entrypoint.sh", REDIS_ENTRY_POINT), directory("data", owner=999)]]


def digest_of(data):
    return hashlib.sha256(data).hexdigest()


def config_of(tars, config, architecture):
    layers = {"type": "layers", "diff_ids": [f"sha256:{digest_of(tar)}" for tar in tars]}
    return json.dumps({"architecture": architecture, "os": "linux", "config": config, "rootfs": layers}).encode()


def save_archive(file, layers, config=None, architecture=ARCHITECTURE, name="example:1"):
    """Writes what `docker save` wrote before version 25."""
    tars = [tar_of(layer) for layer in layers]
    parts = {f"{number}/layer.tar": tar for number, tar in enumerate(tars)}
    settings = config_of(tars, config, architecture)
    manifest = [{"Config": f"{digest_of(settings)}.json", "RepoTags": [name], "Layers": list(parts)}]
    parts |= {manifest[0]["Config"]: settings, "manifest.json": json.dumps(manifest)}
    file.write_bytes(tar_of(entry(*part) for part in parts.items()))
    return file


def save_layout(folder, layers_by_architecture):
    """Writes an OCI layout with compressed layers, and an index of the images for several machines."""
    (folder / "blobs/sha256").mkdir(parents=True)

    def blob(content, **more):
        data = content if isinstance(content, bytes) else json.dumps(content).encode()
        (folder / "blobs/sha256" / digest_of(data)).write_bytes(data)
        return {"digest": f"sha256:{digest_of(data)}", "size": len(data), **more}

    images = []
    for architecture, layers in layers_by_architecture.items():
        tars = [tar_of(layer) for layer in layers]
        manifest = {"config": blob(config_of(tars, {}, architecture)), "layers": [blob(gzip.compress(tar)) for tar in tars]}
        images.append(blob(manifest, platform={"os": "linux", "architecture": architecture}))
    (folder / "index.json").write_text(json.dumps({"manifests": [blob({"manifests": images})]}))
    (folder / "oci-layout").write_text('{"imageLayoutVersion": "1.0.0"}')
    return folder


def harness_without_root(folder, with_fuse=False):
    """Call it after the test has written its files. `with_fuse` gives the user a /dev/fuse of the usual mode."""
    if os.geteuid() != 0:
        return Harness(folder)
    if not HAS_OTHER_USERS:
        pytest.skip("there is no other user")
    (folder / "bin").mkdir()
    for program in ("harness", "harness-faults", "harness-image"):
        shutil.copy(PROGRAMS / program, folder / "bin")
    start = f'exec setpriv --reuid {NOBODY} --regid {NOBODY} --clear-groups {folder}/bin/harness "$@"'
    if with_fuse and os.stat("/dev/fuse").st_mode & 0o666 != 0o666:
        device = "mount -t tmpfs fuse /mnt && mknod -m 666 /mnt/fuse c 10 229 && mount --bind /mnt/fuse /dev/fuse && umount /mnt"
        start = f"""exec unshare --mount sh -c '{device} && {start}' sh "$@\""""
    (folder / "as-user").write_text(f"#!/bin/sh\nexport HOME={folder} XDG_CACHE_HOME= PATH=/usr/bin:/bin\n{start}\n")
    (folder / "as-user").chmod(0o755)
    subprocess.run(["chown", "-R", f"{NOBODY}:{NOBODY}", folder], check=True)
    return Harness(folder, folder / "as-user")


def compose_path():
    """Returns a PATH with Docker Compose."""
    tools = TREE / "build/conda/compose"
    tools.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{tools}.lock", "w") as lock:  # tests run side by side
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (tools / "bin").is_dir():
            needs_program("micromamba")
            subprocess.run(["micromamba", "create", "-y", "-q", "-p", tools, "-c", "conda-forge", "docker-compose"], check=True)
    return f"{tools}/bin:{os.environ['PATH']}"


def write_empty_engines(folder):
    """Writes a Docker and a Podman that have no images, to take the place of the machine's on the PATH."""
    for engine in ("docker", "podman"):
        (folder / engine).write_text('#!/bin/sh\n[ "$1" = version ]\n')
        (folder / engine).chmod(0o755)


def apply_corrections(file, printed):
    """Changes the lines of a target file as `target check` has printed them. Returns those lines."""
    lines = re.findall(r"^    under (\[[\w.]+\]): ((\w+) = .*)", printed, re.MULTILINE)
    text = file.read_text()
    for section, line, field in lines:
        before, _, rest = text.partition(f"\n{section}\n")
        own, *others = re.split(r"(?m)^(?=\[)", rest, maxsplit=1)
        text = f"{before}\n{section}\n{line}\n" + re.sub(rf"(?m)^{field} = .*\n", "", own) + "".join(others)
    file.write_text(text)
    return [f"{section} {line}" for section, line, _ in lines]

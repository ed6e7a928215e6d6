#!/usr/bin/env bash
# docker_machine.sh SUITE FOLDER: makes the virtual machine of docker_test.py, a Debian with Docker and AppArmor. Needs root.
#
# It writes `kernel`, `initrd` and `disk` for QEMU, and `base.tar`, which stands for the image debian:12 with the
# Dockerfile's packages. None of them has a file of this project.
#
# If that cannot be done on this machine, prints what is missing and exits 77.
set -euo pipefail
tree=$(readlink -f "${0%/*}/../..") suite=$1 folder=$2 root=$2/root PATH=$PATH:/usr/sbin
# shellcheck source=tests/setup/debian.sh
. "$tree/tests/setup/debian.sh"
[[ $EUID == 0 ]] || cannot "only root may fill a folder with another Debian"
[[ $(type -P mmdebstrap) ]] || cannot "there is no mmdebstrap (bin/test --long docker installs it)"
find_mirror

# Compiling in an emulated machine is too slow. So compilers are left out, and libraries take the place of their headers.
mapfile -t wanted < <(awk '($1 == "run" || $1 == "lab") && $2 !~ /^(binutils|lld|ninja|pkg-config)/ {print $2}' \
  "$tree/cmake/debian-packages.txt")
packages=$({
  printf '%s\n' "${wanted[@]}"
  printf '%s\n' "${wanted[@]}" | grep -e '-dev$' | xargs apt-cache depends --important | awk '$1 == "Depends:" {print $2}'
} | grep -v -e '-dev$' -e '^<' | xargs)
minimal=(mmdebstrap --variant=apt --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/'{doc,man,locale,info}'/*')
"${minimal[@]}" --include="passwd $packages" bookworm "$folder/base.tar" "$mirror"
"${minimal[@]}" "$suite" "$root" "$mirror"

mkdir -p "$root"/{etc/initramfs-tools/conf.d,share}
echo MODULES=list >"$root/etc/initramfs-tools/conf.d/few"
printf '%s\n' virtio_pci virtio_blk virtio_console ext4 crc32c_generic >"$root/etc/initramfs-tools/modules"
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d" # the engine starts only in the machine

# Each line on the virtual port is a command in JSON. The answer has its exit code and its output.
install /dev/stdin "$root/usr/local/sbin/commands" <<'END'
#!/usr/bin/python3
import json, subprocess
port = open("/dev/virtio-ports/commands", "r+b", buffering=0)
answers = open(port.fileno(), "w", buffering=1)
print(json.dumps([0, "ready"]), file=answers)
for line in open(port.fileno()):
    done = subprocess.run(json.loads(line), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    print(json.dumps([done.returncode, done.stdout.decode(errors="replace")]), file=answers)
END
mkdir -p "$root/etc/systemd/system"
cat >"$root/etc/systemd/system/commands.service" <<'END'
[Unit]
After=docker.service
RequiresMountsFor=/share
FailureAction=poweroff-immediate
[Service]
ExecStart=/usr/local/sbin/commands
StandardError=journal+console
Environment=LANG=C.UTF-8
TasksMax=infinity
[Install]
WantedBy=multi-user.target
END

export engine=docker.io
[[ $suite == bookworm ]] || engine+=' docker-cli docker-buildx'
# The second line of packages is for the tarball of the harness.
# shellcheck disable=SC2016
in_debian "$root" 'apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends -o Dpkg::Options::=--force-confold \
    linux-image-amd64 zstd systemd-sysv udev dbus procps passwd apparmor curl $engine \
    python3 iproute2 iptables libarchive13 libevent-2.1-7
  apt-get clean
  useradd --create-home --uid 1000 --groups docker student
  useradd --create-home --uid 1001 guest
  systemctl mask apt-daily.timer apt-daily-upgrade.timer getty@tty1.service serial-getty@ttyS0.service
  systemctl enable commands.service'
echo machine >"$root/etc/hostname"
echo '127.0.0.1 localhost machine' >"$root/etc/hosts"
: >"$root/etc/resolv.conf"
printf '%s\n' '/dev/vda / ext4 defaults 0 0' 'share /share 9p trans=virtio,msize=512000 0 0' >"$root/etc/fstab"
# An emulated machine on a busy host may need longer than systemd's 90 s.
printf '%s\n' DefaultTimeoutStartSec=900 DefaultDeviceTimeoutSec=900 >>"$root/etc/systemd/system.conf"

cp "$root"/boot/vmlinuz-* "$folder/kernel"
cp "$root"/boot/initrd.img-* "$folder/initrd"
mke2fs -q -t ext4 -d "$root" "$folder/disk" 8G
rm -rf --one-file-system "$root"

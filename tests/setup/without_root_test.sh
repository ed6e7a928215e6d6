#!/usr/bin/env bash
# Builds and runs the harness as an ordinary user, on a fresh Debian that has only ip, iptables and micromamba. The compiler
# and the libraries are the newest of conda-forge, with glibc 2.34, and without the optional ones. Takes minutes, and 6 GB.
#
#   without_root_test.sh TREE
#
# If the test cannot run on this machine, prints what is missing and exits 77.
set -euo pipefail
tree=$(readlink -f "$1")
# shellcheck source=tests/setup/debian.sh
. "$tree/tests/setup/debian.sh"
[[ $HOSTTYPE == x86_64 && $(type -P micromamba) ]] || cannot "it needs micromamba on x86-64"

folder=$(mktemp -d "${TMPDIR:-/var/tmp}/debian-XXXXXX")
trap 'rm -rf --one-file-system "$folder"' EXIT
machine=$folder/machine
make_debian bookworm "$machine"
in_debian "$machine" 'apt-get install --yes --no-install-recommends iproute2 iptables >/dev/null; useradd --create-home student'
add_micromamba "$machine"
mkdir "$machine/home/student/dynamocs"
tar -C "$tree" --exclude=./build --exclude=./store --exclude=./.git -c . | tar -C "$machine/home/student/dynamocs" -x

cat >"$machine/steps" <<'STEPS'
cd ~/dynamocs
bin/harness run --workload cart --nemesis partition --time-limit 5s
bin/harness run --sim --time-limit 5s
bin/harness check
bin/harness fuzz reconcile --kind counter --histories 50
bin/harness run --nemesis power-loss 2>&1 | grep libfuse3
bin/harness run --nemesis slow-links 2>&1 | grep libnetfilter
bin/harness lab start 6 --to ~/work
cd ~/work/* && cp ~/dynamocs/lab/06-*/solutions/python/homes.py . && ~/dynamocs/bin/harness lab check
STEPS
in_debian "$machine" 'chown -R student /home/student; runuser -u student -- bash -eux /steps'

#!/usr/bin/env bash
# confined_test.sh TREE HARNESS: tries the README's first command, other faults and the lab in each kind of confinement
# (confined.sh). Each must work, or name the remedy for that place and no other. Prints the messages, to be read.
set -euo pipefail
tree=$(readlink -f "$1") programs=$(dirname "$(readlink -f "$2")")
confined=$tree/tests/setup/confined.sh
"$confined" user unshare --map-root-user true || { echo "not tried: needs root, and user namespaces for all" && exit 77; }

# An ordinary user may be unable to read the tree.
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
mkdir "$folder"/{bin,lab}
cp "$programs"/{harness,harness-faults,harness-lab,dynamo-node} "$folder/bin"
cp -r "$tree/lab/04-two-carts" "$folder/lab"
chmod -R a+rX "$folder"
PATH=$folder/bin:/usr/bin:/bin

# says TRAITS CODE WORDS COMMAND
says() {
  local status=0 told remedy
  cd "$(mktemp -d -p "$folder")" && chown 1234 . && chmod "${mode:-777}" .
  told=$("$confined" "$1" sh -c "$4" 2>&1 | tr -s ' \n' ' ') || status=$?
  printf '%s: %s\n  exit %s: %s\n' "$1" "$4" "$status" "${told:0:500}"
  [[ $status == "$2" && $told == *"$3"* ]] || { echo "FAILED: expected exit $2 and \"$3\" in: $told" && exit 1; }
  for remedy in --security-opt --cap-add --device sysctl; do
    [[ $3 == *"$remedy"* || $told != *"$remedy"* ]] || { echo "FAILED: $remedy is no remedy here" && exit 1; }
  done
}
run="harness run --workload cart --time-limit 2s --nemesis-interval 1s --rate 50 --seed 7 --nemesis"
lab="harness lab start 4 >/dev/null && cd 04-two-carts && harness lab check --time 10m"
cuts="rootless: user namespace, 5 network namespaces"

says user 0 "$cuts" "$run partition"
says container,user 0 "$cuts" "$run partition"
mode=700 says container 0 "$cuts" "$run partition" # root, in the private folder of another user
says container,seccomp 254 "Start the container with \`--security-opt seccomp=unconfined\`" "$run partition"
says container,seccomp,no-capabilities 254 "--security-opt seccomp=unconfined" "$run partition"
says container,seccomp 0 "no violation" "$run partition --sim"
says container,no-capabilities 254 "--cap-add SETFCAP" "$run partition"
says seccomp,user 254 "--security-opt seccomp=unconfined; systemd" "$run partition"
says ubuntu,user 254 "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0\`." "$run partition"
says container,ubuntu 254 "sysctl kernel.apparmor_restrict_unprivileged_userns=0\` on the container's host" "$run partition"
says hardened,user 254 "sudo sysctl kernel.unprivileged_userns_clone=1" "$run partition"
says no-user-namespaces 254 "sudo sysctl user.max_user_namespaces=" "$run partition"
says no-iptables 254 "Install the package iptables" "$run partition"

says container,seccomp 254 "--security-opt seccomp=unconfined" "$run bad-network"
says ubuntu,user,fuse-666 254 "sysctl kernel.apparmor_restrict_unprivileged_userns=0" "$run power-loss"
says user 254 "sudo modprobe fuse" "$run power-loss"
says user,fuse-600 254 "has mode 600, so this user may not open it. Run \`sudo chmod 666 /dev/fuse\`" "$run power-loss"
says container 254 "--device /dev/fuse" "$run power-loss"
if harness-faults probe disk; then
  says container,fuse-666 254 "--security-opt apparmor=unconfined" "$run power-loss"
  says container,fuse-666,unconfined 0 "" "harness-faults probe disk"
fi
if harness-faults probe clock; then says container,seccomp 254 "--cap-add SYS_PTRACE" "$run clock"; fi

simulated="harness run --sim --target redis --workload counter --time-limit 1s --rate 20 --seed 7"
says container,seccomp 254 "--cap-add SYS_PTRACE" "$simulated"
says container 254 "--security-opt apparmor=unconfined\` (Docker, Podman), or by \`docker compose run --rm dynamocs-faults" "$simulated"
says ubuntu,user 254 "sysctl kernel.apparmor_restrict_unprivileged_userns=0" "$simulated"
says container,unconfined 0 "no violation" "$simulated"

for traits in container,seccomp container,user ubuntu,user; do says $traits 1 "milk is added at r1" "$lab"; done
says container,no-capabilities 255 "--user" "$lab"
says no-user-namespaces 255 "as an ordinary user" "$lab"

#!/bin/bash
# Runs a recipe of docs/guides/fuzzing.md unchanged, and expects `merge` to report a planted bug with a shrunk schedule.
# Usage: recipes_test.sh HARNESS PAGE parallel|ssh|slurm
#
# The test runs in network, mount and PID namespaces of its own. So the test's servers cannot be reached from outside,
# and they end when the test ends.
set -euo pipefail
# shellcheck source=tests/harness/search/fuzz/checks.sh
source "$(dirname "$0")/checks.sh"
harness=$(realpath "$1") page=$(realpath "$2") recipe=$3
PATH=$(dirname "$harness"):$PATH:/usr/sbin

skip() {
  echo "skipped: $*"
  exit 77
}

# Runs the bash block below the given heading of the page, and sets $output. Ignores the exit code, which is 1 if the
# search finds the bug.
run_recipe() {
  local commands
  commands=$(awk -v heading="### $1" '/^#/ { here = $0 == heading } /^```$/ { on = 0 } on; here && /^```bash$/ { on = 1 }' "$page")
  [[ -n $commands ]] || fail "$page has no commands below \"$1\""
  output=$(bash -c "$commands" 2>&1) || true
  echo "$output"
}

expect_bug_in_all_ranges() {
  [[ $output == *"$((ranges * size)) seeds in $ranges searches"* && $output != *missing* ]] ||
    fail "merge did not get the results of all ranges"
  expect_shrunk "$output"
}

# Starts sshd at 10.0.0.2, in a network namespace of its own, where root's home is $scratch/remote.
start_sshd() {
  mkdir "$scratch/remote" /run/sshd
  printf '%s\n' "root:x:0:0::$scratch/remote:/bin/bash" "sshd:x:65533:65534::/run/sshd:/bin/false" >"$scratch/passwd"
  mount --bind "$scratch/passwd" /etc/passwd
  ssh-keygen -q -t ed25519 -N '' -f "$scratch/host_key"
  ssh-keygen -q -t ed25519 -N '' -f "$scratch/user_key"
  echo "10.0.0.2 $(cat "$scratch/host_key.pub")" >"$scratch/known_hosts"
  cat >"$scratch/sshd_config" <<EOF
ListenAddress 10.0.0.2
HostKey $scratch/host_key
AuthorizedKeysFile $scratch/user_key.pub
StrictModes no
PasswordAuthentication no
SetEnv PATH=$(dirname "$harness"):/usr/bin:/bin
EOF
  cat >"$scratch/ssh_config" <<EOF
Host node1
HostName 10.0.0.2
IdentityFile $scratch/user_key
UserKnownHostsFile $scratch/known_hosts
BatchMode yes
EOF
  ip netns add node1
  ip link add to-node1 type veth peer name eth0 netns node1
  ip address add 10.0.0.1/24 dev to-node1
  ip link set to-node1 up
  ip -n node1 address add 10.0.0.2/24 dev eth0
  ip -n node1 link set eth0 up
  ip netns exec node1 /usr/sbin/sshd -D -f "$scratch/sshd_config" -E "$scratch/sshd.log" &
  export PARALLEL_SSH="ssh -F $scratch/ssh_config"
  await ssh -F "$scratch/ssh_config" node1 true
}

node_is_idle() { [[ $(sinfo --noheader --format %t) == idle ]]; }
queue_is_empty() { [[ -z $(squeue --noheader) ]]; }

# Starts a cluster of one node with two processors.
start_slurm() {
  mkdir "$scratch/state" "$scratch/spool"
  hostname localhost
  ip address add 10.0.0.1/32 dev lo # Slurm resolves no name on a host that has only 127.0.0.1
  export SLURM_CONF=$scratch/slurm.conf
  cat >"$SLURM_CONF" <<EOF
ClusterName=test
SlurmctldHost=localhost
SlurmUser=root
AuthType=auth/none
CredType=cred/none
ProctrackType=proctrack/linuxproc
SelectType=select/cons_tres
SlurmdParameters=config_overrides
StateSaveLocation=$scratch/state
SlurmdSpoolDir=$scratch/spool
NodeName=localhost CPUs=2
PartitionName=all Nodes=ALL Default=YES
EOF
  slurmctld -D >"$scratch/slurmctld.log" 2>&1 &
  slurmd -D >"$scratch/slurmd.log" 2>&1 &
  await node_is_idle
}

# Slurm signals every process of a task that is cancelled. The search must not mistake a signalled worker for a crashed
# worker.
expect_cancelled_task_to_be_missing() {
  local job
  job=$(sbatch --parsable --wrap "harness fuzz --workload cart --nemesis kill --runs 1000000 --jobs 2 --store cancelled")
  await has_progress cancelled
  scancel "$job"
  await queue_is_empty
  expect 2 missing harness fuzz merge cancelled
  echo "$output"
}

if [[ -z ${RECIPE_SCRATCH:-} ]]; then
  [[ $(id -u) == 0 ]] || skip "only root can run this test"
  unshare --mount --net --pid --uts --fork --mount-proc true || skip "namespaces cannot be made here"
  case $recipe in
    parallel) programs=(parallel) ;;
    ssh) programs=(parallel sshd rsync) ;;
    slurm) programs=(slurmctld slurmd sbatch) ;;
    *) fail "there is no recipe \"$recipe\"" ;;
  esac
  for program in "${programs[@]}"; do
    [[ -n $(type -P "$program") ]] || skip "$program is not installed; bin/test --long installs it"
  done
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  RECIPE_SCRATCH=$scratch unshare --mount --net --pid --uts --fork --mount-proc --kill-child "$0" "$@"
  exit
fi

# From here on the script runs inside the namespaces.
scratch=$RECIPE_SCRATCH
trap '(($? == 0)) || tail -n 20 "$scratch"/*.log' EXIT
mount -t tmpfs tmpfs /run
ip link set lo up
mkdir "$scratch/work"
cd "$scratch/work"
export HOME=$scratch flags='--workload cart --nemesis kill --bug persist-late' ranges=4 size=5

case $recipe in
  parallel)
    run_recipe "GNU parallel"
    expect_bug_in_all_ranges
    ;;
  ssh)
    start_sshd
    echo 2/node1 >hosts.txt
    run_recipe "GNU parallel over ssh"
    expect_bug_in_all_ranges
    [[ -d $scratch/remote/.parallel ]] || fail "no task ran on the host"
    [[ -z $(find "$scratch/remote" -name search.json) ]] || fail "results were left on the host"
    ;;
  slurm)
    start_slurm
    run_recipe Slurm
    expect_bug_in_all_ranges
    expect_cancelled_task_to_be_missing
    ;;
esac

#!/usr/bin/env bash
# vagrant_control.sh ADDRESS…: prepares the control machine of the Vagrant cluster. Afterwards ssh knows the nodes at
# these addresses as n1, n2, …, and logs in as $NODE_USER (or vagrant) with $PRIVATE_KEY. The file ~/hosts lists them.
set -euo pipefail
umask 077

mkdir -p ~/.ssh
printf '%s\n' "${PRIVATE_KEY:?}" >~/.ssh/cluster_key
# The nodes have just been made, on a network of their own, so the keys that they show now are trusted.
ssh-keyscan -t ed25519 "$@" >~/.ssh/cluster_known_hosts || true
for address; do
  grep -q "^$address " ~/.ssh/cluster_known_hosts || { echo "no node answers at $address: bring the nodes up first" >&2 && exit 1; }
done
: >~/hosts
: >~/.ssh/cluster_config
number=0
for address; do
  name=n$((++number))
  echo "$name" >>~/hosts
  cat >>~/.ssh/cluster_config <<CONFIG
Host $name
  HostName $address
  User ${NODE_USER:-vagrant}
  IdentityFile ~/.ssh/cluster_key
  UserKnownHostsFile ~/.ssh/cluster_known_hosts
CONFIG
done
grep -qsx 'Include cluster_config' ~/.ssh/config || echo 'Include cluster_config' >>~/.ssh/config

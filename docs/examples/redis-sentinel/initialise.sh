#!/bin/sh
# initialise.sh IP:PORT,IP:PORT,…: has the sentinels watch the first server. Fails until all replicas follow it and all
# sentinels know each other, and is safe to repeat. It is repeated for every seed of a search, so it starts few programs.
set -eu
first=${1%%,*} last=${1##*,}
IFS=,
# shellcheck disable=SC2086
set -- $1
replicas=$(($# - 1))

sentinel_of() { redis-cli -h "${1%:*}" -p 26379 info sentinel; }

# expect TEXT PATTERN
expect() {
  # shellcheck disable=SC2254
  case $1 in *$2*) ;; *) echo "still waiting for $2" && return 1 ;; esac
}

# An earlier attempt has configured all sentinels if it got to the last one.
state=$(sentinel_of "$last")
if ! expect "$state" name=main; then
  # The replicas come first, because a sentinel looks for new ones only every 10 s.
  redis-cli -h "${first%:*}" -p "${first#*:}" info replication | grep -c state=online | grep -x $replicas
  for node; do
    redis-cli -h "${node%:*}" -p 26379 <<END | grep OK
sentinel monitor main ${first%:*} ${first#*:} $(($# / 2 + 1))
sentinel set main down-after-milliseconds 1000 failover-timeout 2000
END
  done
  sleep 2.25 # sentinels announce themselves every 2 s
fi
ready="status=ok,*,slaves=$replicas,sentinels=$#"
expect "$state" "$ready"
for node; do expect "$(sentinel_of "$node")" "$ready"; done

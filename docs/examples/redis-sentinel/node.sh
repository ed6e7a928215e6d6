#!/bin/sh
# node.sh DATA IP:PORT ALL: runs a Redis server. ALL lists IP:PORT of every node, separated by commas. The first begins as
# the primary, and the others as its replicas.
set -eu
data=$1 address=$2 first=${3%%,*}
count=$(echo "$3" | tr , ' ' | wc -w)

# A server takes its role from this file at every start. The sentinels have it rewritten when they change the role.
if [ ! -s "$data/redis.conf" ]; then
  { [ "$address" = "$first" ] || echo "replicaof ${first%:*} ${first#*:}"; } >"$data/redis.conf"
fi

# A primary that was replaced while it was down comes back as a primary. Clients that ask the sentinels would avoid it, but
# ours try every node. So it must refuse writes unless it and its replicas are a majority.
exec redis-server "$data/redis.conf" --bind "${address%:*}" --port "${address#*:}" --protected-mode no --dir "$data" \
  --save '' --appendonly yes --appendfsync always --repl-diskless-sync-delay 0 --min-replicas-to-write $((count / 2))

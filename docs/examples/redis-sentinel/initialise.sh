#!/bin/sh
# initialise.sh IP:PORT,IP:PORT,…: makes the first server the primary of the others, and has the sentinels watch it.
# Fails until all know each other, and is safe to repeat.
set -eu
nodes=$(echo "$1" | tr , ' ')
first=${1%%,*}
count=$(echo "$nodes" | wc -w)

for node in $nodes; do
  server="redis-cli -e -h ${node%:*} -p ${node#*:}"
  sentinel="redis-cli -e -h ${node%:*} -p 26379"
  [ "$node" = "$first" ] || $server replicaof "${first%:*}" "${first#*:}"
  $sentinel sentinel get-master-addr-by-name main | grep -q . ||
    $sentinel sentinel monitor main "${first%:*}" "${first#*:}" $((count / 2 + 1))
  $sentinel sentinel set main down-after-milliseconds 1000 failover-timeout 2000
done
for node in $nodes; do
  redis-cli -h "${node%:*}" -p 26379 sentinel ckquorum main | grep "OK $count usable"
done
redis-cli -h "${first%:*}" -p "${first#*:}" info replication | grep "connected_slaves:$((count - 1))"

#!/bin/sh
# initialise.sh IP:PORT,IP:PORT,…: has the sentinels watch the first server. Fails until all replicas follow it and all
# sentinels know each other, and is safe to repeat.
set -eu
nodes=$(echo "$1" | tr , ' ')
first=${1%%,*}
count=$(echo "$nodes" | wc -w)

# The replicas come first, because a sentinel looks for new ones only every 10 s.
redis-cli -h "${first%:*}" -p "${first#*:}" info replication | grep -c state=online | grep -x $((count - 1))
# An earlier attempt has configured all sentinels if it got to the last one.
last=${1##*,}
redis-cli -h "${last%:*}" -p 26379 --csv sentinel master main | grep -q '"failover-timeout","2000"' || for node in $nodes; do
  sentinel="redis-cli -e -h ${node%:*} -p 26379"
  $sentinel sentinel get-master-addr-by-name main | grep -q . ||
    $sentinel sentinel monitor main "${first%:*}" "${first#*:}" $((count / 2 + 1))
  $sentinel sentinel set main down-after-milliseconds 1000 failover-timeout 2000
done
for node in $nodes; do
  redis-cli -h "${node%:*}" -p 26379 info sentinel | grep "status=ok,.*,slaves=$((count - 1)),sentinels=$count"
done

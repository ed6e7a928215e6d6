#!/bin/bash
# Writes tests/stored/VERSION/node: the data that the given version of the node stores in a directory and in Redis, and
# a snapshot.
#
#   store.sh DYNAMO_NODE FOLDER
#
# Four nodes run in a private network namespace. n4 is killed halfway, so that the others keep hints for it.
set -euo pipefail

if [ "${INSIDE:-}" != yes ]; then
  INSIDE=yes exec unshare --user --map-root-user --net --pid --fork --kill-child "$0" "$(realpath "$1")" "$(realpath -m "$2")"
fi
node=$1 folder=$2
ip link set lo up
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
peers=n1=127.0.0.1:7001,n2=127.0.0.1:7002,n3=127.0.0.1:7003,n4=127.0.0.1:7004

start() { # NODE FLAGS…: starts the node in the background, and sets pid[NODE]
  "$node" --name "n$1" --peers "$peers" --debug-commands "${@:2}" 2>>"$work/log" &
  pid[$1]=$!
}
ask() { redis-cli -p "700$1" "${@:2}"; } # NODE COMMAND…
await() {                                # COMMAND…: repeats it until it prints something that is not an error
  until "$@" 2>/dev/null | grep -qv -e '^(error)' -e '^ERR' -e '^UNAVAIL' -e '^TIMEOUT' -e '^$'; do sleep 0.1; done
}
dump() { # NODE: prints all that the node holds, one record per line
  local cursor=0 lines
  while true; do
    mapfile -t lines < <(ask "$1" --raw DEBUG DUMP "$cursor")
    cursor=${lines[0]}
    printf '%s\n' "${lines[@]:1}"
    [ "$cursor" != 0 ] || break
  done
}

write() { # PREFIX: writes every kind of data to keys with this prefix
  local context
  ask 1 SET "$1:plain" 'a value, "quoted"' W 3
  ask 1 SET "$1:old" first W 3
  ask 2 SET "$1:old" second W 3
  ask 1 VPUT "$1:siblings" left W 3
  ask 2 VPUT "$1:siblings" right W 3
  ask 1 SET "$1:deleted" x W 3
  ask 2 DEL "$1:deleted" W 3
  ask 1 CART.ADD "$1:cart" milk 2 ID alice 1 W 3
  ask 2 CART.ADD "$1:cart" bread 1 ID bob 1 W 3
  ask 3 CART.REMOVE "$1:cart" milk W 3
  ask 3 CART.ADD "$1:cart" milk 5 ID alice 2 W 3
  ask 1 SADD "$1:set" ada W 3
  ask 2 SADD "$1:set" bob W 3
  ask 2 SREM "$1:set" ada W 3
  ask 1 COUNTER.INCR "$1:counter" 7 ID alice 3 7 0 W 3
  ask 2 COUNTER.INCR "$1:counter" -3 W 3
  ask 1 SET "$1:lin" one MODE lin
  ask 2 SET "$1:lin" two MODE lin
  ask 1 SET "$1:lin-deleted" x MODE lin
  ask 2 DEL "$1:lin-deleted" MODE lin
  context=$(ask 1 --raw VGET "$1:siblings" | head -1)
  ask 3 VPUT "$1:siblings" above CTX "$context" W 3
  ask 1 VPUT "$1:siblings" beside W 3
}

export DYNAMO_NODE_ALLOW_UNSYNCED=true
redis-server --port 6379 --save '' --dir "$work" >/dev/null &
start 1 --data "$work/n1"
start 2 --storage redis://127.0.0.1:6379
start 3 --storage memory
start 4 --storage memory
for each in 1 2 3 4; do await ask "$each" EXISTS nothing MODE strict; done
write early >/dev/null
kill "${pid[1]}" # n1 is restarted, which moves its write-ahead log's entries into LMDB
wait "${pid[1]}"
start 1 --data "$work/n1"
await ask 1 EXISTS nothing MODE strict
kill -9 "${pid[4]}"
until ask 1 --raw RING | grep -q down; do sleep 0.1; done
write late >/dev/null
for i in $(seq 8); do ask 1 SET "hinted:$i" "$i" W 3 >/dev/null; done

mkdir -p "$folder/directory" "$folder/redis"
for each in 1 2; do dump "$each" >"$work/dump.$each"; done
ask 1 --raw SNAPSHOT 0 16383 0 | tail -n +2 | head -c -2 >"$folder/snapshot.resp"
kill -9 "${pid[@]:1:3}" 2>/dev/null || true
redis-cli SAVE >/dev/null
cp "$work/dump.rdb" "$folder/redis/"
cp "$work/dump.1" "$folder/directory.txt"
cp "$work/dump.2" "$folder/redis.txt"
cp "$work/n1/data.mdb" "$folder/directory/"
for log in log.0 log.1; do # cuts off most of the zeros that pad each log
  size=4096
  while [ "$(tail -c +$((size - 511)) "$work/n1/$log" | tr -d '\0' | wc -c)" != 0 ]; do size=$((size + 4096)); done
  head -c "$size" "$work/n1/$log" >"$folder/directory/$log"
done
cat "$work/log"

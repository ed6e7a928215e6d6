#!/usr/bin/env bash
# client_test.sh CLIENT NODE_PROGRAM: an unmodified Redis client plays script.json against three nodes on loopback
# addresses. If the test cannot run on this machine, prints the reason and exits 77.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
client=$1 program=$2

case $client in
  node-redis | ioredis)
    # In CI a missing client is a failure, not a skip.
    place=$("$here/../setup/npm.sh" clients) || {
      echo "$client was not tried"
      [[ ${CI:-} == true ]] && exit 1
      exit 77
    }
    play=(node "$place/from_npm.js")
    ;;
  *) play=(/usr/bin/python3 "$here/from_debian.py") ;;
esac

logs=$(mktemp -d)
nodes=()
finish() {
  kill "${nodes[@]}" 2>/dev/null || true
  wait || true
  rm -rf "$logs"
}
trap finish EXIT

# The nodes share one port that is free now, each on its own loopback address.
port=$(/usr/bin/python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
peers=n1=127.0.0.1:$port,n2=127.0.0.2:$port,n3=127.0.0.3:$port
for name in n1 n2 n3; do
  "$program" --storage memory --name $name --peers "$peers" 2>"$logs/$name" &
  nodes+=($!)
done
until [[ $(redis-cli -p "$port" RING UP 2>/dev/null | grep -c '^n') == 3 ]]; do
  kill -0 "${nodes[@]}" 2>/dev/null || { cat "$logs"/*; exit 1; }
  sleep 0.05
done
timeout 30 "${play[@]}" "$client" "$port"

#!/bin/bash
# ready.sh IP: succeeds if this node's Patroni knows of a leader, and of a synchronous standby that could replace it.
set -eu
exec 3<>"/dev/tcp/$1/8008"
printf 'GET /cluster HTTP/1.0\r\n\r\n' >&3
read -r -d '' -t 2 answer <&3 || true # it ends without a delimiter
[[ $answer == *'"leader"'* && $answer == *'"sync_standby"'* ]]

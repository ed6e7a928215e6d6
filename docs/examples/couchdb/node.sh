#!/bin/sh
# Runs a node of CouchDB: node.sh IP PORT FOLDER.
# Faults last seconds here, so the node gives a peer up after 2 s instead of 60, and calls it again after 1 s instead of 37.
set -eu
ip=$1 port=$2 data=$3
installed=$(dirname "$(readlink -f "$(command -v couchdb)")")/..

cat >"$data/vm.args" <<END
-name couchdb@$ip -setcookie test -noinput +Bd
-start_epmd false -erl_epmd_port 4370
-kernel inet_dist_use_interface {$(echo "$ip" | tr . ,)}
-kernel net_ticktime 2
-kernel prevent_overlapping_partitions false
-kernel error_logger silent
-sasl sasl_error_logger false
# Several nodes share the processors: few threads, which do not spin.
+S 1:1 +SDcpu 1:1 +SDio 4 +sbwt none +sbwtdcpu none +sbwtdio none
END

cat >"$data/local.ini" <<END
[admins]
test = test
[chttpd]
bind_address = $ip
port = $port
[cluster]
reconnect_interval_sec = 1
[couchdb]
database_dir = $data/databases
view_index_dir = $data/databases
default_security = everyone
uuid = 00000000000000000000000000000001
[log]
level = warning
[smoosh]
state_dir = $data/databases
END

export HOME="$data" ERL_CRASH_DUMP_SECONDS=0
export COUCHDB_ARGS_FILE="$data/vm.args" COUCHDB_INI_FILES="$installed/etc/default.ini $data/local.ini"
exec couchdb

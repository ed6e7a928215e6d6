#!/bin/sh
# node.sh DATA IP PORT ALL [OPTION]…: runs a MariaDB server with Galera. ALL lists the IP of every node, separated by
# commas. The options go to mariadbd.
set -eu
data=$1 ip=$2 port=$3 all=$4
PATH=$PATH:/usr/sbin # Debian has mariadbd there, and only root has that on the PATH

# Small files and buffers make a node start quickly. The short timeouts make the cluster react within a fault.
cat >"$data/my.cnf" <<END
[mariadbd]
datadir = $data/database
tmpdir = $data
socket = ../socket # relative, because the path of a socket has at most 107 bytes
bind-address = $ip
port = $port
skip-name-resolve
innodb-buffer-pool-size = 32M
innodb-log-file-size = 8M
innodb-use-native-aio = 0
innodb-autoinc-lock-mode = 2
binlog-format = row
wsrep-provider = /usr/lib/galera/libgalera_smm.so
wsrep-cluster-address = gcomm://$all
wsrep-node-address = $ip
wsrep-sst-method = rsync
wsrep-provider-options = "gcache.size=8M; evs.suspect_timeout=PT3S; evs.inactive_timeout=PT6S; pc.recovery=false"
END
cat >"$data/tables.sql" <<END
flush privileges;
create database store;
create table store.lists (id int primary key, value text not null);
create table store.registers (id int primary key, value text not null);
create user client;
grant all on store.* to client;
END

# rsync looks up the name of each peer, and would wait 5 s for a name server. This keeps it from asking one.
export RES_OPTIONS=attempts:0

mkdir -p "$data/database"
exec /usr/bin/python3 "$(dirname "$0")/supervise.py" "$@"

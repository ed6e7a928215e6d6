#!/bin/sh
# node.sh DATA IP PORT ALL [OPTION]…: runs a MariaDB server with Galera. ALL lists the IP of every node, separated by
# commas. The first node founds the cluster, and the others copy its database. The options go to mariadbd.
set -eu
data=$1 ip=$2 port=$3 all=$4
shift 4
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
wsrep-provider-options = "gcache.size=8M; evs.suspect_timeout=PT3S; evs.inactive_timeout=PT6S; pc.wait_prim_timeout=PT120S"
END
cat >"$data/tables.sql" <<END
flush privileges;
create database store;
create table store.lists (id int primary key, value text not null);
create table store.registers (id int primary key, value text not null);
create user client;
grant all on store.* to client;
END
settings=--defaults-file=$data/my.cnf

# rsync looks up the name of each peer, and would wait 5 s for a name server. This keeps it from asking one.
export RES_OPTIONS=attempts:0

# A first node that has lost its disk must join the others, and not found a second cluster.
cluster_runs() {
  for peer in $(echo "$all" | tr , ' '); do
    if mariadb-admin --no-defaults --host "$peer" --port "$port" --connect-timeout 2 --silent ping; then return 0; fi
  done
  return 1
}

if [ -f "$data/database/grastate.dat" ]; then
  # After a crash only InnoDB knows which transaction was the last. The script galera_recovery asks it in the same way.
  position=$(mariadbd "$settings" --wsrep-on --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: //p')
  set -- "$@" ${position:+"--wsrep-start-position=$position"}
elif [ "$ip" = "${all%%,*}" ] && [ ! -d "$data/database" ] && ! cluster_runs; then
  mariadb-install-db "$settings" --skip-test-db --extra-file="$data/tables.sql"
  set -- "$@" --wsrep-new-cluster
fi
mkdir -p "$data/database"
exec mariadbd "$settings" --wsrep-on "$@"

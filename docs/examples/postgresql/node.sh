#!/bin/sh
# node.sh DATA IP:PORT ALL [OPTION]…: runs a PostgreSQL server. ALL lists IP:PORT of every node, separated by commas. The
# first is the primary; the others copy it, and then follow it. The options go to postgres.
set -eu
data=$1 database=$1/database address=$2 primary=${3%%,*}
shift 3

# Debian keeps the server's programs off the PATH. Its newest version is used if the PATH has no other.
# shellcheck disable=SC2012 # these names have no spaces
server=$(command -v postgres || ls /usr/lib/postgresql/*/bin/postgres | sort -V | tail -n 1)
server=$(realpath "${server:?postgres is not on PATH, nor in /usr/lib/postgresql: install the package postgresql}")
bin=$(dirname "$server")

# All processes of the server inherit this lock, so a new server waits until the remains of a killed one have exited.
exec 9>"$data/lock"
flock 9
# The server's own lock would keep it from starting if a crash has left it empty, or another process has its number by now.
rm -f "$database/postmaster.pid"

make_database() {
  "$bin/initdb" --pgdata "$1" --username postgres --auth trust --encoding UTF8 --locale C --no-sync
  printf 'host %s all all trust\n' all replication >>"$1/pg_hba.conf"
  "$bin/postgres" --single -D "$1" postgres <"$(dirname "$0")/tables.sql"
}

copy_primary() {
  "$bin/pg_basebackup" --pgdata "$1" --host "${primary%:*}" --port "${primary#*:}" --username postgres \
    --write-recovery-conf --checkpoint fast --no-sync
}

# Builds the database under a temporary name, because the node may be killed before it is complete.
if [ ! -d "$database" ]; then
  rm -rf "$database.new"
  if [ "$address" = "$primary" ]; then make_database "$database.new"; else copy_primary "$database.new"; fi
  "$bin/initdb" --sync-only --pgdata "$database.new"
  mv "$database.new" "$database"
fi
sync "$data"

# Short timeouts make both ends give up a connection soon after a partition has cut it.
exec "$bin/postgres" -D "$database" -c "listen_addresses=${address%:*}" -c "port=${address#*:}" \
  -c unix_socket_directories= -c wal_sender_timeout=2s -c wal_receiver_timeout=2s -c wal_retrieve_retry_interval=500ms "$@"

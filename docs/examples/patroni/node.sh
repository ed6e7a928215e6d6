#!/bin/sh
# node.sh NAME IP PORT DATA INTERFACE: runs Patroni, which runs PostgreSQL. INTERFACE is etcd3, or etcd for etcd's version 2.
set -eu
name=$1 ip=$2 port=$3 data=$4 interface=$5
folder=$(dirname "$0")

# Debian keeps the server's programs off the PATH. Its newest version is used if the PATH has no other.
# shellcheck disable=SC2012 # these names have no spaces
server=$(command -v postgres || ls /usr/lib/postgresql/*/bin/postgres | sort -V | tail -n 1)
server=$(realpath "${server:?postgres is not on PATH, nor in /usr/lib/postgresql: install the package postgresql}")
bin=$(dirname "$server")

# Only db1 may create the database, so that a schedule knows the first leader.
bootstrap=
[ "$name" != db1 ] || bootstrap="
bootstrap:
  initdb: [{auth: trust}, {encoding: UTF8}, {locale: C}]
  post_bootstrap: psql --no-psqlrc --set ON_ERROR_STOP=1 --file '$folder/../postgresql/tables.sql'
  dcs:
    ttl: 20  # the shortest lease that current versions accept
    loop_wait: 2
    retry_timeout: 9
    synchronous_mode: true
    synchronous_mode_strict: true"

export PATRONI_CONFIGURATION="
scope: store
name: $name
$interface: {hosts: 'etcd1:2379,etcd2:2379,etcd3:2379'}
restapi: {listen: '$ip:8008', connect_address: '$ip:8008'}
watchdog: {mode: 'off'}  # it would reset the real machine
postgresql:
  listen: $ip:$port
  connect_address: $ip:$port
  bin_dir: '$bin'
  data_dir: '$data/database'
  pgpass: '$data/pgpass'
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
  pg_hba: [host all all all trust, host replication all all trust]
  basebackup: {checkpoint: fast}
  use_pg_rewind: true
  parameters: {unix_socket_directories: '', wal_sender_timeout: 5s, wal_receiver_timeout: 5s, wal_retrieve_retry_interval: 1s}
$bootstrap"
exec patroni

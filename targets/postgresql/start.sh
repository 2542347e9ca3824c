#!/bin/sh
# Runs a PostgreSQL server in the current directory, and in namespaces of its own: it refuses to be
# root, and its processes, which leave the group, must end with it. An ordinary user who may not
# make namespaces, as on Ubuntu 24.04, runs it without them. Any but the first node is a hot standby
# of that one.
# usage: start.sh ADDRESS ADDRESSES-OF-ALL alike|mixed SCANS TABLES usual|small
set -eu
postgresql=$(dirname "$0")/postgresql.sh
apart="unshare --user --map-user=1000 --map-group=1000 --ipc --pid --fork --kill-child"
# Virtual time ends all processes of a node by itself, and can save only those in its own namespaces.
[ -z "${FAULTLINE_SCRATCH:-}" ] || apart="unshare --user --map-user=1000 --map-group=1000"

if [ "${1:-}" != -- ]; then
  # shellcheck disable=SC2086  # it is a command with its options
  if [ "$(id -u)" = 0 ] || $apart true 2>/dev/null; then exec $apart "$0" -- "$@"; fi
  set -- -- "$@"
  # The processes of a server that was killed work in data/, and end as soon as they notice.
  while readlink /proc/[0-9]*/cwd 2>/dev/null | grep -qxF "$PWD/data"; do sleep 0.1; done
fi
primary=${3%%,*}
if [ ! -f data/ready ] && [ "$2" != "$primary" ]; then
  rm -rf copy
  until "$postgresql" pg_isready -q -h "$primary" -d test -U tester &&
    "$postgresql" pg_basebackup --host="$primary" --username=tester --pgdata=copy \
      --checkpoint=fast --write-recovery-conf; do
    rm -rf copy
    sleep 0.2
  done
  mv copy data
elif [ ! -f data/ready ]; then
  rm -rf data
  "$postgresql" initdb --pgdata=data --username=tester --auth=trust --no-locale
  "$postgresql" postgres --single -D data postgres <<END
CREATE DATABASE test
END
  for number in '' $(seq $((${6:-1} - 1))); do
    echo "CREATE TABLE keys$number (key bigint PRIMARY KEY, value bigint, elements bigint[])"
    case ${5:-} in
      hash) echo "CREATE INDEX ON keys$number USING hash ((-key))" ;;
      gin) echo "CREATE INDEX ON keys$number USING gin ((ARRAY[key])) WITH (fastupdate = off)" ;;
    esac
  done | "$postgresql" postgres --single -D data -c exit_on_error=on test
  printf 'host all all all trust\nhost replication all all trust\n' >>data/pg_hba.conf
  sync data/pg_hba.conf
  touch data/ready
fi
standbys=
if [ "$4" = mixed ] && [ "$3" != "$primary" ]; then standbys='*'; fi
limits='-c shared_buffers=32MB'
[ "${7:-}" != small ] || limits='-c shared_buffers=1MB -c wal_buffers=32kB -c work_mem=64kB
  -c checkpoint_timeout=30s -c autovacuum_naptime=1s -c autovacuum_vacuum_threshold=1'
# shellcheck disable=SC2086  # these are several options
exec "$postgresql" postgres -D data -c listen_addresses="$2" -c unix_socket_directories= \
  -c synchronous_standby_names="$standbys" \
  -c deadlock_timeout=100ms -c dynamic_shared_memory_type=mmap $limits

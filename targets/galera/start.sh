#!/bin/sh
# Runs a MariaDB server of a Galera cluster in the current directory. The first node founds it, and
# the others copy its data.
# usage: start.sh ADDRESS ADDRESSES [usual|small]
set -eu
# As root it would have rsync write as nobody.
[ "$(id -u)" != 0 ] || exec unshare --user --map-user=1000 --map-group=1000 "$0" "$@"
address=$1
addresses=$2
limits='' appliers=1
if [ "${3:-}" = small ]; then
  limits=';gcs.max_packet_size=1024;gcs.fc_limit=2;evs.send_window=2;evs.user_send_window=1'
  appliers=4
fi

cat >my.cnf <<END
[mysqld]
datadir=$PWD/data
socket=$PWD/socket
pid-file=$PWD/pid
bind-address=$address
skip-name-resolve
innodb_buffer_pool_size=32M
innodb_log_file_size=8M
innodb_autoinc_lock_mode=2
binlog_format=ROW
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options=gcache.size=16M;evs.keepalive_period=PT0.2S;evs.inactive_check_period=PT0.2S;evs.suspect_timeout=PT1S;evs.inactive_timeout=PT3S;evs.install_timeout=PT3S$limits
wsrep_slave_threads=$appliers
wsrep_cluster_address=gcomm://$addresses
wsrep_node_address=$address
wsrep_sst_method=rsync
END

if [ ! -d data ]; then
  mkdir data
  if [ "$address" = "${addresses%%,*}" ]; then
    mariadb-install-db --no-defaults --datadir="$PWD/data" --skip-test-db \
      --auth-root-authentication-method=normal >/dev/null
    cat >first.sql <<END
CREATE DATABASE test;
CREATE TABLE test.objects (name BIGINT PRIMARY KEY, value BIGINT, elements TEXT);
CREATE USER tester;
GRANT ALL ON test.* TO tester;
END
    exec mariadbd --defaults-file=my.cnf --wsrep-new-cluster --init-file="$PWD/first.sql"
  fi
fi
# It ends if it finds no other node: then it is started again, as by systemd.
until mariadbd --defaults-file=my.cnf; do
  sleep 0.5
done

#!/bin/sh
# Runs a NATS server with JetStream, whose data are in the current directory.
# usage: start.sh NODE ADDRESS PEERS periodic|always none|aes|chacha usual|small
set -eu
sync=
[ "$4" = periodic ] || sync="sync_interval: $4"
cipher=
[ "${5:-none}" = none ] || cipher="cipher: $5, key: faultline"
catchup='' deadline=''
[ "${6:-usual}" = usual ] || catchup="max_outstanding_catchup: 1024" deadline='write_deadline: "1s"'
cat >nats.conf <<END
server_name: $1
listen: $2:4222
http: $2:8222
$deadline
jetstream {
  store_dir: "$PWD/data"
  max_memory_store: 100MB
  max_file_store: 1GB
  $sync
  $cipher
  $catchup
}
cluster {
  name: faultline
  listen: $2:6222
  routes: [$(echo "$3" | sed 's|[^,]*|"nats://&"|g')]
}
END
exec nats-server -c nats.conf

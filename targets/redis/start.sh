#!/bin/sh
# Runs a Redis and its sentinel in the current directory. The first node is master at first.
# usage: start.sh ADDRESS ADDRESSES [usual|small]
set -eu
address=$1
first=${2%%,*}
nodes=$(echo "$2" | tr ',' '\n' | wc -l)

if [ ! -f sentinel.conf ]; then  # from then on both keep their files, so as to know who is master
  cat >redis.conf <<END
bind $address
protected-mode no
save ""
appendonly yes
appendfsync always
repl-diskless-sync-delay 0
replica-announce-ip $address
END
  [ "${3:-}" != small ] || cat >>redis.conf <<END
repl-backlog-size 16kb
auto-aof-rewrite-min-size 4kb
list-max-ziplist-size 2
set-max-intset-entries 4
stream-node-max-entries 4
END
  [ "$address" = "$first" ] || echo "replicaof $first 6379" >>redis.conf
  cat >sentinel.conf <<END
bind $address
protected-mode no
sentinel announce-ip $address
sentinel monitor main $first 6379 $((nodes / 2 + 1))
sentinel down-after-milliseconds main 1000
sentinel failover-timeout main 3000
END
  sync redis.conf sentinel.conf  # or they are gone when power fails
fi
redis-sentinel sentinel.conf &
exec redis-server redis.conf

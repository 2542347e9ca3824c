#!/bin/sh
# Runs a ZooKeeper server in the current directory.
# usage: start.sh INDEX ADDRESS ADDRESSES rare|frequent usual|small
set -eu

echo $(($1 + 1)) >myid
# The server rewrites this file when the members change. So it is replaced only in kept data that
# come from another folder, or from a cluster whose members were fixed.
kept=
[ ! -e zoo.cfg ] || kept=$(sed -n 's/^dataDir=//p; s/^reconfigEnabled=//p' zoo.cfg)
if [ "$(echo "$kept" | grep -cxF -e "$PWD" -e true)" != 2 ]; then
  cat >zoo.cfg <<END
tickTime=200
initLimit=25
syncLimit=10
standaloneEnabled=false
reconfigEnabled=true
skipACL=yes
admin.enableServer=false
metricsProvider.className=org.apache.zookeeper.metrics.impl.NullMetricsProvider
4lw.commands.whitelist=srvr,conf
$(echo "$3" | tr , '\n' | awk '{ print "server." NR "=" $1 ":2888:3888;" $1 ":2181" }')
dataDir=$PWD
END
  sync zoo.cfg .
fi
changes=100000 kib=65536
[ "${4:-}" != frequent ] || changes=60 kib=64
limits=
# The manual asks for a limit of at least twice the preallocated size.
[ "${5:-usual}" = usual ] || kib=8 limits="-Dzookeeper.maxBatchSize=2 -Dzookeeper.txnLogSizeLimitInKb=16
  -Dzookeeper.commitProcessor.maxReadBatchSize=2 -Dzookeeper.globalOutstandingLimit=10"

# Debian's jars name one another by their installed paths, so those of another version come first.
jars=/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
if [ -n "${FAULTLINE_VERSION_FOLDER:-}" ]; then
  java=$FAULTLINE_VERSION_FOLDER/usr/share/java
  jars="$java/zookeeper-jute.jar:$java/slf4j-simple.jar:$java/*"
  # A release from Maven also brings Logback, which would log every request.
  maven=$FAULTLINE_VERSION_FOLDER/jars
  [ ! -d "$maven" ] || jars="$(echo "$maven"/slf4j-simple-*.jar):$maven/*"
fi
# Nodes are restarted every few seconds, so a cheap start counts more than fast code.
# By default, a node that has long been without a leader looks for one only once a minute.
# ZooKeeper's own tests run with its assertions.
# shellcheck disable=SC2086 # $limits has several words.
exec java -ea:org.apache.zookeeper... $limits \
  -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 \
  -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
  -Dzookeeper.snapCount=$changes -Dzookeeper.preAllocSize=$kib \
  -Dzookeeper.fastleader.maxNotificationInterval=2000 \
  -cp "$jars" org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg

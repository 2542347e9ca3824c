#!/bin/sh
# Runs a broker or a controller with the given arguments. Java's options make it start sooner.
export JDK_JAVA_OPTIONS="-Xmx256m -Xmn64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData
  -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
  -Dorg.slf4j.simpleLogger.log.org.apache.kafka.common.config=warn"
[ -e data/meta.properties ] ||
  java kafka.tools.StorageTool format -t ZmF1bHRsaW5lLWNsdXN0ZQ -c server.properties || exit
# Kafka's own tests run with assertions.
exec java -ea kafka.Kafka server.properties "$@"

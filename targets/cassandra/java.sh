#!/bin/sh
# Runs Debian's Java 17, since Cassandra 5.0 does not start on Java 25. Without it, the Java in PATH
# is tried.
for java in /usr/lib/jvm/java-17-openjdk-*/bin/java; do
  [ ! -x "$java" ] || exec "$java" "$@"
done
exec java "$@"

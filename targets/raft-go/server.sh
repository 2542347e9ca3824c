#!/bin/sh
# server.sh build CACHE VERSION INDEX         builds the server and the client for locks
# server.sh start CACHE VERSION ARGUMENT...   runs the server
#
# VERSION is the folder with the libraries. Each set of their releases has a server of its own, so
# that an upgrade replaces one by another.
set -e
action=$1 cache=$2 module=$3/go
shift 3
releases=$(cksum <"$module/go.mod")
server=$cache/server-${releases% *}
[ "$action" = build ] || exec "$server" "$@"

# The first node builds for all: none starts before that.
[ "$1" = 0 ] || exit 0
sources=$(dirname "$0")
exec 9>"$cache/lock"
flock 9
# Even a build that has nothing to do would cost a search a tenth of its time.
stamp=$(cat "$sources"/*.go | cksum)
if [ -x "$server" ] && [ -x "$cache/client" ] && grep -qsxF "$stamp" "$server.stamp"; then exit; fi
cd "$module"
go build -o "$server" "$sources/server.go" "$sources/objects.go" "$sources/operator.go"
go build -o "$cache/client" "$sources/client.go"
echo "$stamp" >"$server.stamp"

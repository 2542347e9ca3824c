#!/bin/sh
# build.sh CACHE: builds the server there, unless its sources are unchanged.
# Nodes cannot reach the Go module proxy, so run `go mod download` in this folder first.
set -e
cd "$(dirname "$0")"
exec 9>"$1/lock"
flock 9
stamp=$(cat ./*.go go.mod go.sum | cksum)
if [ -x "$1/server" ] && grep -qsxF "$stamp" "$1/stamp"; then exit; fi
go build -buildvcs=false -o "$1/server" .
echo "$stamp" >"$1/stamp"

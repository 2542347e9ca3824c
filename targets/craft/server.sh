#!/bin/sh
# server.sh build CACHE VERSION INDEX         builds the server and the decoder
# server.sh start CACHE VERSION ARGUMENT...   runs it
# server.sh version VERSION                   prints the release of the library
#
# VERSION is a folder with Debian's layout, or empty for the installed library. Each folder has a
# server of its own.
set -e
[ "$1" != version ] || exec sed -n 's/^Version: *//p' "$2"/usr/lib/*/pkgconfig/raft.pc
action=$1 cache=$2 root=$3
shift 3
server=$cache$root/server
[ "$action" = build ] || exec "$server" "$@"

# The first node builds for all: none starts before that.
[ "$1" = 0 ] || exit 0
cd "$(dirname "$0")"
exec 9>"$cache/lock"
flock 9
stamp=$(cksum <decoder.cpp)
if ! [ -x "$cache/decoder" ] || ! grep -qsxF "$stamp" "$cache/decoder.stamp"; then
  g++ -std=c++20 -O2 -o "$cache/decoder" decoder.cpp
  echo "$stamp" >"$cache/decoder.stamp"
fi
stamp=$(cat server.sh server.cpp http.hpp "$root"/usr/lib/*/libraft.* | cksum)
if [ -x "$server" ] && grep -qsxF "$stamp" "$server.stamp"; then exit; fi
set -- -lraft
if [ -n "$root" ]; then
  libraries=$(dirname "$root"/usr/lib/*/libraft.a)
  # Only the static library has the names of its functions, which reports show.
  set -- -I"$root/usr/include" "$libraries/libraft.a" -l:liblz4.so.1
  # A package of a later Debian needs the C library that was unpacked with it.
  for loader in "$libraries"/ld-linux*; do
    [ ! -e "$loader" ] || set -- "$@" "$libraries/libc.so.6" "$loader" \
      -Wl,--dynamic-linker,"$loader",--disable-new-dtags,-rpath,"$libraries"
  done
fi
# The server names its header from the project's root, but this folder may have been copied.
mkdir -p "$cache$root" "$cache/targets/craft"
cp http.hpp "$cache/targets/craft"
g++ -std=c++20 -O1 -g -I"$cache" -o "$server" server.cpp "$@" -luv
echo "$stamp" >"$server.stamp"

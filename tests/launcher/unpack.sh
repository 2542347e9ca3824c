#!/bin/sh
# ./faultline unpack, with a repository in a folder: it takes a package with its libraries and the
# other parts of its system, leaves out other tools, and leaves nothing behind when it fails.
#   unpack.sh LAUNCHER
set -eu
command -v apt-get >/dev/null || { echo "skipped: there is no apt-get"; exit 77; }
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
fail() { echo "FAILED: $*"; exit 1; }
cd "$folder"
architecture=$(dpkg --print-architecture)
index=repository/dists/next/main/binary-$architecture/Packages
mkdir -p "${index%/*}" out

package() {  # NAME FILE FIELDS
  mkdir -p "$1/DEBIAN" "$1/${2%/*}"
  chmod 755 "$1/DEBIAN"
  echo "$1" >"$1/$2"
  printf 'Package: %s\nVersion: 2\nArchitecture: all\nMaintainer: nobody\n%bDescription: none\n' \
    "$1" "$3" >"$1/DEBIAN/control"
  dpkg-deb --build "$1" "repository/$1.deb" >/dev/null
  cat "$1/DEBIAN/control" >>"$index"
  printf 'Filename: %s.deb\nSize: %s\nSHA256: %s\n\n' "$1" "$(wc -c <"repository/$1.deb")" \
    "$(sha256sum <"repository/$1.deb" | cut -d ' ' -f 1)" >>"$index"
}
package kv-server usr/bin/kv-server 'Source: kv\nDepends: kv-tools, libdisk1, shell\n'
package kv-tools usr/bin/kv-tool 'Source: kv\n'
package libdisk1 usr/lib/libdisk.so.1 ''
package shell usr/bin/sh ''
export FAULTLINE_APT_SOURCE="[trusted=yes] copy:$folder/repository"

said=$("$1" unpack next 'out/version 2' kv-server) || fail "it did not unpack"
[ "$said" = 'kv-server 2 is in ./out/version 2' ] || fail "it said: $said"
files=$(cd 'out/version 2' && find . -type f | sort | tr '\n' ' ')
[ "$files" = './usr/bin/kv-server ./usr/bin/kv-tool ./usr/lib/libdisk.so.1 ' ] || fail "$files"

! "$1" unpack next 'out/version 2' kv-server 2>err || fail "it wrote over a folder"
! "$1" unpack next out/other no-such 2>err || fail "it found a package that does not exist"
grep -q 'Unable to locate package no-such' err || fail "it said: $(cat err)"
[ "$(ls -A out)" = 'version 2' ] || fail "it left behind: $(ls -A out)"

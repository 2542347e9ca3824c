#!/bin/sh
# Makes the archive that runs on any x86-64 Linux: all that is installed with the program, the
# libraries that it loads, and their licences. These come from Debian's packages, so it needs dpkg.
#
#   make_archive.sh BUILD FILE.tar.gz      BUILD has the targets faultline and faultline-portable
set -eu
export LC_ALL=C
die() { echo "make_archive.sh: $*" >&2; exit 1; }
build=$1
archive=$2
command -v dpkg-query >/dev/null || die "the archive can be made only on Debian or Ubuntu"

work=$(mktemp -d)
trap 'rm -rf "$work" "$archive.new"' EXIT
trap 'exit 1' INT TERM HUP
name=$(basename "$archive" .tar.gz)
top=$work/$name
libraries=$top/lib/faultline
licences=$top/share/doc/faultline/licences
umask 022
cmake --install "$build" --component program --prefix "$top" >/dev/null
strip -o "$top/bin/faultline" "$build/bin/faultline-portable"
mkdir -p "$libraries" "$licences/common-licenses"

# A compiler may have brought its own run-time libraries, but those of the system suffice.
loaded=$(LD_LIBRARY_PATH=/usr/lib/x86_64-linux-gnu ldd "$build/bin/faultline" |
  sed -n 's|^[^/]*\(/.*\) (0x.*|\1|p')
# The C library may load the host's modules for names of users and hosts (NSS). Those must find
# our other parts of it, and not the host's.
libc=$(echo "$loaded" | grep '/libc\.so')
for part in libdl.so.2 libnss_compat.so.2 libpthread.so.0 libresolv.so.2 librt.so.1; do
  loaded="$loaded
${libc%/*}/$part"
done

owner() {  # FILE: prints its package, which may know it with or without /usr
  file=$(readlink -f "$1")
  { dpkg-query -S "$file" || dpkg-query -S "${file#/usr}"; } 2>/dev/null |
    sed -n '/^diversion/!{s/: .*//p;q}' | grep . ||
    die "$1 is from no package of this system, so its licence is unknown"
}
cached() { sed -n "s/^$1:[A-Z]*=//p" "$build/CMakeCache.txt"; }
echo "$loaded" | while read -r library; do
  # A newer version may lie beside that of the package, and have taken over its link.
  file=$(dpkg-query -S "$library.*" 2>/dev/null | sed -n '1s/.*: //p')
  cp "${file:-$library}" "$libraries/${library##*/}"
  owner "${file:-$library}"
done >"$work/packages"
# These are compiled into the program.
for file in "$(cached Boost_DIR)/BoostConfig.cmake" \
  "$(cached nlohmann_json_DIR)/nlohmann_jsonConfig.cmake" \
  "$(cached LibArchive_INCLUDE_DIR)/archive.h" \
  "$(cached FAULTLINE_NGHTTP2_INCLUDE_DIR)/nghttp2/nghttp2.h" \
  "$(cached FAULTLINE_PROTOBUF_INCLUDE_DIR)/google/protobuf/message.h" \
  "$(cached FAULTLINE_d3-axis)" "$(cached FAULTLINE_d3-selection)"; do
  owner "$file"
done >>"$work/packages"

sort -u "$work/packages" | while read -r package; do
  cp "/usr/share/doc/${package%:*}/copyright" "$licences/${package%:*}"
  dpkg-query -W -f '${source:Package}=${source:Version}\n' "$package"
done >"$work/sources"
sort -u "$work/sources" >"$licences/SOURCES"
cp -L /usr/share/common-licenses/* "$licences/common-licenses"
cat >"$licences/README" <<END
The libraries in lib/faultline are unchanged copies from the packages of
$(sed -n 's/^PRETTY_NAME="\(.*\)"/\1/p' /etc/os-release). Boost, nlohmann/json, libarchive,
libnghttp2, libprotobuf and D3 are compiled into the program, and so is GCC's C++ library.
Each package has its copyright file here, and common-licenses has the texts that those refer to.

Some libraries, among them the GNU C Library and libssh, are under the GNU LGPL. They are linked
dynamically, and you may replace them in lib/faultline by versions of your own.

SOURCES names the source package of each. A release of Faultline has them beside this archive, and
on that system this command downloads them: xargs apt-get source --download-only <SOURCES
END

mkdir -p "$(dirname "$archive")"
tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner -czf "$archive.new" "$name"
mv "$archive.new" "$archive"
echo "The archive is $archive"

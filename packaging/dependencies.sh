# Provides what a build needs: from the system, else from apt-get, else from conda-forge.
# ./faultline reads this file, and gives it say, die, $root, $build, $log, $no_install and
# $on_terminal.
# shellcheck shell=sh disable=SC2086,SC2154  # lists are split into words

# Boost must be 1.81 or newer: up to Debian 12 the package without a number is older.
case $(cat /etc/debian_version 2>/dev/null) in
  [0-9].* | 1[0-2].* | bullseye* | bookworm*) boost_package=libboost1.81-dev ;;
  *) boost_package=libboost-dev ;;
esac

# The columns: what needs it, how to find it, Debian's package, conda-forge's, and its name. The
# versions from conda-forge are fixed where a new one is likely to break the build.
dependencies="\
program compiler                    g++                gxx=16                g++ 16 or newer
program bin/ar                      binutils           binutils              GNU binutils
program cmake                       cmake              cmake=4.4             CMake 4.4 or newer
program bin/ninja                   ninja-build        ninja                 Ninja
program boost                       $boost_package     libboost-headers=1.91 Boost 1.81 or newer
program include/fmt/format.h        libfmt-dev         fmt=12                fmt
program include/nlohmann/json.hpp   nlohmann-json3-dev nlohmann_json=3       nlohmann/json
program include/simdjson.h          libsimdjson-dev    simdjson=4            simdjson
program include/libssh/libssh.h     libssh-dev         libssh                libssh
program include/zlib.h              zlib1g-dev         zlib                  zlib
program include/lzma.h              liblzma-dev        liblzma-devel         liblzma
program include/zstd.h              libzstd-dev        zstd                  zstd
program include/archive.h           libarchive-dev     libarchive            libarchive
program include/openssl/evp.h       libssl-dev         openssl               OpenSSL
program include/yaml.h              libyaml-dev        yaml                  libyaml
program include/elfutils/libdw.h    libdw-dev          elfutils              libdw
program include/nghttp2/nghttp2.h   libnghttp2-dev     libnghttp2            libnghttp2
program include/google/protobuf/message.h libprotobuf-dev libprotobuf=3.21   libprotobuf
program include/google/protobuf/compiler/parser.h libprotoc-dev libprotobuf=3.21 libprotoc
program d3-axis                     node-d3-axis       d3=5                  d3-axis 1 (npm)
program d3-selection                node-d3-selection  d3=5                  d3-selection 1 (npm)
python  python                      python3-venv       python=3.15           Python 3.15 or newer
tests   include/gtest/gtest.h       libgtest-dev       gtest                 GoogleTest
tests   include/gmock/gmock.h       libgmock-dev       gmock                 GoogleMock
bench   include/benchmark/benchmark.h libbenchmark-dev benchmark             Google Benchmark
bench   include/CLI/CLI.hpp         libcli11-dev       cli11                 CLI11"
conda_prefix=$build/conda
toolchain=$build/toolchain

is_at_least() { [ "$(printf '%s\n' "$1" "$2" | sort -V | head -n 1)" = "$2" ]; }  # VERSION LEAST

find_file() {  # PATH...: prints the first of them that exists below one of the $prefixes
  for prefix in $prefixes; do
    for file; do [ ! -e "$prefix/$file" ] || { echo "$prefix/$file"; return; }; done
  done
  return 1
}

is_present() {  # the second column
  case $1 in
    compiler) is_at_least "$(${CXX:-c++} -dumpversion 2>/dev/null)" 16 ;;
    cmake) is_at_least "$(cmake --version 2>/dev/null | sed -n '1s/.* //p')" 4.4 ;;
    python) is_at_least "$(python3 --version 2>/dev/null | sed 's/.* //')" 3.15 ;;
    boost) header=$(find_file include/boost/version.hpp) &&
      is_at_least "$(sed -n 's/^#define BOOST_VERSION //p' "$header")" 108100 ;;
    d3-*) find_file "share/nodejs/$1" "share/javascript/$1" "lib/node_modules/$1" \
      "lib/node_modules/d3/node_modules/$1" ;;
    bin/*) command -v "${1#bin/}" ;;
    *) find_file "$1" ;;
  esac >/dev/null
}

# Is this CMakeCache.txt for our sources, and for the version of the compiler that is used now?
is_cache_usable() {  # FILE
  grep -qxF "CMAKE_HOME_DIRECTORY:INTERNAL=$root" "$1" || return
  named=$(sed -n 's/^CMAKE_CXX_COMPILER:[A-Z]*=//p' "$1")
  [ -z "$named" ] || [ "$("$named" -dumpversion 2>&1)" = "$(${CXX:-c++} -dumpversion 2>&1)" ]
}

# Sets $missing (Debian's packages), $missing_conda and $missing_names for the uses in $uses.
find_missing() {
  missing='' missing_conda='' missing_names=''
  while read -r use probe debian conda name; do
    case " $uses " in *" $use "*) ;; *) continue ;; esac
    is_present "$probe" && continue
    missing="$missing $debian" missing_conda="$missing_conda $conda"
    missing_names="${missing_names:+$missing_names, }$name"
  done <<END
$dependencies
END
}

# ---- apt-get. Its functions return 1 if they cannot help, with the reason in $obstacle.

may_be_root() {  # sets $sudo; on a terminal it asks, once
  sudo=
  [ "$(id -u)" != 0 ] || return 0
  sudo=sudo obstacle="there is no sudo here; as root, run: apt-get $install"
  command -v sudo >/dev/null || return
  if [ -n "$on_terminal" ] && [ -z "${answer:-}" ]; then
    printf 'faultline: run "sudo apt-get %s"? [y/N] ' "$install" >&2
    read -r answer </dev/tty
    answer=${answer:-no}
  fi
  obstacle="to install them, run: sudo apt-get $install"
  case ${answer:-yes} in [yY] | [yY]es) ;; *) return 1 ;; esac
}

# In CI dpkg need not wait for the disk after each file, which takes more than half of the time; a
# machine that somebody keeps could be left with empty files by a power cut.
apt() {
  $sudo env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 \
    ${CI:+-o Dpkg::Options::=--force-unsafe-io} "$@" >>"$log" 2>&1
}
simulate() { LC_ALL=C apt-get -s "$@" 2>>"$log"; }  # needs no rights

install_with_apt() {  # PACKAGE...
  install="install -y --no-install-recommends $*"
  obstacle='there is no apt-get here'
  command -v apt-get >/dev/null || return
  obstacle="to install them, run: $([ "$(id -u)" = 0 ] || echo 'sudo ')apt-get $install"
  [ -z "$no_install" ] && may_be_root || return
  if ! steps=$(simulate $install) && ! { apt update && steps=$(simulate $install); }; then
    obstacle="apt-get cannot install them here: $(grep '^E: ' "$log" | sort -u)"
    return 1
  fi
  removed=$(printf '%s\n' "$steps" | sed -n 's/^Remv \([^ ]*\).*/ \1/p' | tr -d '\n')
  obstacle="apt-get would remove$removed; if that is all right, run: ${sudo:+sudo }apt-get $install"
  [ -z "$removed" ] || return
  say "installing $* ..."
  apt $install || { apt update && apt $install; } ||
    die 255 "apt-get failed; see $log: $(tail -n 5 "$log")"
}

not_installed() {  # PACKAGE...: prints those of Debian's packages that are not installed
  installed=$(dpkg-query -W -f '${Package}=${db:Status-Status} ' "$@" 2>/dev/null)
  for package; do
    case " $installed" in *" $package=installed "*) ;; *) printf ' %s' "$package" ;; esac
  done
}

obtainable() {  # PACKAGE...: prints those that apt-get could install
  for package; do simulate install "$package" >/dev/null && printf ' %s' "$package"; done
}

# install_optional PACKAGE...: one that cannot be had does not keep the others away.
install_optional() {
  obstacle='there is no apt-get here'
  command -v apt-get >/dev/null || return
  wanted=$(not_installed "$@")
  [ -z "$wanted" ] || install_with_apt $wanted && return
  some=$(obtainable $wanted)
  [ -z "$some" ] || [ "$some" = "$wanted" ] || (install_with_apt $some)
  return 1
}

# ---- conda-forge. If the system has the libraries, it supplies only the tools that are too old
# there, in $toolchain. Otherwise it supplies everything, in $conda_prefix.

# Makes the build use the packages from conda-forge, if it has any. Call it in a subshell: the
# systems under test must not find these programs.
use_conda() {
  prefixes="$(echo "${CMAKE_PREFIX_PATH:-}" | tr : ' ') /usr/local /usr"
  [ ! -d "$toolchain/bin" ] || export PATH="$toolchain/bin:$PATH"
  [ -d "$conda_prefix/conda-meta" ] || return 0
  export PATH="$conda_prefix/bin:$PATH" CMAKE_PREFIX_PATH="$conda_prefix"
  export CXX="$conda_prefix/bin/g++"
  prefixes=$conda_prefix
}

find_conda() { conda=$(command -v micromamba || command -v mamba || command -v conda); }

install_in_prefix() {  # PREFIX SPEC...
  into=$1 verb=install
  shift
  [ -d "$into/conda-meta" ] || { verb=create; rm -rf "$into"; }
  "$conda" $verb -y -p "$into" --override-channels -c conda-forge "$@" >>"$log" 2>&1 && return
  [ $verb = install ] || rm -rf "$into"
  die 255 "${conda##*/} failed; see $log: $(tail -n 5 "$log")"
}

only_tools_are_missing() {
  [ ! -d "$conda_prefix/conda-meta" ] || return
  for spec in $missing_conda; do
    case $spec in gxx=* | cmake=* | python=*) ;; *) return 1 ;; esac
  done
}

# Makes $toolchain/bin/c++, which compiles against the system's headers and libraries.
install_compiler() {  # VERSION
  case $(uname -m) in aarch64) platform=linux-aarch64 ;; *) platform=linux-64 ;; esac
  install_in_prefix "$toolchain/gxx" "gxx_impl_$platform=$1"
  multiarch=$(uname -m)-linux-gnu
  cat >"$toolchain/bin/c++" <<END
#!/bin/sh
exec "$toolchain/gxx/bin/$(uname -m)-conda-linux-gnu-g++" --sysroot=/ -B/usr/lib/$multiarch \\
  -idirafter /usr/include/$multiarch -static-libstdc++ -static-libasan -static-libubsan "\$@"
END
  chmod +x "$toolchain/bin/c++"
}

# Each tool has a prefix of its own, so that the compiler does not see the libraries of the others.
install_tools() {
  mkdir -p "$toolchain/bin"
  say "installing$missing_conda from conda-forge into $toolchain ..."
  for spec in $missing_conda; do
    case $spec in
      gxx=*) install_compiler "${spec#*=}"; continue ;;
      cmake=*) names='cmake cpack ctest' ;;
      python=*) names=python3 ;;
    esac
    install_in_prefix "$toolchain/${spec%=*}" "$spec"
    for name in $names; do ln -sf "../${spec%=*}/bin/$name" "$toolchain/bin"; done
  done
}

install_everything() {
  say "installing the compiler and the libraries from conda-forge into $conda_prefix ..."
  # shellcheck disable=SC2046
  install_in_prefix "$conda_prefix" $(echo "$dependencies" | while read -r use _ _ spec _; do
    case " $uses " in *" $use "*) echo "$spec" ;; esac
  done)
  [ $verb = install ] || rm -f "$build"/*/CMakeCache.txt  # they name the system's libraries
}

install_with_conda() {
  find_conda || return
  glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null)
  is_at_least "${glibc#glibc }" 2.34 ||
    die 254 "a build needs glibc 2.34 or newer, and this system has ${glibc:-none};" \
      "the archive runs here, see docs/installing.md"
  if only_tools_are_missing; then install_tools; else install_everything; fi
}

# provide USE...: returns when the build has all that these uses need, or exits.
provide() {
  uses=$*
  use_conda
  find_missing
  [ -n "$missing" ] || return 0
  say "the build needs: $missing_names"
  obstacle="to install them, run this again without --no-install"
  if [ ! -d "$conda_prefix/conda-meta" ] && install_with_apt $missing; then
    find_missing
    [ -n "$missing" ] || return 0
    obstacle="apt-get has only older versions of: $missing_names"
  fi
  [ -z "$no_install" ] || die 254 "$obstacle"
  [ -d "$conda_prefix/conda-meta" ] || say "$obstacle"
  install_with_conda ||
    die 254 "install them with their headers, or put micromamba, mamba or conda into PATH" \
      "to get them from conda-forge"
  use_conda
  hash -r
}

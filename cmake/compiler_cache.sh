#!/bin/sh
# Runs a compiler through ccache, or by itself if ccache is missing or cannot write to its cache.
#   compiler_cache.sh SOURCE_ROOT COMPILER ARGUMENTS...

# ccache 4.7 leaves a path absolute in a list of dependencies if it is escaped there, as a blank is.
# Ninja would then watch the files of another clone, so such a clone does not share its objects.
case $1 in
  *[!A-Za-z0-9/._+@-]*) export CCACHE_BASEDIR= ;;
  *) export CCACHE_BASEDIR="$1" ;;
esac
shift
{ cache=$(ccache --get-config cache_dir) && mkdir -p "$cache" && [ -w "$cache" ]; } 2>/dev/null ||
  exec "$@"
# Precompiled headers need pch_defines and time_macros. Without include_file_*, ccache refuses a
# header that was precompiled in the same second. With locale, a different LANG still hits the cache.
export CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime,locale
# ccache goes by the name, and does not know a script named c++ for GCC. It would then compare the
# times of the files in a precompiled header, which differ in every clone.
export CCACHE_COMPILERTYPE=gcc
exec ccache "$@"

#!/bin/sh
# Overwrites the first bytes of each block that is a whole chunk of a file, as a bad disk might.
find repo/blocks -name '*.data' -size 16384c | while read -r block; do
  printf corrupt 1<>"$block"
done

#!/bin/sh
# change.sh add|demote|remove|lead MEMBER ADDRESSES: asks one node after the other until one has
# done it. Each sends it on to the leader, but one that is not a member does not know the leader.
for address in $(echo "$3" | tr , ' '); do
  curl -sSfL -m 2 -X POST "http://$address:8000/members/$1/$2:7000" && exit
done
exit 1

#!/bin/bash
# fleet.sh NODES COMMAND...: runs COMMAND on a private network with that many machines, each with an
# sshd, processes, packet rules and an empty /var/tmp of its own; all of it is gone with COMMAND. For
# root, with iproute2 and an sshd in PATH.
#
# COMMAND finds in the folder $FLEET: `nodes` (for --nodes-file), the key `id`, `known` (for
# --ssh-known-hosts). With USERS=1 there is also the user `deploy`, who may use sudo: on the first
# machine as it is, on the others with the password `secret`. To make `$FLEET/restart-3` restarts the third machine, which takes 2 s.
set -u
script=$(readlink -f -- "$0")
export PATH=$PATH:/usr/sbin:/sbin
network=10.98.0

add_user() {  # NUMBER, in an /etc of the machine's own
  mkdir /run/etc
  cp -a /etc/. /run/etc
  mount --bind /run/etc /etc
  useradd --create-home --base-dir /run --shell /bin/sh deploy
  echo deploy:secret | chpasswd
  [ "$1" = 1 ] && rule=NOPASSWD: || rule=
  echo "deploy ALL=(ALL) $rule ALL" >/etc/sudoers.d/deploy
}

machine() {  # NUMBER: pid 1 of its own namespaces
  until ip link set eth0 up 2>/dev/null; do sleep 0.01; done
  ip link set lo up
  ip address add "$network.$1/24" dev eth0
  mount -t tmpfs -o "size=${DISK:-1g}" none /run
  mkdir /run/sshd /run/prefix
  # An sshd that `./faultline selftest` has unpacked may be in a folder that is hidden next.
  sshd=$(readlink -f "$(command -v sshd)")
  mount --rbind "${sshd%/*/*}" /run/prefix
  sshd=/run/prefix${sshd#"${sshd%/*/*}"}
  for folder in /root /var/tmp; do mount -t tmpfs -o "size=${DISK:-1g}" none $folder; done
  [ -z "${USERS:-}" ] || add_user "$1"
  while :; do
    "$sshd" -D -e -f "$FLEET/config" 2>>"$FLEET/sshd-$1.log" &
    until [ -e "$FLEET/restart-$1" ]; do sleep 0.1; done
    kill -KILL -1
    wait
    ! command -v nft >/dev/null || nft flush ruleset
    sleep 2
    rm "$FLEET/restart-$1"
  done
}

network() {  # NODES COMMAND...
  ip link set lo up
  ip link add fleet type bridge
  ip address add $network.200/24 dev fleet
  ip link set fleet up
  own=$(readlink /proc/self/ns/net)
  for number in $(seq "$1"); do
    unshare --net --mount --pid --fork --kill-child --mount-proc "$script" machine "$number" &
    while [ "$(readlink "/proc/$!/ns/net")" = "$own" ]; do sleep 0.01; done
    ip link add "to$number" type veth peer name eth0 netns $!
    ip link set "to$number" master fleet up
  done
  for number in $(seq "$1"); do
    until (: <>"/dev/tcp/$network.$number/22") 2>/dev/null; do sleep 0.02; done
  done
  shift
  "$@"
}

case $1 in
  machine) machine "$2" ;;
  network) shift; network "$@" ;;
  *)
    FLEET=$(mktemp -d /tmp/faultline-fleet-XXXXXX)
    export FLEET
    chmod 755 "$FLEET"
    trap 'rm -rf "$FLEET"' EXIT
    ssh-keygen -q -t ed25519 -N '' -f "$FLEET/id"
    ssh-keygen -q -t ed25519 -N '' -f "$FLEET/host"
    for number in $(seq "$1"); do
      echo "root@$network.$number" >>"$FLEET/nodes"
      echo "$network.$number $(cut -d ' ' -f 1,2 "$FLEET/host.pub")" >>"$FLEET/known"
    done
    cat >"$FLEET/config" <<END
HostKey $FLEET/host
AuthorizedKeysFile $FLEET/id.pub
StrictModes no
UsePAM no
PermitRootLogin yes
PidFile none
Subsystem sftp internal-sftp
END
    unshare --net --mount --pid --fork --kill-child --mount-proc "$script" network "$@"
    ;;
esac

#!/bin/bash
# Starts a Slurm of one node, and runs a command that uses it:
#
#   slurm.sh DIR COMMAND...      for example: slurm.sh /tmp/slurm sbatch --wait job.sh
#
# The cluster has its own network and processes, so it ends with this script. Its files are in DIR.
# The exit code is that of the command. It needs root.
set -eu
if [ $$ != 1 ]; then
  exec setpriv --pdeathsig KILL unshare --net --mount-proc --pid --fork --kill-child "$0" "$@"
fi
directory=$(realpath -m "$1")
shift
mkdir -p "$directory"/{state,spool}
ip link set lo up
ip address add 10.231.0.1/32 dev lo  # Slurm looks up addresses only if the machine has one.
head -c 1024 /dev/urandom >"$directory/munge.key"
chmod 600 "$directory/munge.key"
host=$(hostname -s)
export SLURM_CONF=$directory/slurm.conf
# The node claims enough cores and memory for several shards at a time.
cat >"$SLURM_CONF" <<END
ClusterName=try
SlurmctldHost=$host(127.0.0.1)
AuthInfo=socket=$directory/munge.socket,cred_expire=5
StateSaveLocation=$directory/state
SlurmdSpoolDir=$directory/spool
SlurmctldPidFile=$directory/slurmctld.pid
SlurmdPidFile=$directory/slurmd.pid
SlurmctldLogFile=$directory/slurmctld.log
SlurmdLogFile=$directory/slurmd.log
SlurmdParameters=config_overrides
ProctrackType=proctrack/linuxproc
MpiDefault=none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
NodeName=$host NodeAddr=127.0.0.1 CPUs=16 RealMemory=64000
PartitionName=try Nodes=$host Default=YES State=UP
END

munged --force --key-file="$directory/munge.key" --socket="$directory/munge.socket" \
  --pid-file="$directory/munge.pid" --seed-file="$directory/munge.seed" \
  --log-file="$directory/munge.log"
slurmctld -c
slurmd -N "$host"
for _ in {1..300}; do
  if [ "$(sinfo --noheader --format=%T 2>/dev/null)" = idle ]; then
    "$@"
    exit
  fi
  sleep 0.2
done
echo "Slurm did not start; its logs are in $directory" >&2
exit 255

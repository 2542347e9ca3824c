#!/bin/bash
# Starts a Kubernetes of one node, and runs a command that uses it with kubectl:
#
#   kubernetes.sh DIR IMAGE.tar COMMAND...
#
# The archive has the image faultline:test, whose entry point must wait for ever and reap orphans,
# since it is also the first process of each pod. The cluster has its own network, mounts and
# processes, so it ends with this script. Its files are in DIR, and a claim gets a new folder in
# DIR/volumes. The exit code is that of the command. It needs root.
set -eu
if [ $$ != 1 ]; then
  # The containers' control groups go below one of ours, which is removed afterwards.
  export GROUP=/faultline-test-$$
  trap 'find /sys/fs/cgroup -depth -type d -path "*$GROUP*" -delete' EXIT
  setpriv --pdeathsig KILL unshare --net --uts --ipc --mount-proc --pid --fork --kill-child "$0" "$@"
  exit
fi
directory=$(realpath -m "$1")
image=$(realpath "$2")
shift 2
address=10.231.0.1

until_it_works() {  # COMMAND...
  for _ in {1..240}; do
    if "$@" >"$directory/waiting.log" 2>&1; then return; fi
    sleep 0.5
  done
  echo "Kubernetes did not start ($*); its logs are in $directory" >&2
  exit 255
}
daemon() { (cd "$directory" && exec "$@" >"$1.log" 2>&1) & }

# The kubelet and containerd use fixed paths. The kubelet also wants to change settings of the whole
# kernel, so it is shown the values that it wants instead.
isolate() {
  hostname node
  mount --make-rshared /
  for folder in /run /var/lib /var/log; do mount -t tmpfs tmpfs $folder; done
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=$(mktemp -p /run)
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
  ip link set lo up
  ip address add $address/32 dev lo
  for group in /sys/fs/cgroup /sys/fs/cgroup/*/; do
    if [ -e "$group/cgroup.procs" ] && [ ! -e "$group/../cgroup.procs" ]; then
      mkdir -p "$group$GROUP"
    fi
  done
}

start_containerd() {
  cat >"$directory/net/net.conflist" <<END
{"cniVersion": "0.4.0", "name": "pods",
 "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "subnet": "10.232.0.0/24"}}]}
END
  cat >"$directory/containerd.toml" <<END
version = 2
root = "$directory/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "faultline:test"
restrict_oom_score_adj = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$directory/net"}
END
  daemon containerd --config containerd.toml
  until_it_works ctr --namespace k8s.io images import "$image"
}

start_control_plane() {
  openssl genrsa -out "$directory/accounts.key" 2048 2>/dev/null
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >"$directory/tokens.csv"
  cat >"$KUBECONFIG" <<END
{"apiVersion": "v1", "kind": "Config", "current-context": "test",
 "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}],
 "users": [{"name": "admin", "user": {"token": "$token"}}],
 "clusters": [{"name": "test", "cluster": {"server": "https://$address:6443",
   "certificate-authority": "$directory/certificates/apiserver.crt"}}]}
END
  daemon etcd --data-dir /run/etcd
  daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates \
    --advertise-address $address --bind-address $address --token-auth-file tokens.csv \
    --service-cluster-ip-range 10.233.0.0/24 --service-account-issuer https://test \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
    --kubelet-preferred-address-types InternalIP
  until_it_works kubectl get --raw /readyz
  daemon kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
    --service-account-private-key-file accounts.key --flex-volume-plugin-dir /run/plugins
  daemon kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
}

start_node() {
  cat >"$directory/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupRoot: $GROUP
evictionHard: {memory.available: 100Mi}
failSwapOn: false
imageGCHighThresholdPercent: 100
makeIPTablesUtilChains: false
protectKernelDefaults: true
seccompDefault: true
volumePluginDir: /run/plugins
END
  daemon kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip $address
  until_it_works kubectl wait node/node --for condition=Ready --timeout 1s
  until_it_works kubectl get serviceaccount default
  for volume in {1..8}; do
    mkdir -p "$directory/volumes/$volume/lost+found"
    kubectl apply -f - >/dev/null <<END
{"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "volume-$volume"},
 "spec": {"accessModes": ["ReadWriteMany"], "capacity": {"storage": "20Gi"},
          "hostPath": {"path": "$directory/volumes/$volume"}}}
END
  done
}

mkdir -p "$directory/net"
export KUBECONFIG=$directory/kubeconfig KUBECACHEDIR=$directory/cache
unset HTTP_PROXY HTTPS_PROXY http_proxy https_proxy
isolate
start_containerd
start_control_plane
start_node
"$@"
exit

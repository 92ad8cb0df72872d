#!/usr/bin/env bash
# Usage: run-cluster.sh STATE_DIRECTORY NODES IMAGE_ARCHIVE...
# Runs a cluster until standard input ends, and then kills all its processes, as a power cut would. A later run with the
# same directory is the reboot. It prints the ID of a process whose namespaces a client can enter.
# The cluster has its own namespaces and cgroup, has no route out, and changes no setting of the machine. It needs cgroup v1.
#
# node-N has the address 198.18.0.N and the Pods 198.18.N.0/24. node-1 also runs the control plane, and routes between the
# others. There, /run/NAME.pid has the process ID of each daemon and node.
set -euo pipefail
stage=${RENDERGATE_NODE_STAGE:-}
number=${RENDERGATE_NODE_NUMBER:-1}
state=$1 nodes=$2 archives=("${@:3}")

node=node-$number
address=198.18.0.$number
pod_network=198.18.$number.0/24
control_plane=198.18.0.1
cluster_network=198.18.0.0/16
service_network=198.19.0.0/16
certificate=$state/node-1/lib/admin.crt

mount_cgroups() {
  mount -t tmpfs none /sys/fs/cgroup
  while IFS=: read -r _ controllers _; do
    [ -n "$controllers" ] || continue
    mount --mkdir -t cgroup -o "${controllers/name=/none,name=}" none "/sys/fs/cgroup/${controllers#name=}"
  done </proc/self/cgroup
}

retry() {
  for _ in {1..400}; do
    if "$@" &>/dev/null; then return; fi
    sleep 0.3
  done
  echo "run-cluster: $* keeps failing; the logs are in $state/$node/log" >&2
  exit 1
}

# Restarts the program when it ends, as a service manager does.
daemon() {
  while :; do
    "$@" &
    echo $! >"/run/$1.pid"
    wait $! || sleep 1
  done </dev/null &>>"/var/log/$1.log" &
}

# Moves this shell to a new child of its cgroup.
enter_cgroup() {
  local hierarchy
  for hierarchy in /sys/fs/cgroup/*; do mkdir "$hierarchy/$1"; done
  cp /sys/fs/cgroup/cpuset/cpuset.{cpus,mems} "/sys/fs/cgroup/cpuset/$1/"
  for hierarchy in /sys/fs/cgroup/*; do
    echo $BASHPID >"$hierarchy/$1/cgroup.procs"
    [ ! -e "$hierarchy/$1/cpu.shares" ] || echo 8192 >"$hierarchy/$1/cpu.shares"
  done
}

# Outside the cluster: creates its cgroup, and removes it afterwards.
supervise() {
  mount_cgroups
  (
    enter_cgroup "rendergate-node-$$"
    exec env -i PATH="$PATH" CNI_PATH="$CNI_PATH" RENDERGATE_NODE_STAGE=boot \
      unshare --cgroup --ipc --mount --net --pid --uts --kill-child catatonit -- bash "$0" "$@"
  ) || true
  retry find /sys/fs/cgroup/*/"rendergate-node-$$" -depth -type d -delete
}

make_file_system() {
  umount --recursive /sys/fs/cgroup
  mount -t sysfs -o ro none /sys
  mount_cgroups
  mount -t tmpfs none /run
  mkdir -p "$state/$node"/{lib,log}
  mount --bind "$state/$node/lib" /var/lib
  mount --bind "$state/$node/log" /var/log
  cd /var/lib
}

# The other nodes inherit these mounts.
protect_machine() {
  echo "nameserver $address" >/run/resolv.conf
  mount --bind /run/resolv.conf /etc/resolv.conf
  mount --bind /dev/null /dev/kmsg
  # Only the sysctls of the network belong to a namespace. The kubelet gets files with the values that it demands of others.
  mount --bind -o ro /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,rw /proc/sys/net
  while read -r name value; do
    echo "$value" >"/run/${name//\//.}"
    mount --bind -o ro "/run/${name//\//.}" "/proc/sys/$name"
  done <<END
vm/overcommit_memory 1
vm/panic_on_oom 0
kernel/panic 10
kernel/panic_on_oops 1
kernel/keys/root_maxkeys 1000000
kernel/keys/root_maxbytes 25000000
END
}

make_network() {
  hostname "$node"
  ip link set lo up
  ip link add eth0 up type veth peer name eth0-peer
  ip link set eth0-peer up
  ip address add $address/32 dev eth0
  # kube-proxy rewrites only packets that have a route.
  ip route add $service_network dev eth0
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

# Process 1 is in the network of node-1.
join_network() {
  hostname "$node"
  ip -batch - <<END
link set lo up
link add name eth0 up type veth peer name $node netns 1
address add $address peer $control_plane dev eth0
route add $cluster_network via $control_plane
route add $service_network via $control_plane
END
  nsenter --net --target 1 ip -batch - <<END
link set $node up
address add $control_plane peer $address dev $node
route add $pod_network via $address
END
}

start_control_plane() {
  [ -e admin.crt ] || openssl req -x509 -newkey rsa:2048 -nodes -keyout admin.key -out admin.crt -subj /O=system:masters/CN=admin \
    -addext "subjectAltName=IP:$address,IP:${service_network%.0/*}.1,DNS:kubernetes.default.svc" 2>/dev/null
  {
    kubectl config set-cluster node --server https://$address:6443 --certificate-authority "$certificate" --embed-certs
    kubectl config set-credentials admin --client-certificate "$certificate" --client-key admin.key --embed-certs
    kubectl config set-context node --cluster node --user admin
    kubectl config use-context node
  } >/dev/null
  daemon etcd --data-dir etcd
  daemon kube-apiserver --advertise-address $address --etcd-servers http://127.0.0.1:2379 --authorization-mode RBAC \
    --service-cluster-ip-range $service_network --client-ca-file admin.crt --tls-cert-file admin.crt --tls-private-key-file admin.key \
    --service-account-issuer https://kubernetes.default.svc --service-account-key-file admin.key --service-account-signing-key-file admin.key \
    --kubelet-client-certificate admin.crt --kubelet-client-key admin.key --kubelet-preferred-address-types InternalIP
  retry kubectl get --raw /readyz
  local common=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0)
  daemon kube-scheduler "${common[@]}"
  daemon kube-controller-manager "${common[@]}" --root-ca-file admin.crt --service-account-private-key-file admin.key \
    --flex-volume-plugin-dir "$PWD/volume-plugins"
}

start_dns() {
  cat >Corefile <<END
. {
  bind $address
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG node
  }
}
END
  daemon coredns
}

start_runtime() {
  mkdir -p cni-config
  # The addresses in use are recorded in /run, so a reboot gives the same ones to other Pods.
  cat >cni-config/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [
  {"type": "ptp", "ipam": {"type": "host-local", "dataDir": "/run/cni-ipam", "subnet": "$pod_network", "routes": [{"dst": "0.0.0.0/0"}]}},
  {"type": "portmap", "capabilities": {"portMappings": true}}]}
END
  cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
cni = { bin_dir = "$CNI_PATH", conf_dir = "$PWD/cni-config" }
disable_apparmor = true
restrict_oom_score_adj = true
sandbox_image = "localhost/pause:1"
END
  daemon containerd --config containerd.toml
  retry ctr version
  [ ! -e pause.tar ] || return 0
  "$(dirname "$0")/pack-program.sh" pause.tar localhost/pause:1 catatonit -P
  for archive in pause.tar "${archives[@]}"; do ctr -n k8s.io images import "$archive" >/dev/null; done
  sync
}

# The kubelet deletes the logs of a Pod with the Pod. Hard links keep them.
keep_logs() {
  cp -rlnT /var/log/pods /var/log/all-pods || true
  sleep 3
}

start_kubelet() {
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { x509: { clientCAFile: $certificate } }
clusterDNS: [$control_plane]
clusterDomain: cluster.local
evictionHard: { imagefs.available: 0%, memory.available: 0%, nodefs.available: 0%, nodefs.inodesFree: 0% }
failCgroupV1: false
failSwapOn: false
imageGCHighThresholdPercent: 100
maxOpenFiles: $(ulimit -Hn)
oomScoreAdj: 0
protectKernelDefaults: true
volumePluginDir: $PWD/volume-plugins
END
  daemon kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip $address
  daemon keep_logs
  # The zeros keep it from setting the machine's conntrack limits.
  daemon kube-proxy --kubeconfig "$KUBECONFIG" --cluster-cidr $cluster_network --oom-score-adj 0 --conntrack-min 0 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
}

# Usage: start_worker NUMBER
start_worker() {
  (
    enter_cgroup "node-$1"
    export RENDERGATE_NODE_STAGE=worker RENDERGATE_NODE_NUMBER=$1
    exec unshare --cgroup --ipc --mount --net --uts bash "$0" "$state" "$nodes" "${archives[@]}"
  ) </dev/null >/dev/null &
  echo $! >"/run/node-$1.pid"
}

run_worker() {
  make_file_system
  join_network
  start_runtime
  start_kubelet
  wait
}

boot() {
  # /proc is still that of the machine.
  local pid other
  read -r pid _ </proc/self/stat
  mount -t proc none /proc
  make_file_system
  protect_machine
  make_network
  echo $$ >"/run/$node.pid"
  export HOME=/var/lib KUBECONFIG=$state/$node/lib/kubeconfig
  start_control_plane
  start_dns
  for other in $(seq 2 "$nodes"); do start_worker "$other"; done
  start_runtime
  start_kubelet
  retry kubectl get serviceaccount default
  for other in $(seq "$nodes"); do retry kubectl wait "node/node-$other" --for condition=Ready; done
  echo "$pid"
  cat >/dev/null
}

if ! grep -q :memory: /proc/self/cgroup; then
  echo 'run-cluster: this machine has cgroup v2; run the suite with --kind' >&2
  exit 1
fi
case $stage in
  boot) boot ;;
  worker) run_worker ;;
  supervise) supervise "$@" ;;
  *) RENDERGATE_NODE_STAGE=supervise exec unshare --cgroup --mount bash "$0" "$@" ;;
esac

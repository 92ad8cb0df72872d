#!/usr/bin/env bash
# Usage: run-node.sh STATE_DIRECTORY IMAGE_ARCHIVE...
# Runs a one-node cluster until standard input ends, and then kills all its processes, as a power cut would. A later run
# with the same directory is the reboot. It prints the ID of a process whose namespaces a client can enter.
# The node has its own namespaces and cgroup, has no route out, and changes no setting of the machine. It needs cgroup v1.
set -euo pipefail
stage=${RENDERGATE_NODE_STAGE:-}
state=$1

address=198.18.0.1
pod_network=198.18.1.0/24
service_network=198.19.0.0/16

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
  echo "run-node: $* keeps failing; the logs are in $state/log" >&2
  exit 1
}

# Restarts the program when it ends, as a service manager does.
daemon() {
  while :; do "$@" || sleep 1; done </dev/null &>>"/var/log/$1.log" &
}

# Outside the node: creates its cgroup, and removes it afterwards.
supervise() {
  mount_cgroups
  local groups=() hierarchy
  for hierarchy in /sys/fs/cgroup/*; do groups+=("$hierarchy/rendergate-node-$$"); done
  mkdir "${groups[@]}"
  cp /sys/fs/cgroup/cpuset/cpuset.{cpus,mems} "/sys/fs/cgroup/cpuset/rendergate-node-$$/"
  (
    for group in "${groups[@]}"; do
      echo $BASHPID >"$group/cgroup.procs"
      [ ! -e "$group/cpu.shares" ] || echo 8192 >"$group/cpu.shares"
    done
    exec env -i PATH="$PATH" CNI_PATH="$CNI_PATH" RENDERGATE_NODE_STAGE=boot \
      unshare --cgroup --ipc --mount --net --pid --uts --kill-child catatonit -- bash "$0" "$@"
  ) || true
  retry find "${groups[@]}" -depth -type d -delete
}

make_file_system() {
  mount -t proc none /proc
  umount --recursive /sys/fs/cgroup
  mount -t sysfs -o ro none /sys
  mount_cgroups
  mount -t tmpfs none /run
  mkdir -p "$state/lib" "$state/log"
  mount --bind "$state/lib" /var/lib
  mount --bind "$state/log" /var/log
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
  hostname node
  ip link set lo up
  ip link add eth0 up type veth peer name eth0-peer
  ip link set eth0-peer up
  ip address add $address/32 dev eth0
  # kube-proxy rewrites only packets that have a route.
  ip route add $service_network dev eth0
}

start_control_plane() {
  [ -e admin.crt ] || openssl req -x509 -newkey rsa:2048 -nodes -keyout admin.key -out admin.crt -subj /O=system:masters/CN=admin \
    -addext "subjectAltName=IP:$address,IP:${service_network%.0/*}.1,DNS:kubernetes.default.svc" 2>/dev/null
  {
    kubectl config set-cluster node --server https://$address:6443 --certificate-authority "$PWD/admin.crt"
    kubectl config set-credentials admin --client-certificate "$PWD/admin.crt" --client-key "$PWD/admin.key"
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

# An image whose only file is catatonit, for the sandboxes.
make_pause_image() {
  mkdir -p pause
  tar -chf pause/layer.tar -C "$(dirname "$(type -P catatonit)")" catatonit
  printf '{"os":"linux","architecture":"%s","config":{"Entrypoint":["/catatonit","-P"],"User":"65535"},"rootfs":{"type":"layers","diff_ids":["sha256:%.64s"]}}' \
    "$(dpkg --print-architecture)" "$(sha256sum pause/layer.tar)" >pause/config.json
  echo '[{"Config":"config.json","RepoTags":["localhost/pause:1"],"Layers":["layer.tar"]}]' >pause/manifest.json
  tar -cf pause.tar -C pause config.json layer.tar manifest.json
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
  make_pause_image
  for archive in pause.tar "$@"; do ctr -n k8s.io images import "$archive" >/dev/null; done
  sync
}

start_kubelet() {
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { x509: { clientCAFile: $PWD/admin.crt } }
clusterDNS: [$address]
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
  cat >Corefile <<END
. {
  bind $address
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG node
  }
}
END
  daemon kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --node-ip $address
  # The zeros keep it from setting the machine's conntrack limits.
  daemon kube-proxy --kubeconfig "$KUBECONFIG" --cluster-cidr $pod_network --oom-score-adj 0 --conntrack-min 0 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
  daemon coredns
  retry kubectl get serviceaccount default
  retry kubectl wait node/node --for condition=Ready
}

boot() {
  # /proc is still that of the machine.
  local pid
  read -r pid _ </proc/self/stat
  make_file_system
  make_network
  export HOME=/var/lib KUBECONFIG=/var/lib/kubeconfig
  cd /var/lib
  start_runtime "${@:2}"
  start_control_plane
  start_kubelet
  echo "$pid"
  cat >/dev/null
}

if ! grep -q :memory: /proc/self/cgroup; then
  echo 'run-node: this machine has cgroup v2; run the suite with --kind' >&2
  exit 1
fi
case $stage in
  boot) boot "$@" ;;
  supervise) supervise "$@" ;;
  *) RENDERGATE_NODE_STAGE=supervise exec unshare --cgroup --mount bash "$0" "$@" ;;
esac

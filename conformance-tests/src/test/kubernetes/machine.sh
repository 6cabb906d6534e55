#!/usr/bin/env bash
# The first process of a machine of the test cluster: runs containerd, kube-proxy and the kubelet on a copy-on-write view
# of a Debian system. The machines n1, n2, n3, n4 and so on are in the zones a, b, c, a and so on.
set -eu
. "$(dirname "$0")/common.sh"
require_own_namespaces
directory="$1" n="$2" machines="$3" root=/run/root zones=(c a b)

mount_disks() {
  local disk="$directory/state/n$n"
  mount -t tmpfs tmpfs /run
  mkdir -p "$disk"/{upper,work,containerd,kubelet}
  mount --mkdir -t overlay -o "lowerdir=$installed/kubernetes/machine,upperdir=$disk/upper,workdir=$disk/work" overlay "$root"
  mount --mkdir --bind "$disk/containerd" "$root/var/lib/containerd"
  mount --mkdir --bind "$disk/kubelet" "$root/var/lib/kubelet"
  mount --mkdir --bind "$disk/volumes" "$root/volumes"
  mount --mkdir --bind "$directory/log/n$n" "$root/var/log"
  mount --mkdir --bind -o ro "$directory/images" "$root/images"
  mount --mkdir --bind -o ro "$programs" "$root/usr/local/bin"
}

mount_kernel() {
  mount -t proc proc "$root/proc"
  protect_kernel "$root"
  mount -t sysfs -o ro sysfs "$root/sys"
  mount_cgroups "$root"
  mount -t tmpfs tmpfs "$root/run"
  mount -t tmpfs -o mode=755 tmpfs "$root/dev"
  cp -a /dev/{null,zero,full,random,urandom,tty} "$root/dev"
  mkdir "$root/dev/shm"
  mount --mkdir -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts"
  ln -s pts/ptmx "$root/dev/ptmx"
  ln -s null "$root/dev/kmsg"
  ln -s /proc/self/fd "$root/dev/fd"
}

satisfy_kubelet() {
  local setting file i
  # The kubelet would set these for the whole kernel. It finds its values in plain files instead.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file="$(mktemp -p /run)"
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "$root/proc/sys/${setting%=*}"
  done
  # The kubelet counts each core four times, so that the default requests of the pods fit on a small machine.
  mount -t tmpfs tmpfs "$root/sys/devices/system/node"
  for i in {0..3}; do
    mkdir "$root/sys/devices/system/node/node$i"
    ln -s /sys/devices/system/cpu/cpu[0-9]* "$root/sys/devices/system/node/node$i"
  done
}

# There are routes to the Services and to the other machines' pods, and no default route.
connect() {
  local other
  hostname "n$n"
  ip link set lo up
  ip link set eth0 up
  ip address add "10.0.0.$n/24" dev eth0
  ip route add 10.96.0.0/16 dev eth0
  for other in $(seq "$machines"); do
    [ "$other" = "$n" ] || ip route add "10.244.$other.0/24" via "10.0.0.$other"
  done
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

configure() {
  mkdir -p "$root"/etc/{cni/net.d,containerd}
  openssl rand -hex 16 >"$root/etc/machine-id"
  echo '127.0.0.1 localhost' >"$root/etc/hosts"
  cp "$KUBECONFIG" "$root/etc/kubeconfig"
  cat >"$root/etc/cni/net.d/10-pods.conflist" <<END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": {"type": "host-local",
 "ranges": [[{"subnet": "10.244.$n.0/24"}]], "routes": [{"dst": "10.0.0.0/8"}]}}]}
END
  cat >"$root/etc/containerd/config.toml" <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/application:test"
  # Lowering the score needs CAP_SYS_RESOURCE.
  restrict_oom_score_adj = true
  disable_apparmor = true
  disable_hugetlb_controller = true
  cni.bin_dir = "/usr/lib/cni"
END
  cat >"$root/etc/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [10.0.0.254]
clusterDomain: cluster.local
resolvConf: ""
cgroupDriver: cgroupfs
protectKernelDefaults: true
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 1Mi}
END
  cat >"$root/etc/kube-proxy.yaml" <<END
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: /etc/kubeconfig}
mode: iptables
clusterCIDR: 10.244.0.0/16
oomScoreAdj: 0
conntrack: {maxPerCore: 0, min: 0}
END
  cat >"$root/etc/rc.local" <<END
mount --make-rshared /
containerd >/var/log/containerd.log 2>&1 &
until ctr version >/dev/null 2>&1; do sleep 0.5; done
for image in /images/*.tar; do ctr -n k8s.io images import "\$image"; done
# The kubelet deletes a pod's logs with the pod. Hard links keep them.
while sleep 2; do cp -alnT /var/log/pods /var/log/all-pods 2>/dev/null || true; done &
kube-proxy --config /etc/kube-proxy.yaml >/var/log/kube-proxy.log 2>&1 &
exec kubelet --config /etc/kubelet.yaml --kubeconfig /etc/kubeconfig --node-ip 10.0.0.$n \
  --node-labels topology.kubernetes.io/zone=${zones[n % 3]} >/var/log/kubelet.log 2>&1
END
}

mount_disks
mount_kernel
satisfy_kubelet
connect
configure
cd "$root"
mkdir old
pivot_root . old
cd /
hash -r
umount --lazy /old
exec env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin catatonit -- sh -e /etc/rc.local

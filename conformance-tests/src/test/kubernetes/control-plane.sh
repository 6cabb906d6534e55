#!/usr/bin/env bash
# The first process of the test cluster: starts Kubernetes's control plane and DNS at 10.0.0.254, and the machines n1,
# n2 and so on at 10.0.0.1, 10.0.0.2 and so on. It says when they are ready, and ends when its standard input closes.
set -eu
. "$(dirname "$0")/common.sh"
require_own_namespaces
directory="$1" machines="$2" log="$1/log"
export PATH="$programs:/usr/sbin:/usr/bin" KUBECONFIG="$directory/state/kubeconfig" HOME="$directory/state/home"
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY

isolate() {
  mount -t tmpfs tmpfs /run
  mount -t sysfs -o ro sysfs /sys
  mount_cgroups ""
  protect_kernel ""
  ip link set lo up
  ip link add hub up address 02:00:00:00:00:fe type bridge
  ip address add 10.0.0.254/24 dev hub
}

# All components share the administrator's token. Pods get the tokens of their service accounts, under RBAC.
make_credentials() {
  local token
  openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=kubernetes -keyout api.key -out api.crt \
    -addext subjectAltName=IP:10.0.0.254,IP:10.96.0.1 2>/dev/null
  token="$(openssl rand -hex 16)"
  echo "$token,admin,1,system:masters" >tokens.csv
  install -m 600 /dev/stdin "$KUBECONFIG" <<END
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: admin}}]
clusters: [{name: test, cluster: {server: "https://10.0.0.254:8443", certificate-authority-data: $(base64 -w0 api.crt)}}]
users: [{name: admin, user: {token: "$token"}}]
END
}

start_kubernetes() {
  etcd --data-dir /run/etcd --heartbeat-interval 500 --election-timeout 5000 >"$log/etcd.log" 2>&1 &
  # The feature gate copies a machine's zone to its pods, as Kubernetes 1.35 does by default.
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 10.0.0.254 --bind-address 10.0.0.254 \
    --secure-port 8443 --tls-cert-file api.crt --tls-private-key-file api.key --token-auth-file tokens.csv \
    --authorization-mode RBAC --service-account-issuer https://10.0.0.254:8443 --service-account-key-file api.key \
    --service-account-signing-key-file api.key --service-cluster-ip-range 10.96.0.0/16 \
    --kubelet-preferred-address-types InternalIP --feature-gates PodTopologyLabelsAdmission=true \
    >"$log/apiserver.log" 2>&1 &
  retry 240 kubectl get --raw /readyz
  kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --root-ca-file api.crt \
    --service-account-private-key-file api.key --flex-volume-plugin-dir /run/flex >"$log/controller-manager.log" 2>&1 &
  kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 >"$log/scheduler.log" 2>&1 &
}

# With the usual 30 s of caching, and no upstream server.
start_dns() {
  cat >Corefile <<END
.:53 {
  bind 10.0.0.254
  errors
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $KUBECONFIG test
    ttl 30
  }
  cache 30
}
END
  coredns -conf Corefile >"$log/coredns.log" 2>&1 &
}

boot() { # machine
  ip netns add "n$1"
  ip link add "n$1" up master hub type veth peer eth0 netns "n$1"
  ip route add "10.244.$1.0/24" via "10.0.0.$1"
  mkdir -p "$log/n$1"
  (
    enter_cgroups "n$1"
    echo 4096 >"/sys/fs/cgroup/cpu/n$1/cpu.shares"
    exec nsenter --net="/run/netns/n$1" unshare --mount --pid --uts --ipc --cgroup --fork --kill-child \
      "$here/machine.sh" "$directory" "$1" "$machines"
  ) >"$log/n$1/boot.log" 2>&1 &
  echo $! >"/run/n$1.pid"
}

# A volume is a directory of one machine. No volume is used twice, so a new claim gets an empty one.
make_volumes() {
  local n i
  cat <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
END
  for n in $(seq "$machines"); do
    for i in {1..12}; do
      mkdir -p "n$n/volumes/$i"
      cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: n$n-$i}
spec:
  storageClassName: local
  capacity: {storage: 50Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /volumes/$i}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n$n]}]}]
END
    done
  done
}

isolate
cd "$directory/state"
make_credentials
start_kubernetes
start_dns
make_volumes | kubectl create -f - >/dev/null
for n in $(seq "$machines"); do boot "$n"; done
for n in $(seq "$machines"); do retry 480 kubectl wait --timeout 60s --for condition=Ready "node/n$n"; done
echo "all machines are ready"
cat >/dev/null

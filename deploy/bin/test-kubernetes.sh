# shellcheck shell=bash
# Sourced by deploy/bin/test after test-tools.sh: installs what conformance-tests/src/test/kubernetes makes a cluster of.
: "${home:?}" "${previous_release:?}"

kubernetes_version=1.34.3

install_kubernetes() {
  conda_install kubernetes/programs kubelet "kubernetes-server=$kubernetes_version" \
    "kubernetes-client=$kubernetes_version" etcd=3.4.16 coredns=1.8.4
  install_helm
  install_seaweedfs
  make_debian_root
  make_kubernetes_root machine minbase containerd runc containernetworking-plugins iptables conntrack iproute2 catatonit
  # The image of the applications, and of the pods' first process.
  make_kubernetes_root application extract base-files dash python3 python3-redis catatonit
  package_release "$previous_release" kubernetes/release
}

make_kubernetes_root() { # name, variant of mmdebstrap, packages...
  local root="$home/.cartwheel/kubernetes/$1"
  [ "$(cat "$root/.complete" 2>/dev/null)" != "$*" ] || return 0
  echo "cartwheel: making a Debian system in $root" >&2
  bootstrap_debian "$root" --variant="$2" --include="${*:3}"
  : >"$root/etc/resolv.conf"
  echo "$*" >"$root/.complete"
}

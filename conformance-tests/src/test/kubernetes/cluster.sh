#!/usr/bin/env bash
# A real Kubernetes for the class Kubernetes, in network, mount, PID and cgroup namespaces of its own, with no route out.
#   cluster.sh obstacle                  prints why this machine cannot run it, or nothing
#   cluster.sh start DIRECTORY MACHINES  runs it until standard input closes; the machines import DIRECTORY/images/*.tar
#   cluster.sh run DIRECTORY COMMAND...  runs a command, such as kubectl or helm, in the cluster's network
#   cluster.sh on DIRECTORY N COMMAND... runs a command on the machine nN
# The logs stay in DIRECTORY/log. The disks are in DIRECTORY/state, which is deleted at the end.
set -eu
. "$(dirname "$0")/common.sh"

obstacle() {
  local name
  [ "$(id -u)" = 0 ] || { echo "needs root"; return; }
  for name in kubernetes/{programs/bin/kubelet,machine/.complete,application/.complete,release/commit} \
    'helm-*/bin/helm' 'servers/seaweedfs-*/bin/weed'; do
    compgen -G "$installed/$name" >/dev/null ||
      { echo "needs .cartwheel/$name, which deploy/bin/test --only kubernetes installs"; return; }
  done
  command -v buildah >/dev/null || { echo "needs buildah"; return; }
  for name in "${controllers[@]}" systemd; do
    [[ -w /sys/fs/cgroup/$name/tasks && ! -L /sys/fs/cgroup/$name ]] ||
      { echo "needs cgroup v1, with a writable hierarchy of its own for $name"; return; }
  done
  grep -qw overlay /proc/filesystems || { echo "needs overlayfs"; return; }
  [ "$(stat -f -c %T "$here")" != overlayfs ] || { echo "needs a checkout that is not on overlayfs"; return; }
  unshare --net --mount --pid --cgroup --fork sh -ec "ip link add hub type bridge; ip link add one type veth
    chroot '$installed/kubernetes/machine' iptables -t nat -A OUTPUT -p tcp -j DNAT --to-destination 10.0.0.1" \
    >/dev/null 2>&1 || echo "needs namespaces with bridges, veth devices and NAT"
}

start() { # machines
  group="cartwheel-test-$$"
  mkdir "$state"
  trap stop EXIT
  trap 'exit 1' INT TERM HUP
  mkdir -p "$directory/log"
  (
    enter_cgroups "$group"
    # The cluster has dozens of processes, but the scheduler would weigh their group like one thread.
    echo 4096 >"$(own_cgroups | grep /cpu/)/cpu.shares"
    exec unshare --net --mount --pid --cgroup --fork --mount-proc --kill-child "$here/control-plane.sh" "$directory" "$1"
  ) <&0 &
  echo $! >"$state/pid"
  wait $!
}

# The first process of the PID namespace takes all others with it. Control groups have no namespace that would remove them.
stop() {
  local parent job
  for job in $(jobs -pr); do kill -KILL "$job"; done
  for parent in $(own_cgroups); do
    [ ! -d "$parent/$group" ] || retry 120 find "$parent/$group" -depth -type d -delete
  done
  rm -rf --one-file-system "$state"
}

run() { # command...
  local helm=("$installed"/helm-*/bin) weed=("$installed"/servers/seaweedfs-*/bin)
  # A clean environment keeps the user's own clusters, proxies and credentials out of reach.
  exec nsenter --target "$(pgrep -P "$(cat "$state/pid")")" --net --mount --pid --cgroup --wd="$PWD" \
    env -i HOME="$state/home" KUBECONFIG="$state/kubeconfig" PATH="$programs:${helm[-1]}:${weed[-1]}:/usr/sbin:/usr/bin" "$@"
}

on() { # machine, command...
  # shellcheck disable=SC2016 # The shell in the cluster's PID namespace expands it.
  run sh -c 'machine=$(pgrep -P "$(cat "/run/n$0.pid")") && exec nsenter --target "$machine" --all "$@"' "$@"
}

directory="$(readlink -f "${2:-.}")"
state="$directory/state"
case "${1:-}" in
  obstacle) obstacle ;;
  start) start "$3" ;;
  run) run "${@:3}" ;;
  on) on "${@:3}" ;;
  *) sed -n '2,7s/^# //p' "$0" >&2; exit 2 ;;
esac

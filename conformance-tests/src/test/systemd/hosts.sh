#!/usr/bin/env bash
# Test hosts with a real systemd, for the class Hosts. All their files, mounts, networks and processes are in namespaces
# that end when this script's standard input closes.
#   hosts.sh boot ROOT PACKAGES PREVIOUS   boots h1 to h6, at 10.0.0.1 to 10.0.0.6, from copy-on-write views of ROOT
#   hosts.sh run N SCRIPT                  within those namespaces, runs a script as the sudo user of host N
set -eu
hosts=(1 2 3 4 5 6)
cgroup_trees=(/sys/fs/cgroup)
[ -e /sys/fs/cgroup/cgroup.procs ] || cgroup_trees=(/sys/fs/cgroup/{systemd,unified})

# Control groups have no namespace that would remove them.
boot() {
  local tree group="cartwheel-test-$$" status=0
  unshare --net --mount --pid --fork --mount-proc --kill-child bash "$0" hold "$group" "$@" || status=$?
  for tree in "${cgroup_trees[@]}"; do
    [ ! -d "$tree/$group" ] || find "$tree/$group" -depth -type d -delete
  done
  return "$status"
}

hold() { # control group, root, packages, previous package
  local n
  mount -t tmpfs tmpfs /run
  ip link set lo up
  ip link add hub up type bridge
  for n in "${hosts[@]}"; do
    make_disk "$n" "$2"
    { power_on "$n" "$1" "$3" "$4" || echo "host $n has ended"; } </dev/null &
  done
  echo "powered on"
  cat
}

make_disk() { # host, root
  local disk="/run/h$1"
  mkdir -p "$disk"/{upper,work,root}
  mount -t overlay overlay -o "lowerdir=$2,upperdir=$disk/upper,workdir=$disk/work" "$disk/root"
  echo "h$1" >"$disk/root/etc/hostname"
  printf '127.0.0.1 localhost\n127.0.1.1 h%s\n::1 localhost\n' "$1" >"$disk/root/etc/hosts"
  printf '[Match]\nName=host0\n[Network]\nAddress=10.0.0.%s/24\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n' "$1" \
    >"$disk/root/etc/systemd/network/10-host0.network"
}

power_on() { # host, control group, packages, previous package
  local tree status boots=0
  while :; do
    boots=$((boots + 1)) status=0
    ip link delete "vb-h$1" 2>/dev/null || true
    (
      for tree in "${cgroup_trees[@]}"; do
        mkdir -p "$tree/$2/h$1-$boots" && echo 0 >"$tree/$2/h$1-$boots/cgroup.procs" || exit
      done
      exec systemd-nspawn --boot --quiet --directory="/run/h$1/root" --machine="h$1" --register=no --keep-unit \
        --network-bridge=hub --console=passive --resolv-conf=off --link-journal=no \
        --bind-ro="$3:/packages" --bind-ro="$4:/previous"
    ) || status=$?
    # That status asks for a reboot.
    [ "$status" = 133 ] || return 1
  done
}

# Through the host's systemd, so that the script has only the rights and limits of that host.
run() { # host, script
  local init
  init="$(pgrep -x systemd -P "$(pgrep -o -f "^systemd-nspawn .*--machine=h$1 ")")"
  set -o pipefail
  # shellcheck disable=SC2016 # The host's shell expands it, and systemd turns two dollar signs into one.
  : | nsenter --target "$init" --mount --uts --ipc --net --pid env -i /usr/bin/systemd-run --quiet --pipe --collect \
    --uid=op --working-directory=/home/op --property=KillMode=process --setenv="SCRIPT=$2" \
    /bin/bash -lc 'set -e; eval "$$SCRIPT"' 2>&1 | cat
}

case "$1" in
  boot) boot "${@:2}" ;;
  hold) hold "${@:2}" ;;
  run) run "${@:2}" ;;
esac

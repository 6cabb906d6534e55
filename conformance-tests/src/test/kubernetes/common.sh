# shellcheck shell=bash
# Sourced by the scripts of the test cluster.
here="$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")"
# What deploy/bin/test has installed.
installed="${here%/conformance-tests/*}/.cartwheel"
# shellcheck disable=SC2034 # For the scripts that source this one.
programs="$installed/kubernetes/programs/bin"
controllers=(cpu cpuacct cpuset memory devices freezer blkio pids)

retry() { # seconds, command...
  local end=$((SECONDS + $1))
  until "${@:2}" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || { echo "timed out: ${*:2}" >&2; return 1; }
    sleep 0.5
  done
}

# The scripts that call this change mounts and networks, which must not be the real machine's.
require_own_namespaces() {
  [ $$ = 1 ] || { echo "$0 runs only as the first process of new namespaces; use cluster.sh" >&2; exit 2; }
}

# Prints the directories of this process's control groups, one for each hierarchy.
own_cgroups() {
  local name path
  while IFS=: read -r _ name path; do
    name="${name#name=}"
    [ ! -d "/sys/fs/cgroup/${name:-unified}${path%/}" ] || echo "/sys/fs/cgroup/${name:-unified}${path%/}"
  done </proc/self/cgroup
}

# Moves this shell into a new child of each of its control groups.
enter_cgroups() { # name
  local parent
  for parent in $(own_cgroups); do
    mkdir "$parent/$1"
    if [ -e "$parent/cpuset.cpus" ]; then
      cat "$parent/cpuset.cpus" >"$parent/$1/cpuset.cpus"
      cat "$parent/cpuset.mems" >"$parent/$1/cpuset.mems"
    fi
    echo 0 >"$parent/$1/cgroup.procs"
  done
}

# In a new cgroup namespace, these mounts show only the namespace's own subtree.
mount_cgroups() { # root
  local name
  mount -t tmpfs tmpfs "$1/sys/fs/cgroup"
  for name in "${controllers[@]}"; do
    mount --mkdir -t cgroup -o "$name" cgroup "$1/sys/fs/cgroup/$name"
  done
  mount --mkdir -t cgroup -o none,name=systemd cgroup "$1/sys/fs/cgroup/systemd"
}

# Of the kernel's settings, only those of the own network namespace stay writable.
protect_kernel() { # root
  mount --bind "$1/proc/sys" "$1/proc/sys"
  mount --bind "$1/proc/sys/net" "$1/proc/sys/net"
  mount -o remount,bind,ro "$1/proc/sys"
}

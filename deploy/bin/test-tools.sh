# shellcheck shell=bash
# Sourced by deploy/bin/test, bench and site after toolchain.sh: finds or installs what the tests need.
# A tool from the system's packages belongs in check_tools_for, and any other in download_tools_for.
: "${home:?}" "${tools:?}"

# Servers from conda-forge that Cartwheel is compared with. Redis has the version that INFO announces.
redis_version=7.4.7
kvrocks_version=2.14.0
etcd_version=3.4.16

# The release that SystemdClusterTest and KubernetesTest upgrade: 1.7.0.
previous_release=3a2995240755ffc103b63facddf105a90de377db

exists() { compgen -G "$1" >/dev/null; }

# Notes the missing tools for install_missing. A tool is optional if its tests are skipped without it.
check_tools_for() { # stage
  case "$1" in
    checks) check_linters; return ;;
    quick) has redis-cli || recommend redis-cli redis-tools ;;
    *) check_common_tools ;;
  esac
  has micromamba || [ -x "$home/.cartwheel/servers/redis-$redis_version/bin/redis-server" ] ||
    recommend "micromamba from conda-forge, which installs Redis $redis_version for comparisons"
  case "$1" in
    slow) [ -x /usr/sbin/nft ] || recommend nftables nftables ;;
    compatibility)
      has tclsh8.6 || require Tcl tcl8.6
      [ -x /usr/bin/prometheus-redis-exporter ] || recommend redis_exporter prometheus-redis-exporter
      ;;
    console)
      { has chromium && has chromedriver; } || require "Chromium and its driver" chromium chromium-driver
      { has prometheus && has promtool; } || require Prometheus prometheus
      ;;
    manual) has curl || require curl curl ;;
    bench) check_fonts; check_applications ;;
    apps)
      check_applications
      php -r 'require "Predis/autoload.php";' >/dev/null 2>&1 || require Predis php-predis
      check_haproxy
      [ -x /usr/sbin/nft ] || recommend nftables nftables
      ;;
    safety) check_haproxy ;;
    backup) { has rclone && has fusermount3; } || recommend "rclone and FUSE" rclone fuse3 ;;
    storage)
      has strace || recommend strace strace
      [ -x /usr/sbin/mariadbd ] || recommend MariaDB mariadb-server
      exists '/usr/lib/postgresql/*/bin/postgres' || recommend PostgreSQL postgresql
      ;;
    packaging)
      has zip || require zip zip
      type mmdebstrap lintian dpkg-scanpackages curl systemd-analyze >/dev/null 2>&1 ||
        recommend "Debian's tools for packages" mmdebstrap lintian dpkg-dev curl systemd
      { has systemd-nspawn && has ip; } || recommend systemd-nspawn systemd-container iproute2
      [ -x /usr/sbin/nft ] || recommend nftables nftables
      ;;
    kubernetes)
      has zip || require zip zip
      type mmdebstrap dpkg-scanpackages buildah curl >/dev/null 2>&1 ||
        recommend "the tools that build images" mmdebstrap dpkg-dev buildah curl
      ;;
  esac
}

check_haproxy() { [ -x /usr/sbin/haproxy ] || recommend HAProxy haproxy; }

check_common_tools() {
  { has redis-cli && has redis-server; } || require Redis redis-tools redis-server
  has npm || require npm npm
  has git || require Git git
  has openssl || require OpenSSL openssl
  # The program, not the shell's builtin: tests suspend nodes with it.
  type -P kill >/dev/null || require kill procps
  has ip || recommend ip iproute2
  exists '/usr/lib/*/faketime/libfaketimeMT.so.1' || recommend libfaketime faketime
  [ -f /usr/share/i18n/locales/tr_TR ] || recommend "the sources of locales" locales
  /usr/bin/python3 -c 'import redis' 2>/dev/null || recommend redis-py python3-redis
}

# What the scripts in conformance-tests/src/test/apps use.
check_applications() {
  check_ruby_applications
  php -r 'require "Illuminate/autoload.php"; new Redis(); mb_strlen("");' >/dev/null 2>&1 ||
    require Laravel php-cli php-mbstring php-redis php-laravel-framework
}

check_ruby_applications() {
  ruby -e 'require "sidekiq"; require "active_support"' 2>/dev/null ||
    require "Sidekiq and Rails' cache" ruby ruby-sidekiq ruby-redis ruby-activesupport
}

# For the benchmark's plots. Debian's headless JDK only recommends these.
check_fonts() {
  ! has apt-get || { has fc-list && exists '/usr/lib/*/libharfbuzz.so.0'; } ||
    recommend "fonts for the plots" fontconfig fonts-dejavu-core libharfbuzz0b
}

# Installs into the checkout, after install_missing.
download_tools_for() { # stage
  local version
  if [ "$1" = checks ]; then
    need_node
    npm_install deploy/src/test/browser "the linter and type checker of the console"
    return
  fi
  install_server redis-server "$redis_version"
  [ "$1" != quick ] || return 0
  need_node
  npm_install conformance-tests/src/test/node "ioredis and node-redis"
  case "$1" in
    slow) install_helm ;;
    compatibility)
      fetch_redis_source
      install_server kvrocks "$kvrocks_version"
      ;;
    migration)
      for version in 6.2.6 7.2.11 8.8.0; do install_server redis-server "$version"; done
      install_server valkey-server 9.1.0
      install_server kvrocks "$kvrocks_version"
      npm_install conformance-tests/src/test/apps/node "Bull and BullMQ"
      ;;
    bench)
      install_applications
      install_server etcd "$etcd_version"
      install_server kvrocks "$kvrocks_version"
      ;;
    apps | safety) install_applications; install_redis_py ;;
    backup) install_seaweedfs ;;
    kubernetes) ! can_apt || install_kubernetes ;;
    storage) conda_install mysql mysqld mysql-server=9.6.0 ;;
    # The tests need root for their chroots and namespaces, and are skipped without it.
    packaging) ! can_apt || { make_debian_root; make_host_root; package_release "$previous_release" previous-package; } ;;
  esac
}

# For programs and versions that Debian lacks. All of them are optional.
conda_install() { # directory below .cartwheel, a program that it will hold, packages...
  local prefix="$home/.cartwheel/$1"
  [ ! -x "$prefix/bin/$2" ] || return 0
  if has micromamba; then
    echo "cartwheel: installing ${*:3} from conda-forge" >&2
    micromamba create -y -q -p "$prefix" -c conda-forge "${@:3}" >&2 && return
  fi
  echo "cartwheel: $prefix/bin/$2 could not be installed with micromamba; whatever needs it is skipped" >&2
}

install_helm() { conda_install helm-4.2.0 helm kubernetes-helm=4.2.0; }

install_seaweedfs() { conda_install servers/seaweedfs-4.18 weed seaweedfs=4.18; }

install_server() { # name, version
  conda_install "servers/${1%-server}-$2" "$1" "$1=$2"
}

# Where the system's Node.js is older than 26, npm has one.
need_node() {
  if [ "$(node -p 'parseInt(process.versions.node)')" -lt 26 ]; then
    ! has apt-get || exists '/usr/lib/*/libatomic.so.1' || install_now "libatomic, for Node.js 26" libatomic1
    [[ $("$tools/node/node_modules/.bin/node" --version 2>/dev/null) = v26.* ]] ||
      npm install --loglevel=error --no-audit --no-fund --prefix "$tools/node" node@26.15.1 ||
      die 3 "npm could not install Node.js 26; install it, or a later one"
    use_downloaded_node
  fi
}

use_downloaded_node() { export PATH="$tools/node/node_modules/.bin:$PATH"; }

npm_install() { # directory, what it holds
  if ! [ "$home/$1/node_modules/.package-lock.json" -nt "$home/$1/package-lock.json" ]; then
    (cd "$home/$1" && npm ci --loglevel=error) || die 3 "npm could not install $2"
  fi
}

install_applications() {
  npm_install conformance-tests/src/test/apps/node "Bull and BullMQ"
  install_python_applications
}

# Debian's redis-py and Celery's are too old for the tests of failover.
install_redis_py() { conda_install redis-py-7.4.0 python python=3.13 redis-py=7.4.0; }

install_python_applications() {
  conda_install python celery python=3.13 celery=5.6.3 redis-py=5.3.0 rq=2.4.1 huey=2.6.0 django=6.0.3 \
    django-redis=6.0.0 flask flask-limiter=3.13
}

# Debian 13, the first with Java 25.
debian_suite=trixie
host_packages="systemd-sysv dbus sudo openssh-server openssh-client iproute2 procps default-jre-headless"

# Makes a Debian system from the mirror that apt uses for Debian, if any. It keeps no source.
bootstrap_debian() { # directory, options of mmdebstrap...
  local root="$1" mirror options=("${@:2}" --aptopt="$1.conf")
  # shellcheck disable=SC2016 # apt expands it.
  mirror="$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | head -n 1)"
  [ -z "$mirror" ] || options+=("$mirror")
  rm -rf --one-file-system "$root"
  mkdir -p "${root%/*}"
  # Proxies and the like.
  apt-config dump Acquire >"$root.conf"
  # In a mount namespace of its own, nothing stays mounted if it is interrupted.
  unshare --mount mmdebstrap --quiet "$debian_suite" "$root" "${options[@]}" || die 3 "mmdebstrap could not make $root"
  rm -rf "$root.conf" "$root"/etc/apt/sources.list.d/* "$root"/var/lib/apt/lists/* "$root/etc/apt/apt.conf.d/99mmdebstrap"
}

# A minimal system, which the tests copy. Its only source is a directory with the packages
# that the .deb, the Dockerfile and the test hosts ask for, so the tests install them as users do, but offline.
make_debian_root() {
  local root="$home/.cartwheel/debian-root"
  local packages="adduser redis-tools redis-server curl openssl zip openjdk-25-jre-headless $host_packages"
  local repository=/var/local/packages
  [ "$(cat "$root$repository/requested" 2>/dev/null)" != "$packages" ] || return 0
  echo "cartwheel: making a minimal Debian system in $root" >&2
  bootstrap_debian "$root" --variant=minbase --skip=cleanup/apt/lists --customize-hook="
    mkdir -p \"\$1$repository/partial\" &&
    APT_CONFIG=\$MMDEBSTRAP_APT_CONFIG apt-get -qq install --download-only --no-install-recommends \
      -o Dir::Cache::Archives=\"\$1$repository\" $packages"
  echo "deb [trusted=yes] file:$repository ./" >"$root/etc/apt/sources.list"
  (cd "$root$repository" && dpkg-scanpackages . >Packages 2>/dev/null && echo "$packages" >requested) ||
    die 3 "dpkg-scanpackages failed in $root$repository"
}

# The minimal system with systemd, sshd and the sudo user op, from which systemd-nspawn boots the test hosts. Its Java
# is the default one, which suffices only for earlier releases.
make_host_root() {
  local minimal="$home/.cartwheel/debian-root" root="$home/.cartwheel/host-root"
  [ ! "$root/.complete" -nt "$minimal/var/local/packages/requested" ] || return 0
  echo "cartwheel: making a Debian system with systemd in $root" >&2
  rm -rf --one-file-system "$root"
  cp -a --reflink=auto "$minimal" "$root" || die 3 "$minimal could not be copied"
  # With a read-only /proc and no network, the packages' scripts can change nothing outside the root.
  unshare --mount --net --uts --pid --fork chroot "$root" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin \
    DEBIAN_FRONTEND=noninteractive sh -es "$host_packages" >"$root.log" 2>&1 <<'SCRIPT' ||
mount -t proc -o ro proc /proc
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsafe-io
apt-get update </dev/null
apt-get install -y --no-install-recommends $1 </dev/null
useradd --create-home --shell /bin/bash op
echo 'op ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/op
mkdir -m 700 /home/op/.ssh
ssh-keygen -q -t ed25519 -N '' -f /home/op/.ssh/id_ed25519
cp /home/op/.ssh/id_ed25519.pub /home/op/.ssh/authorized_keys
printf 'StrictHostKeyChecking accept-new\nLogLevel ERROR\n' >/home/op/.ssh/config
chown -R op: /home/op/.ssh
systemctl enable systemd-networkd
# These would act on the kernel or the disks, which the hosts share with this machine, or want a network or a terminal.
systemctl mask systemd-binfmt systemd-sysctl systemd-pstore fstrim.timer e2scrub_all.timer e2scrub_reap \
  apt-daily.timer apt-daily-upgrade.timer console-getty
rm -f /usr/sbin/policy-rc.d /var/lib/dbus/machine-id
: >/etc/machine-id
: >/etc/resolv.conf
touch /.complete
SCRIPT
    die 3 "$root could not be made; see $root.log"
}

# Not in the directory of build-commit, because other groups may be running on the jars that packaging would rebuild.
package_release() { # commit, directory below .cartwheel for its Debian package and its unpacked archive
  local kept="$home/.cartwheel/$2" source="$home/.cartwheel/$2-source"
  [ "$(cat "$kept/commit" 2>/dev/null)" != "$1" ] || return 0
  rm -rf "$kept" "$source"
  if ! git -C "$home" cat-file -e "$1" 2>/dev/null; then
    echo "cartwheel: this clone lacks the release $1; whatever needs its packages is skipped" >&2
    return
  fi
  echo "cartwheel: packaging the release $1" >&2
  { mkdir -p "$kept" "$source" && git -C "$home" archive "$1" | tar -xm -C "$source" &&
    "$source/deploy/bin/package" >&2 && mv "$source"/deploy/target/dist/{*.deb,cartwheel} "$kept"; } ||
    die 1 "the release could not be packaged in $source"
  rm -rf "$source"
  echo "$1" >"$kept/commit"
}

# Redis's own tests, for RedisUnitsTest, which counts on exactly this release.
fetch_redis_source() {
  local archive="$home/.cartwheel/redis_7.0.15.orig.tar.gz" scratch
  local checksum="4b1dc4ee6d622a09fff9c6777191209750fb5e5a725ef78ea012d6eef4c22982  $archive"
  sha256sum -c <<<"$checksum" >/dev/null 2>&1 && return
  echo "cartwheel: fetching Redis's source through apt" >&2
  scratch="$(mktemp -d)"
  mkdir -p "$home/.cartwheel"
  if apt_source redis "$scratch" >"$scratch/log" 2>&1 && [ -f "$scratch/${archive##*/}" ]; then
    mv "$scratch/${archive##*/}" "$archive"
  else
    tail -n 20 "$scratch/log" >&2
  fi
  rm -rf "$scratch"
  sha256sum -c <<<"$checksum" >/dev/null 2>&1 ||
    die 3 "apt's sources gave no ${archive##*/} with the expected checksum (Debian 12 has it); put it at $archive"
}

# Downloads the archives of a source package. Few systems configure deb-src, so apt gets copies of the configured sources
# with that type, and its own index and cache: the system's stay as they are, and root is not needed.
apt_source() { # package, scratch directory
  local list="" parts="" file
  eval "$(apt-config shell list Dir::Etc::SourceList/f parts Dir::Etc::SourceParts/d)"
  mkdir -p "$2/sources" "$2/lists/partial" "$2/cache"
  for file in "$list" "$parts"*.list "$parts"*.sources; do
    [ ! -f "$file" ] ||
      sed -E 's/^\s*deb\s/deb-src /; s/^Types:.*/Types: deb-src/I' "$file" >>"$2/sources/${file##*/}"
  done
  local apt=(apt-get -q -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts="$2/sources"
    -o Dir::State::Lists="$2/lists" -o Dir::Cache="$2/cache")
  # A source that has no source packages fails the update; the others are enough.
  "${apt[@]}" update
  (cd "$2" && "${apt[@]}" source --download-only "$1")
}

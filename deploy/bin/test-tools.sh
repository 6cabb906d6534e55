# shellcheck shell=bash
# Sourced by deploy/bin/test, bench and site after toolchain.sh: finds or installs what the tests need.
: "${home:?}" "${tools:?}"

find_jdk() { # major
  local candidate
  for candidate in "${JAVA_HOME:-}" "$(dirname "$(dirname "$(readlink -f "$(command -v javac || echo /)")")")" \
    /usr/lib/jvm/*; do
    if [ -n "$candidate" ] && [ -x "$candidate/bin/javac" ] && [ "$(java_major "$candidate/bin/java")" = "$1" ]; then
      echo "$candidate"
      return
    fi
  done
}

# The checks (Error Prone, formatter) want exactly JDK 17.
need_jdk17() {
  local jdk17
  jdk17="$(find_jdk 17)"
  if [ -z "$jdk17" ]; then
    apt_install "JDK 17 is" openjdk-17-jdk-headless maven
    jdk17="$(find_jdk 17)"
  fi
  [ -n "$jdk17" ] || die 3 "the tests need a JDK 17; install one, or set JAVA_HOME to it"
  export JAVA_HOME="$jdk17"
}

has() { command -v "$1" >/dev/null 2>&1; }

install_tools_for() { # the quick tier or a group
  install_common_packages
  install_reference_redis
  install_node_clients
  case "$1" in
    compatibility)
      has tclsh8.6 || apt_install "Tcl is" tcl8.6
      # Without it one test is skipped.
      if can_apt && [ ! -x /usr/bin/prometheus-redis-exporter ]; then
        apt_install "redis_exporter is" prometheus-redis-exporter
      fi
      fetch_redis_source
      install_server kvrocks "$kvrocks_version"
      ;;
    console)
      { has chromium && has chromedriver; } || apt_install "Chromium is" chromium chromium-driver
      { has prometheus && has promtool; } || apt_install "Prometheus is" prometheus
      ;;
    security) has openssl || apt_install "OpenSSL is" openssl ;;
    migration)
      has openssl || apt_install "OpenSSL is" openssl
      install_migration_servers
      npm_install conformance-tests/src/test/apps/node "Bull and BullMQ"
      ;;
    bench)
      install_fonts
      install_applications
      install_server etcd "$etcd_version"
      install_server kvrocks "$kvrocks_version"
      ;;
    backup) install_object_storage ;;
    apps) install_applications ;;
    storage) install_databases ;;
    packaging) install_packaging_tools ;;
  esac
}

install_common_packages() {
  local missing=()
  has redis-cli || missing+=(redis-tools)
  has redis-server || missing+=(redis-server)
  has shellcheck || missing+=(shellcheck)
  has npm || missing+=(npm)
  has git || missing+=(git)
  # The program, not the shell's builtin: tests suspend nodes with it.
  type -P kill >/dev/null || missing+=(procps)
  # Without these the tests of network namespaces, wrong clocks, other locales and redis-py are skipped.
  if can_apt; then
    has ip || missing+=(iproute2)
    compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1' >/dev/null || missing+=(faketime)
    [ -f /usr/share/i18n/locales/tr_TR ] || missing+=(locales)
    /usr/bin/python3 -c 'import redis' 2>/dev/null || missing+=(python3-redis)
  fi
  [ ${#missing[@]} = 0 ] || apt_install "tools for the tests are" "${missing[@]}"
}

# The differential tests compare with the version that INFO announces. Debian has an older one.
install_reference_redis() {
  local prefix="$home/.cartwheel/servers/redis-7.4.7"
  if [ -x "$prefix/bin/redis-server" ]; then
    return
  elif has micromamba; then
    echo "cartwheel: installing Redis 7.4.7 from conda-forge" >&2
    micromamba create -y -q -p "$prefix" -c conda-forge redis-server=7.4.7 ||
      die 3 "micromamba could not install Redis 7.4.7; put its redis-server in $prefix/bin"
  else
    echo "cartwheel: micromamba is not installed; the comparisons with Redis 7.4 are skipped." \
      "Install micromamba, or put the redis-server of Redis 7.4.7 in $prefix/bin" >&2
  fi
}

# ioredis and node-redis need Node 20. Where the system's is older, npm has one.
need_node20() {
  if [ "$(node -p 'parseInt(process.versions.node)')" -lt 20 ]; then
    [ -x "$tools/node/node_modules/.bin/node" ] ||
      npm install --loglevel=error --no-audit --no-fund --prefix "$tools/node" node@20.20.2 ||
      die 3 "npm could not install Node 20; install it, or a later one"
    export PATH="$tools/node/node_modules/.bin:$PATH"
  fi
}

install_node_clients() {
  need_node20
  npm_install conformance-tests/src/test/node "ioredis and node-redis"
  npm_install deploy/src/test/browser "the linter and type checker of the console"
}

npm_install() { # directory, what it holds
  if ! [ "$home/$1/node_modules/.package-lock.json" -nt "$home/$1/package-lock.json" ]; then
    (cd "$home/$1" && npm ci --loglevel=error) || die 3 "npm could not install $2"
  fi
}

# What the scripts in conformance-tests/src/test/apps use.
install_applications() {
  npm_install conformance-tests/src/test/apps/node "Bull and BullMQ"
  install_ruby_applications
  php -r 'require "Illuminate/autoload.php"; new Redis(); mb_strlen("");' >/dev/null 2>&1 ||
    apt_install "Laravel is" php-cli php-mbstring php-redis php-laravel-framework
  install_python_applications
}

install_ruby_applications() {
  ruby -e 'require "sidekiq"; require "active_support"' 2>/dev/null ||
    apt_install "Sidekiq and Rails' cache are" ruby ruby-sidekiq ruby-redis ruby-activesupport
}

install_python_applications() {
  local python="$home/.cartwheel/python"
  if [ -x "$python/bin/celery" ]; then
    return
  elif has micromamba; then
    echo "cartwheel: installing Celery, RQ, Huey, Django and Flask from conda-forge" >&2
    micromamba create -y -q -p "$python" -c conda-forge python=3.13 celery=5.6.3 redis-py=5.3.0 rq=2.4.1 huey=2.6.0 \
      django=6.0.3 django-redis=6.0.0 flask flask-limiter=3.13 || die 3 "micromamba could not install Python's packages"
  else
    echo "cartwheel: micromamba is not installed; the tests of Python applications are skipped" >&2
  fi
}

# The tests start servers of their own, and skip a database that is not installed.
install_databases() {
  if can_apt && ! { [ -x /usr/sbin/mariadbd ] && compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null; }; then
    apt_install "database servers are" mariadb-server postgresql
  fi
  # Debian has no MySQL, conda-forge has.
  local mysql="$home/.cartwheel/mysql"
  if [ ! -x "$mysql/bin/mysqld" ] && has micromamba; then
    echo "cartwheel: installing mysql-server from conda-forge" >&2
    micromamba create -y -q -p "$mysql" -c conda-forge mysql-server=9.6.0 ||
      echo "cartwheel: MySQL could not be installed; its tests are skipped" >&2
  fi
}

# Debian has one version of Redis, conda-forge has the others. The tests skip those that are missing.
install_migration_servers() {
  local package prefix
  for package in redis-server={6.2.6,7.2.11,8.8.0} valkey-server=9.1.0; do
    prefix="$home/.cartwheel/servers/${package/-server=/-}"
    if [ -x "$prefix/bin/${package%=*}" ]; then
      continue
    elif ! has micromamba; then
      echo "cartwheel: micromamba is not installed; the tests with $package are skipped" >&2
      continue
    fi
    echo "cartwheel: installing $package from conda-forge" >&2
    micromamba create -y -q -p "$prefix" -c conda-forge "$package" ||
      echo "cartwheel: $package could not be installed; its tests are skipped" >&2
  done
}

# Debian has no S3 server, conda-forge has. The tests skip what is missing.
install_object_storage() {
  if can_apt && ! { has rclone && has fusermount3; }; then
    apt_install "rclone is" rclone fuse3
  fi
  local prefix="$home/.cartwheel/servers/seaweedfs-4.18"
  if [ ! -x "$prefix/bin/weed" ]; then
    echo "cartwheel: installing seaweedfs from conda-forge" >&2
    { has micromamba && micromamba create -y -q -p "$prefix" -c conda-forge seaweedfs=4.18; } ||
      echo "cartwheel: SeaweedFS could not be installed with micromamba; the tests of S3 are skipped" >&2
  fi
}

# For the benchmark's plots. A headless JDK only recommends these.
install_fonts() {
  if can_apt && ! { has fc-list && compgen -G '/usr/lib/*/libharfbuzz.so.0' >/dev/null; }; then
    apt_install "fonts for the plots are" fontconfig fonts-dejavu-core libharfbuzz0b
  fi
}

# Servers from conda-forge that Cartwheel is compared with.
kvrocks_version=2.14.0
etcd_version=3.4.16
install_server() { # name, version
  local prefix="$home/.cartwheel/servers/$1-$2"
  if [ ! -x "$prefix/bin/$1" ] && has micromamba; then
    echo "cartwheel: installing $1 from conda-forge" >&2
    micromamba create -y -q -p "$prefix" -c conda-forge "$1=$2" >&2 ||
      echo "cartwheel: $1 could not be installed; the comparisons with it are left out" >&2
  fi
}

# The tests need root for their chroots and namespaces, and are skipped without it.
install_packaging_tools() {
  can_apt || return 0
  type mmdebstrap lintian dpkg-scanpackages ip curl systemd-analyze >/dev/null 2>&1 ||
    apt_install "tools for the tests of the packages are" mmdebstrap lintian dpkg-dev iproute2 curl systemd
  make_debian_root
}

# A minimal system from apt's configured sources, which the tests copy. Its only source is a directory with the packages
# that the .deb and the Dockerfile ask for, so the tests install them as users do, but offline.
make_debian_root() {
  local root="$home/.cartwheel/debian-root" sources="" parts="" file suite
  local packages="adduser default-jre-headless redis-tools curl zip" repository=/var/local/packages
  [ "$(cat "$root$repository/requested" 2>/dev/null)" != "$packages" ] || return 0
  echo "cartwheel: making a minimal Debian system in $root" >&2
  eval "$(apt-config shell sources Dir::Etc::SourceList/f parts Dir::Etc::SourceParts/d)"
  local options=(--variant=minbase --skip=cleanup/apt/lists --aptopt="$root.conf")
  for file in "$sources" "$parts"*.list "$parts"*.sources; do
    [ ! -s "$file" ] || options+=("$file")
  done
  suite="$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)"
  rm -rf --one-file-system "$root"
  mkdir -p "${root%/*}"
  # Proxies and the like.
  apt-config dump Acquire >"$root.conf"
  # In a mount namespace of its own, nothing stays mounted if it is interrupted.
  unshare --mount mmdebstrap --quiet "$suite" "$root" "${options[@]}" --customize-hook="
    mkdir -p \"\$1$repository/partial\" &&
    APT_CONFIG=\$MMDEBSTRAP_APT_CONFIG apt-get -qq install --download-only --no-install-recommends \
      -o Dir::Cache::Archives=\"\$1$repository\" $packages" || die 3 "mmdebstrap could not make $root"
  rm -rf "$root.conf" "$root"/etc/apt/sources.list.d/* "$root"/var/lib/apt/lists/* "$root/etc/apt/apt.conf.d/99mmdebstrap"
  echo "deb [trusted=yes] file:$repository ./" >"$root/etc/apt/sources.list"
  (cd "$root$repository" && dpkg-scanpackages . >Packages 2>/dev/null && echo "$packages" >requested) ||
    die 3 "dpkg-scanpackages failed in $root$repository"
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

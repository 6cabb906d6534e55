# Sourced by the commands beside it: finds or installs what they need, and builds what is missing.
# Exit codes: 2 wrong usage or settings, 3 the environment lacks something, 1 anything else.

# Before version 4.4, bash takes an empty array for an unset variable. macOS has 3.2.
((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] >= 404)) || set +u

home="$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
lib="$home/deploy/target/lib"
tools="$home/.cartwheel/tools"
# shellcheck source=deploy/bin/jvm.sh
. "$home/deploy/bin/jvm.sh"

jdk_package=openjdk-25-jdk-headless
maven_version=3.10.3
maven_sha512=008350813d96c3c8acfb9aab794f4ee6604d6834a48b313201a4dbd37836b65b1a116dd1f70a6352155fd9cde0296574beb00ee74e9d3484ecd233932d298fe9

has() { command -v "$1" >/dev/null 2>&1; }
can_apt() { [ "$(id -u)" = 0 ] && has apt-get; }

# A command first notes all tools that it lacks, with require and recommend, and then calls install_missing.
missing_tools="" missing_packages="" lacks_required=false

require() { # name of the tool, Debian packages...
  lacks_required=true
  note_missing "$@"
}

recommend() { # name of the tool, Debian packages...
  note_missing "$1 (optional)" "${@:2}"
}

note_missing() { # line for the list, Debian packages...
  local package
  [[ $missing_tools = *"  $1"$'\n'* ]] || missing_tools+="  $1"$'\n'
  for package in "${@:2}"; do
    [[ "$missing_packages " = *" $package "* ]] || missing_packages+=" $package"
  done
}

# As root on Debian or Ubuntu, installs the noted tools. Otherwise lists them, and exits if one is required.
install_missing() {
  [ -n "$missing_tools" ] || return 0
  if ! { [ -n "$missing_packages" ] && can_apt && run_apt; }; then
    printf 'cartwheel: these tools are missing:\n%s' "$missing_tools" >&2
    if [ -n "$missing_packages" ] && has apt-get; then
      echo "To install their packages: sudo apt-get update && sudo apt-get install -y$missing_packages" >&2
    fi
    [ "$lacks_required" = false ] || exit 3
    echo "Continuing without them; whatever needs one is skipped." >&2
  fi
  missing_tools="" missing_packages="" lacks_required=false
}

run_apt() {
  local log packages
  log="$(apt-get update -q 2>&1)" || tail -n 5 <<<"$log" >&2
  read -r -a packages <<<"$missing_packages"
  echo "cartwheel: installing ${packages[*]}" >&2
  # RUNLEVEL=1 keeps the packages' services from being started.
  if ! log="$(DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get install -y -q --no-install-recommends "${packages[@]}" 2>&1)"; then
    tail -n 20 <<<"$log" >&2
    return 1
  fi
  hash -r
}

# Fails if apt cannot tell, as in a new container whose package lists only root can fetch.
apt_lacks() { # package
  has apt-cache || return 1
  ! can_apt || apt-get update -q >/dev/null 2>&1
  [ -n "$(apt-get indextargets)" ] && ! apt-cache show "$1" >/dev/null 2>&1
}

install_now() { # name of the tool, Debian packages...
  require "$@"
  install_missing
}

# Asks Java itself, because the program on the PATH may be a wrapper, as on macOS and with version managers.
java_home_of() { # path of a java
  "$1" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p'
}

# Sets java and JAVA_HOME, if the user's Java is a JDK.
use_jdk() {
  local jdk
  find_java && jdk="$(java_home_of "$java")" && [ -n "$jdk" ] && [ -x "$jdk/bin/javac" ] && export JAVA_HOME="$jdk"
}

require_jdk() {
  [ -z "${JAVA_HOME:-}" ] ||
    die 3 "JAVA_HOME is '$JAVA_HOME', which holds no JDK 25 or later; set it to one that does, or unset it"
  # Debian 12 has no such package, and asking for one would keep apt from installing the others.
  if apt_lacks "$jdk_package"; then
    require "a JDK, version 25 or later, such as Temurin; apt has no $jdk_package"
  else
    require "a JDK, version 25 or later" "$jdk_package"
  fi
}

need_jdk() {
  use_jdk && return
  require_jdk
  install_missing
  use_jdk || die 3 "the java on the PATH is not that of a JDK 25 or later; put one first, or set JAVA_HOME"
}

need_java() { find_java || need_jdk; }

# Reads the version from the name of Maven's jar, because asking Maven takes a JVM's start.
is_old_maven() { # path of a mvn
  compgen -G "$(dirname "$(readlink -f "$1" 2>/dev/null)")/../lib/maven-core-3.[0-9x].*" >/dev/null
}

# Sets mvn: the system's if it is 3.10 or later, else a pinned one from Maven Central, with its checksum verified.
need_maven() {
  need_jdk
  mvn="$(command -v mvn)" && ! is_old_maven "$mvn" && return
  mvn="$tools/apache-maven-$maven_version/bin/mvn"
  [ -x "$mvn" ] && return
  echo "cartwheel: fetching Maven $maven_version" >&2
  "$JAVA_HOME/bin/java" "$home/deploy/bin/FetchMaven.java" "$maven_version" "$maven_sha512" "$tools" ||
    die 3 "Maven 3.10 or later is missing and could not be fetched; install it, and put mvn on the PATH"
}

# Runs Maven in the checkout, with its output in a log; exits if it fails.
run_maven() { # arguments
  local log="$home/.cartwheel/build.log"
  { mkdir -p "$home/.cartwheel" && : >"$log"; } 2>/dev/null ||
    die 3 "the build is missing or older than the sources, and $log cannot be written; run this once as the owner of $home"
  (cd "$home" && "$mvn" -B -ntp -q "$@") >"$log" 2>&1 && return
  grep -m 20 '^\[ERROR\]' "$log" >&2 || tail -n 20 "$log" >&2
  die 1 "the build failed; the whole log is $log"
}

# Builds the server where it is missing or older than its sources.
build_server() {
  local stamp="$lib/.built"
  if [ -f "$stamp" ]; then
    [ -d "$home/deploy/src" ] || return 0
    local newer
    newer="$(find "$home/pom.xml" "$home"/{storage,cluster,protocol-resp,deploy}/pom.xml \
      "$home"/{storage,cluster,protocol-resp,deploy}/src/main -newer "$stamp" -print 2>/dev/null | head -n 1)"
    [ -n "$newer" ] || return 0
  fi
  need_maven
  echo "cartwheel: building (the first time takes a few minutes)" >&2
  run_maven -Dmaven.test.skip=true -pl deploy -am package
}

# Compiles a module with its tests, where programs for developers stand, if they are missing or older than their sources.
# Sets test_class_path.
build_tests() { # module, the modules below it
  local module="$1" stamp="$home/.cartwheel/$1.class-path" newer=all below sources=("$home/pom.xml" "$home/$1/src/test")
  if [ -n "${TEST_CLASS_PATH:-}" ]; then # Tests that call these programs have been compiled with them.
    test_class_path="$TEST_CLASS_PATH"
    return
  fi
  test_class_path="$home/$module/target/test-classes"
  for below in "$@"; do
    sources+=("$home/$below/pom.xml" "$home/$below/src/main")
    test_class_path+=":$home/$below/target/classes"
  done
  if [ -f "$stamp" ] && [ -d "$home/$module/target/test-classes" ]; then
    newer="$(find "${sources[@]}" -newer "$stamp" -print 2>/dev/null | head -n 1)"
  fi
  if [ -n "$newer" ]; then
    need_maven
    echo "cartwheel: building the tests of $module (the first time takes a few minutes)" >&2
    rm -f "$stamp"
    run_maven -pl "$module" -am test-compile dependency:build-classpath -Dmdep.includeScope=test \
      -Dmdep.outputFile="$stamp.new"
    mv "$stamp.new" "$stamp"
  fi
  test_class_path+=":$(cat "$stamp")"
}

# Sourced by the commands beside it: finds or installs what they need, and builds what is missing.
# Exit codes: 2 wrong usage or settings, 3 the environment lacks something, 1 anything else.

home="$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
lib="$home/deploy/target/lib"
tools="$home/.cartwheel/tools"
# shellcheck source=deploy/bin/jvm.sh
. "$home/deploy/bin/jvm.sh"

maven_version=3.9.16
maven_sha512=ed41650d42485cfc243fad22158caf9cbb5dc408ce7a09ddb94dd42a019de929ca43065bfa450612cf12bf78b5cafa3884b96c090de326ff590448c933454af3

can_apt() { [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null 2>&1; }

# apt_install "what for" package...: as root on Debian or Ubuntu installs, elsewhere prints the command and exits 3.
apt_install() {
  local what="$1" log
  shift
  can_apt || die 3 "$what missing; install it: sudo apt-get update && sudo apt-get install -y $*"
  echo "cartwheel: installing $*" >&2
  log="$(mktemp)"
  # RUNLEVEL=1 keeps the packages' services from being started.
  if ! { apt-get update -q &&
    DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get install -y -q --no-install-recommends "$@"; } >"$log" 2>&1; then
    tail -n 20 "$log" >&2
    rm -f "$log"
    die 3 "apt-get could not install: $*"
  fi
  rm -f "$log"
}

java_major() { # path of a java
  major_in "$("$1" -version 2>&1)"
}

need_java() {
  find_java && return
  if [ -n "${JAVA_HOME:-}" ]; then
    die 3 "JAVA_HOME is '$JAVA_HOME', which holds no Java 17 or later; set it to one that does, or unset it"
  fi
  apt_install "Java 17 or later is" openjdk-17-jdk-headless maven
  hash -r
  find_java || die 3 "no Java 17 or later on the PATH; put one there, or set JAVA_HOME"
}

need_jdk() {
  need_java
  local bin
  bin="$(dirname "$(readlink -f "$java")")"
  if [ ! -x "$bin/javac" ]; then
    [ -z "${JAVA_HOME:-}" ] || die 3 "JAVA_HOME is '$JAVA_HOME', which holds no javac; a JDK is needed to build"
    apt_install "a JDK (javac) is" openjdk-17-jdk-headless maven
    find_java
    bin="$(dirname "$(readlink -f "$java")")"
  fi
  export JAVA_HOME="${bin%/bin}"
}

# Sets mvn: the system's, else a pinned one fetched from Maven Central with its checksum verified.
need_maven() {
  need_jdk
  if command -v mvn >/dev/null 2>&1; then
    mvn="$(command -v mvn)"
    return
  fi
  mvn="$tools/apache-maven-$maven_version/bin/mvn"
  [ -x "$mvn" ] && return
  echo "cartwheel: fetching Maven $maven_version" >&2
  "$JAVA_HOME/bin/java" "$home/deploy/bin/FetchMaven.java" "$maven_version" "$maven_sha512" "$tools" ||
    die 3 "Maven is missing and could not be fetched; install it: sudo apt-get install -y maven"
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

# Builds the server where it is missing or older than its sources. No checks here that depend on the JDK's version.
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

# shellcheck shell=bash
# Finds Java and starts Cartwheel on it. Sourced by the launcher of a checkout and by that of the packages, which set lib
# to the directory of the jars.
: "${lib:?}"

die() { # code, message
  echo "cartwheel: $2" >&2
  exit "$1"
}

# Native code formats numbers and translates the system's errors by the locale, and so do the tools that these scripts run.
# Only a legacy encoding is kept, because the JVM decodes arguments and file names with it. ASCII would lose every accent.
use_neutral_locale() {
  local ctype="${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" encoding
  encoding="$(locale charmap 2>/dev/null)" || true
  unset LANGUAGE "${!LC_@}"
  if [[ $encoding = ANSI_X3.4-1968 || $encoding = "$(env LC_ALL=C.UTF-8 locale charmap 2>/dev/null)" ]]; then
    export LC_ALL=C.UTF-8
  else
    export LANG=C LC_CTYPE="$ctype"
  fi
}
use_neutral_locale

major_in() { # what a java says of its version
  if [[ $1 =~ version\ \"([0-9]+) ]]; then echo "${BASH_REMATCH[1]}"; fi
}

# Sets java: that of JAVA_HOME, else of the PATH; 25 or later. And java_version, which takes a JVM's start to find out.
find_java() {
  java=""
  if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then
    java="$JAVA_HOME/bin/java"
  elif command -v java >/dev/null 2>&1; then
    java="$(command -v java)"
  fi
  [ -n "$java" ] || return 1
  local major
  java_version="$("$java" -version 2>&1)"
  major="$(major_in "$java_version")"
  [ "${major:-0}" -ge 25 ] || return 1
}

# Sets matches to the options that fit a pattern, of those that the user gives to the JVM in a variable or in a file named
# there. They are in the JVM's order, in which the last one wins.
find_user_options() { # extended regular expression
  local word words option options=()
  read -r -d '' -a words <<<"${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${CARTWHEEL_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}"
  matches=()
  for word in ${words[@]+"${words[@]}"}; do
    case "$word" in
      @* | -XX:VMOptionsFile=*)
        word="${word#@}"
        read -r -d '' -a options < <(sed "s/#.*//; s/[\"']//g" "${word#-XX:VMOptionsFile=}" 2>/dev/null)
        ;;
      *) options=("${word//[\"\']/}") ;;
    esac
    for option in ${options[@]+"${options[@]}"}; do
      [[ ! $option =~ ^$1 ]] || matches+=("$option")
    done
  done
}

user_sets() { # extended regular expression
  find_user_options "$1"
  [ ${#matches[@]} -gt 0 ]
}

plain_java() { env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS "$java" "$@"; }

# Only the JVM knows what it makes of the options, the machine's memory and a container's limit.
heap_mib() {
  local flags
  find_user_options '-(Xmx|Xms|XX:(MaxHeapSize|MaxRAM|MinRAM|.UseContainerSupport))'
  flags="$(plain_java ${matches[@]+"${matches[@]}"} -XX:+UseSerialGC -XX:+PrintFlagsFinal -version 2>/dev/null)"
  if [[ $flags =~ \ MaxHeapSize\ +=\ ([0-9]+) ]]; then echo $((BASH_REMATCH[1] >> 20)); else echo 0; fi
}

# Sets collector to the options of a server's garbage collector. The README of cluster.memory has the reasons.
choose_collector() {
  local heap option
  heap="$(heap_mib)"
  if [ "$heap" -ge 2048 ] && ! user_sets '-XX:-UseG1GC'; then
    collector=(-XX:+UseG1GC)
    # Large regions let values share them. What survives one collection is a page of a cache: copy it only once.
    for option in G1HeapRegionSize=$((heap < 4096 ? 16 : 32))m MaxGCPauseMillis=50 MaxTenuringThreshold=1; do
      user_sets "-XX:${option%=*}=" || collector+=("-XX:$option")
    done
  else
    collector=(-XX:+UseParallelGC)
    enlarge_old_generation
  fi
}

# Full caches and the write buffer take over two thirds of the heap, which is all that the old generation gets by default.
# Most collections would then be full ones.
enlarge_old_generation() {
  user_sets '-(Xmn|XX:(NewRatio|NewSize|MaxNewSize)=)' || collector+=(-XX:NewRatio=3)
}

# A gateway shares its machine with an application. Its heap starts small, and grows only for large values.
gateway_start_heap=(-Xms48m -Xmn16m)
keep_memory_small() {
  user_sets '-(Xm[snx]|XX:(MaxHeapSize|MaxRAM|NewRatio|NewSize|MaxNewSize))' ||
    java_flags+=("${gateway_start_heap[@]}" -Xmx512m)
  if has_large_pages; then
    java_flags+=(-XX:-UseTransparentHugePages)
  fi
  # Otherwise glibc keeps what the compilers have freed, in an arena for each thread.
  export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-1}"
}

# Where the kernel has them turned off, a JVM that asks for them prints a warning into the command's output.
has_large_pages() { grep -Eqs '\[(always|madvise)]' /sys/kernel/mm/transparent_hugepage/enabled; }

# Sets java_flags for the java found.
set_java_flags() {
  # Netty's events for flight recordings cost a node a tenth of a second at its start; its search for leaks, a hundredth of
  # the processor's time.
  java_flags=(-XX:+ExitOnOutOfMemoryError -Dfile.encoding=UTF-8 -Dio.netty.jfr.enabled=false
    -Dio.netty.leakDetection.level=disabled)
  # With a heap of up to 512 MB, Netty would get each buffer of more than 16 KB from the system anew.
  java_flags+=(-Dio.netty.allocator.lowMemory=false)
  # Rows lie all over the heap, and a request runs through much code: with large pages the processor finds both more
  # quickly. Code gets them only where its whole room is there from the start; a node fills a quarter of this.
  [ "$(uname)" != Linux ] || java_flags+=(-XX:InitialCodeCacheSize=64m -XX:ReservedCodeCacheSize=64m)
  if has_large_pages; then
    java_flags+=(-XX:+UseTransparentHugePages)
  fi
  # Compilers copy a frequent call's code into its callers, by default up to 325 bytes of it. Up to 70, a warm node is about a
  # tenth slower, but it compiles for under half as long, and so a restart under load costs far less.
  java_flags+=(-XX:FreqInlineSize=70)
  # What is interpreted takes ten times as long; so code is compiled, in a hurry, after half as many calls as usual.
  java_flags+=(-XX:Tier0InvokeNotifyFreqLog=6 -XX:Tier3InvocationThreshold=100 -XX:Tier3MinInvocationThreshold=50
    -XX:Tier3CompileThreshold=1000)
  # TLS gets the processor's AES instructions only from the optimizing compiler, which would wait for some 30 MB of traffic.
  local cipher_class
  java_flags+=(-XX:CompileCommand=quiet)
  for cipher_class in AESCrypt CounterMode GCTR GHASH; do
    java_flags+=("-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.$cipher_class::*,0.01")
  done
  # Without these, the JVM warns of native libraries, and Netty gives up its fastest access to buffers.
  java_flags+=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dio.netty.noUnsafe=false)
}

# With an archive of the server's classes, a node starts in half the time. The archive is good for one build of the JVM
# and one of Cartwheel, whose modification time it gets; an empty one tells that this JVM cannot make it.
is_current() { [ -f "$1" ] && [ ! "$lib/.built" -nt "$1" ] && [ ! "$lib/.built" -ot "$1" ]; } # archive

# Fails if the directory is read-only, or a signal has ended the JVM.
make_class_archive() ( # archive
  mkdir -p "${1%/*}" && exec 9>"$1.lock" || exit
  ! command -v flock >/dev/null || flock 9
  ! is_current "$1" || exit 0
  partial="$1.$$"
  trap 'rm -f "$partial"; exit 1' HUP INT TERM
  # If memory runs out, Linux should end this JVM, and not the node beside it.
  { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null
  # Without the user's options, which may choose another collector.
  plain_java "${java_flags[@]}" -XX:+UseSerialGC -XX:ArchiveClassesAtExit="$partial" -Xlog:disable -cp "$lib/*" \
    io.cartwheel.server.trial.TrialRun >/dev/null 2>&1
  status=$?
  [ "$status" -lt 128 ] || { rm -f "$partial"; exit 1; }
  [ "$status" = 0 ] || : >"$partial"
  touch -r "$lib/.built" "$partial" && mv -f "$partial" "$1"
)

# Making the archive takes several times as long as a start without it. So that happens for the next start: once the node
# has outlived its own start, and at the lowest priority. The subshells are detached, because the JVM would not reap them.
make_class_archive_later() { # archive
  (
    (
      sleep 10
      kill -0 $$ || exit
      sh -c 'renice -n 19 -p $PPID'
      make_class_archive "$1"
    ) </dev/null >/dev/null 2>&1 &
  )
}

# Adds the archive to java_flags if it is current. "cartwheel class-archive" only makes it.
use_class_archive() { # directory, arguments of cartwheel...
  local archive
  archive="$1/classes-$(cksum <<<"$java_version $lib" | cut -d ' ' -f 1).jsa"
  if [ "${*:2}" = class-archive ]; then
    make_class_archive "$archive" || die 1 "the class archive could not be made in $1"
    exit 0
  elif is_current "$archive"; then
    [ ! -s "$archive" ] || java_flags+=(-XX:SharedArchiveFile="$archive" -Xlog:cds=off -Xlog:cds+dynamic=off)
  elif [[ ${2:-} =~ ^(server|gateway|local)$ && " ${*:3}" != *" --check"* ]]; then
    make_class_archive_later "$archive"
  fi
}

# In a node's container, a tool would inherit the node's options. With its heap the tool could get the container killed, and
# with the port of an agent it would not start. System properties stay, because they name proxies and trust stores.
drop_options_of_node() {
  local variable word words kept
  for variable in CARTWHEEL_JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
    read -r -d '' -a words <<<"${!variable:-}"
    kept=""
    for word in ${words[@]+"${words[@]}"}; do
      [[ $word != -D* || $word = -Dcom.sun.management* || $word = *[\"\']* ]] || kept+=" $word"
    done
    if [ -n "$kept" ]; then export "$variable=$kept"; else unset "$variable"; fi
  done
}

# Replaces this shell by Cartwheel, on the Java that find_java has found.
launch() { # path of the launcher, directory for the class archive, default directory of a local cluster, arguments...
  local launcher="$1" cache="$2" local_dir="$3" collector=(-XX:+UseSerialGC) user_flags
  shift 3
  set_java_flags
  use_class_archive "$cache" "$@"
  if [[ ! ${1:-} =~ ^(server|gateway|local)$ ]]; then
    [ -z "${CARTWHEEL_NODE_NAME:-}${CARTWHEEL_CLUSTER_SEEDS:-}" ] || drop_options_of_node
    CARTWHEEL_JAVA_OPTS="${CARTWHEEL_JAVA_OPTS:-} ${CARTWHEEL_CLI_JAVA_OPTS:-}"
  fi
  read -r -d '' -a user_flags <<<"${CARTWHEEL_JAVA_OPTS:-}"
  if [ "${1:-}" = server ]; then
    choose_collector
  elif [ "${1:-}" = gateway ]; then
    keep_memory_small
  elif [[ ${1:-} = import || ${1:-} = export || ${1:-} = salvage ]]; then
    # They run long, hold whole values, and may start a temporary node.
    user_sets '-Xms' || java_flags+=(-Xmx1g)
  elif [[ ${1:-} = backup || ${1:-} = restore ]]; then
    # They pass over all data, which repays the optimizing compiler.
    user_sets '-Xms' || java_flags+=(-Xmx128m)
  elif [ "${1:-}" = prestop ]; then
    # The hook takes no option at all, because Kubernetes stops the pod at once if the hook fails.
    user_flags=()
    unset CARTWHEEL_JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    java_flags+=(-XX:TieredStopAtLevel=1 -Xms16m -Xmx64m -XX:-UseTransparentHugePages)
  else
    java_flags+=(-XX:TieredStopAtLevel=1)
    user_sets '-Xms' || java_flags+=(-Xmx128m)
    # The nodes of a local cluster inherit its collector.
    [ "${1:-}" != local ] || enlarge_old_generation
  fi
  # The JVM does not start with two collectors.
  user_sets '-XX:\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC' || java_flags+=("${collector[@]}")
  exec "$java" "${java_flags[@]}" ${user_flags[@]+"${user_flags[@]}"} -Dcartwheel-launcher="$launcher" \
    -Dcartwheel-local-dir="$local_dir" -cp "$lib/*" io.cartwheel.server.Main "$@"
}

# shellcheck shell=bash
# Sourced by deploy/bin/test: runs one class, method or module. Runs in the root of the checkout.

# Sets modules, separated by commas, and selection, the options with which Surefire finds the tests.
select_tests() { # module, CLASS or CLASS#METHOD
  local module="${1%/}" class="${1%%#*}" method sources
  method="${1#"$class"}"
  if [[ $module != */* && -d $module/src/test/java ]]; then
    sources="$(find "./$module/src/test/java" -name '*Test.java')"
    selection=(-Dgroups='!long')
  else
    class="$(sed 's|^\./||; s|\.java$||; s|\.|/|g' <<<"$class")"
    sources="$(find ./*/src/test/java -path "*/$class.java" -name "${class##*/}.java")"
    selection=()
  fi
  [ -n "$sources" ] || die 2 "no test class or module is named '${1%%#*}'; see --help"
  modules="$(cut -d / -f 2 <<<"$sources" | sort -u | paste -s -d , -)"
  # Full names, because Maven also passes through the modules below.
  selection+=(-Dtest="$(awk -v method="$method" '{ sub(/.*\/java\//, ""); print $0 method }' <<<"$sources" | paste -s -d , -)")
}

run_named() { # module, CLASS or CLASS#METHOD; options of Maven...
  local modules selection phase=test options=(-B -ntp -Dsurefire.failIfNoSpecifiedTests=false -Dmaven.test.failure.ignore)
  select_tests "$1"
  need_maven
  use_downloaded_node
  # Conformance tests start nodes from the jars.
  [[ $modules != *conformance-tests* ]] || phase=package
  # Despite its name, this makes Maven compile single files instead of whole modules.
  [ ! -f "${known_sources:?}" ] || options+=(-Dmaven.compiler.useIncrementalCompilation=false)
  delete_outdated_classes && delete_reports || return
  "${mvn:?}" "${options[@]}" "${selection[@]}" -Dtest.lane="lane-$TEST_LANE" "${@:2}" -pl "$modules" -am "$phase" |
    condense_maven
  [ "${PIPESTATUS[0]}" = 0 ] && collect_reports
}

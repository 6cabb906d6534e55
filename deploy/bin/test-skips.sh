# shellcheck shell=bash
# Sourced by deploy/bin/test: finds skipped tests, so that a missing tool cannot turn checks off unnoticed.

# Prints "Class#method: reason" for each skipped test.
list_skips() { # Surefire's XML reports...
  awk '
    function attribute(name) {
      if (!match($0, " " name "=\"[^\"]*")) return ""
      return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
    }
    /^ *<testcase / {
      class = attribute("classname")
      method = attribute("name")
      sub(/.*\./, "", class)
      sub(/[([].*/, "", method)
    }
    /^ *<skipped/ {
      reason = attribute("message")
      if (reason == "" && sub(/.*TestAbortedException: /, "")) reason = $0
      sub(/^Assumption failed: /, "", reason)
      print class "#" method ": " reason
    }' "$@" </dev/null
}

# Prints the skips that no pattern allows, and fails if there is one.
check_skips() { # file with the output of list_skips, file of patterns
  local unexpected
  unexpected="$(grep -vxEf <(grep -v '^#' "$2") "$1")"
  # Status 2 is an invalid pattern, which must not pass for an empty list.
  [ $? != 1 ] || return 0
  echo "== skipped tests that $2 does not list"
  sort -u <<<"$unexpected"
  return 1
}

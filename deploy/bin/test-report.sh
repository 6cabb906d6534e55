# shellcheck shell=bash
# Sourced by deploy/bin/test: times its stages, and sums up Surefire's reports. Runs in the root of the checkout.

# In files, which all lanes append to. "classes" has a line for each test class: seconds, passed, failed, skipped, name.
results="$(mktemp -d)" || die 3 "no temporary directory could be made; set TMPDIR to a writable directory"
touch "$results"/{stages,classes,skips,failures}

run_stage() { # name, command...
  local started=$SECONDS outcome=ok
  echo "== $1"
  "${@:2}" || outcome=FAILED
  printf '%7d s  %-14s %s\n' $((SECONDS - started)) "$1" "$outcome" >>"$results/stages"
  echo "== $1: $outcome after $((SECONDS - started)) s"
  [ "$outcome" = ok ]
}

delete_reports() { rm -rf ./*/target/"lane-$TEST_LANE-reports"; }

# Filters Maven's output down to its progress, its problems, and what tests print.
condense_maven() {
  local line
  while IFS= read -r line; do
    case "$line" in
      '[INFO] Building '*']' | '[INFO] Compiling '* | '[INFO] Tests run: '*' -- in '*) echo "   ${line#* }" ;;
      '[INFO]'* | '[WARNING] Ant property '* | '[WARNING] JAR will be empty'*) ;;
      *) printf '%s\n' "$line" ;;
    esac
  done
}

# Until it is killed, prints how many test classes have ended, and names each one that fails.
show_progress() { # log of Maven, expected number of classes
  local started=$SECONDS ticks=0
  : >"$results/shown"
  while sleep 1; do
    ((++ticks % 10 == 0)) || continue
    awk -v seconds=$((SECONDS - started)) -v expected="$2" -v shown="$results/shown" '
      FILENAME == shown { known[$0] = 1; next }
      /Tests run: .* -- in / {
        if ($NF !~ /\$/) classes++
        if (/<<</ && !($NF in known)) { print "FAILED:", $NF; print $NF >>shown }
      }
      END { printf "%7d s  %d of about %d test classes\n", seconds, classes, expected }' "$results/shown" "$1"
  done
}

# Prints "Class#method: reason" for each failed test. A CI service may keep only the end of a log.
list_failures() { # Surefire's XML reports...
  awk -F '"' '
    /^ *<testcase / { sub(/.*\./, "", $4); test = $4 "#" $2 }
    /^ *<(failure|error) / { print test ": " substr($2, 1, 300) }' "$@" </dev/null
}

# Adds the reports of the lane's last run to the results. Fails if a test has failed, or if none has run.
collect_reports() { # [one word to append to the names]
  local lines
  lines="$(
    find ./*/target -path "*/lane-$TEST_LANE-reports/TEST-*.xml" -exec grep -ah '^<testsuite ' {} + | awk -v note="${1:-}" '
      function attribute(name) {
        match($0, " " name "=\"[^\"]*")
        return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
      }
      {
        failed = attribute("failures") + attribute("errors")
        passed = attribute("tests") - failed - attribute("skipped")
        print attribute("time"), passed, failed, attribute("skipped"), attribute("name") (note ? "/" note : "")
      }'
  )"
  if [ -z "$lines" ]; then
    echo "cartwheel: no test has run" >&2
    return 1
  fi
  echo "$lines" >>"$results/classes"
  list_skips ./*/target/"lane-$TEST_LANE-reports"/TEST-*.xml >>"$results/skips"
  list_failures ./*/target/"lane-$TEST_LANE-reports"/TEST-*.xml >>"$results/failures"
  awk '$3 > 0 { exit 1 }' <<<"$lines"
}

# Fails unless each stage has passed. One whose lane was killed has no result.
print_summary() { # names of the stages...
  local name status=0
  if [ -s "$results/classes" ]; then
    echo "== slowest classes"
    LC_ALL=C sort -rn "$results/classes" | awk 'NR <= 20 { printf "%7.0f s  %s\n", $1, $5 }'
  fi
  echo "== stages"
  cat "$results/stages"
  printf '%7d s  in all\n' "$SECONDS"
  for name in "$@"; do
    grep -Eq " $name +ok$" "$results/stages" || { echo "NOT PASSED: $name" && status=1; }
  done
  print_counts
  return "$status"
}

print_counts() {
  head -n 10 "$results/failures"
  awk '
    $3 > 0 { print "FAILED:", $5 }
    { passed += $2; failed += $3; skipped += $4 }
    END { if (NR) printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped }' "$results/classes"
}

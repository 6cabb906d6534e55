# shellcheck shell=bash
# Sourced by deploy/bin/test: times its stages, and sums up Surefire's reports. Runs in the root of the checkout.

stage_lines=()
all_stages_passed=true
# A line for each test class that has run: seconds, passed, failed, skipped, name.
class_lines=""
# Names Surefire's folders in target/, which runs at the same time cannot share.
lane=surefire
background_lane=""
background_results=""

run_stage() { # name, command...
  local started=$SECONDS outcome=ok
  echo "== $1"
  "${@:2}" || { outcome=FAILED all_stages_passed=false; }
  stage_lines+=("$(printf '%7d s  %-14s %s' $((SECONDS - started)) "$1" "$outcome")")
  echo "== $1: $outcome after $((SECONDS - started)) s"
  [ "$outcome" = ok ]
}

# Runs stages one after the other at the lowest priority, while the caller goes on with others.
start_background_lane() { # command that takes a stage's name, names...
  background_results="$(mktemp -d)"
  echo "== ${*:2}: in the background, with output in $background_results/output"
  run_background_lane "$@" >"$background_results/output" 2>&1 &
  background_lane=$!
}

run_background_lane() { # command, names...
  local name
  trap 'kill $(jobs -p) 2>/dev/null' EXIT
  renice -n 19 -p "$BASHPID" >/dev/null
  lane=background stage_lines=() class_lines="" all_stages_passed=true
  for name in "${@:2}"; do run_stage "$name" "$1" "$name"; done
  printf '%s, in the background\n' "${stage_lines[@]}" >"$background_results/stages"
  printf %s "$class_lines" >"$background_results/classes"
  $all_stages_passed
}

# Waits for the background lane, if there is one, prints its output, and adds its results to the summary.
await_background_lane() {
  [ -n "$background_lane" ] || return 0
  local line
  echo "== waiting for the groups in the background"
  wait "$background_lane" || all_stages_passed=false
  background_lane=""
  cat "$background_results/output"
  while IFS= read -r line; do stage_lines+=("$line"); done <"$background_results/stages"
  while IFS= read -r line; do class_lines+="$line"$'\n'; done <"$background_results/classes"
  rm -rf "$background_results"
}

delete_reports() { rm -rf ./*/target/"$lane-reports"; }

# Adds the reports of the last run to class_lines. Fails if a test has failed, or if none has run.
collect_reports() { # [one word to append to the names]
  local lines
  lines="$(
    find ./*/target -path "*/$lane-reports/TEST-*.xml" -exec grep -h -m 1 '<testsuite ' {} + | awk -v note="${1:-}" '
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
  class_lines+="$lines"$'\n'
  awk '$3 > 0 { exit 1 }' <<<"$lines"
}

# Fails if a stage has failed.
print_summary() {
  if [ -n "$class_lines" ]; then
    echo "== slowest classes"
    printf %s "$class_lines" | LC_ALL=C sort -rn | awk 'NR <= 20 { printf "%7.0f s  %s\n", $1, $5 }'
  fi
  echo "== stages"
  printf '%s\n' "${stage_lines[@]}"
  printf '%7d s  in all\n' "$SECONDS"
  printf %s "$class_lines" | awk '
    $3 > 0 { print "FAILED:", $5 }
    { passed += $2; failed += $3; skipped += $4 }
    END { if (NR) printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped }'
  $all_stages_passed
}

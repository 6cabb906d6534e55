# shellcheck shell=bash
# Sourced by deploy/bin/test after test-report.sh: runs stages side by side. A lane runs one stage at a time.
: "${home:?}" "${results:?}"

# Gives each lane its own folders in target/, and its own ports (FreePorts).
export TEST_LANE=0
lane_logs="$home/.cartwheel/test-logs"
lane_pids=()

# Starts a lane, which runs those of the stages that no other lane has taken.
start_lane() { # number, niceness, command that takes a stage's name, names...
  mkdir -p "$lane_logs"
  # With job control the lane is a process group, and does not ignore SIGINT, which tests send to their processes.
  set -m
  TEST_LANE=$1 run_lane "${@:2}" </dev/null &
  lane_pids+=($!)
  set +m
}

run_lane() { # niceness, command, names...
  local name
  set +m
  # In bash 3.2, only a child can tell the process ID of a subshell.
  [ "$1" = 0 ] || sh -c 'renice -n "$0" -p "$PPID"' "$1" >/dev/null
  for name in "${@:3}"; do
    mkdir "$results/taken-$name" 2>/dev/null || continue
    run_stage "$name" run_logged "$2" "$name"
  done
}

run_logged() { # command, name
  echo "   output in $lane_logs/$2.log"
  "$1" "$2" >"$lane_logs/$2.log" 2>&1 && return
  print_errors "$lane_logs/$2.log"
  return 1
}

print_errors() { # log of Maven
  grep -a -m 100 -A 4 '^\[ERROR\]' "$1" || tail -n 20 "$1"
}

await_lanes() {
  wait
  lane_pids=()
}

stop_lanes() {
  [ ${#lane_pids[@]} = 0 ] || kill -- "${lane_pids[@]/#/-}" 2>/dev/null
}

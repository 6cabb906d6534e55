#!/usr/bin/env bash
# Records the data directory that ReleasedDirectoryTest reads, with the launcher of a released version.
#   record.sh path/to/deploy/bin/cartwheel 0.1.0.zip
# The node's clock is set back, so that no machine that runs the test finds the writes in its future.
set -eu
export FAKETIME_FORCE_MONOTONIC_FIX=0 # or the timed waits of the JVM spin
# shellcheck source=/dev/null
. "$(dirname "$0")/keys.sh"
launcher="$1"
archive="$(realpath "$2")"
directory="$(mktemp -d)"
node=
trap '[ -z "$node" ] || kill -9 "$node"; rm -r "$directory"' EXIT

cli() { redis-cli -e -p 7391 "$@"; }

start() {
  faketime --exclude-monotonic "$1" "$launcher" server -Dcartwheel.node.name=recorded -Dcartwheel.resp.port=7391 \
    -Dcartwheel.cluster.partitions=8 "-Dcartwheel.node.data-dir=$directory" >&2 &
  until cli INFO ring 2>/dev/null | grep -q state:ok; do
    kill -0 $!
    sleep 0.5
  done
  node="$(cli INFO server | tr -d '\r' | sed -n 's/^process_id://p')"
}

stop() {
  kill "-$1" "$node"
  wait
  node=
}

write() {
  write_strings "$1"
  write_other_types "$1" 1000
}

# The first set of keys reaches the engine. The node is killed while the second is still in its log.
start '2025-01-01 00:00:00'
write stopped: >/dev/null
stop TERM
start '2025-01-01 01:00:00'
write killed: >/dev/null
stop KILL
rm -f "$archive"
(cd "$directory" && zip -qr9 "$archive" . -x 'data/LOG*' 'native/*')

#!/usr/bin/env bash
# Records a cluster that ReleasedClusterTest starts, with the launcher and the sample configuration of an earlier build.
#   record-cluster.sh path/to/deploy/bin/cartwheel path/to/deploy/conf/cartwheel.conf cluster-COMMIT.zip
# The archive has the directories and configurations of the nodes a, b and c, of which c has missed half of the writes.
# It also has what the build has answered: to reads.txt, to RING HINTS, and a context token.
set -eu
export FAKETIME_FORCE_MONOTONIC_FIX=0 # or the timed waits of the JVM spin
# shellcheck source=/dev/null
. "$(dirname "$0")/keys.sh"
launcher="$(realpath "$1")"
sample="$(realpath "$2")"
archive="$(realpath "$3")"
directory="$(mktemp -d)"
declare -A port=([a]=7391 [b]=7392 [c]=7393) process=()
trap '[ ${#process[@]} = 0 ] || kill -9 "${process[@]}"; rm -r "$directory"' EXIT
cd "$directory"
behind=$(($(date +%s) - $(date -ud 2025-01-01 +%s)))

cli() { redis-cli -e -p "${at:-7391}" "$@"; }

await() {
  until cli INFO ring 2>/dev/null | grep -q "$1"; do
    for id in "${process[@]}"; do kill -0 "$id"; done
    sleep 0.5
  done
}

stop() {
  kill "-$2" "${process[$1]}"
  wait "${process[$1]}" || true
  unset "process[$1]"
}

# Writes under a prefix, and prints commands that read it back.
write() {
  write_strings "$1" >&2
  printf '%s\n' "GET $1string" "GET $1counter" "PEXPIRETIME $1expiring" "EXISTS $1deleted" \
    "GETRANGE $1long-string 299998 -1"
  if cli HLEN none >/dev/null 2>&1; then
    write_other_types "$1" 300 >&2
    printf '%s\n' "BITPOS $1bitmap 1" "PFCOUNT $1hyperloglog" "GEOHASH $1geo Palermo" "EXISTS $1deleted-list" \
      "HMGET $1fields lasting counter" "HPEXPIRETIME $1fields FIELDS 2 lasting expiring" "PEXPIRETIME $1expiring-set"
    for size in 3 300; do
      printf '%s\n' "HMGET $1hash$size $(seq -s ' ' 0 "$size")" "SMISMEMBER $1set$size $(seq -s ' ' 0 "$size")" \
        "ZRANGE $1zset$size 0 -1 WITHSCORES" "LRANGE $1list$size 0 -1" "XRANGE $1stream$size - +" \
        "XPENDING $1stream$size group"
    done
  fi
}

for node in a b c; do
  sed -e "s/^\( *name = \)\"\"/\1$node/" -e "s/^\( *port = \)6379/\1${port[$node]}/" \
    -e 's/10\.0\.0\.\([123]\):16379/127.0.0.1:1739\1/g' -e 's/10\.0\.0\.1/127.0.0.1/' -e 's/"change-me"/"recorded"/' \
    -e 's/partitions = 256/partitions = 8/' "$sample" >"$node.conf"
  LD_PRELOAD="$(echo /usr/lib/*/faketime/libfaketimeMT.so.1)" FAKETIME="-${behind}s" FAKETIME_DONT_FAKE_MONOTONIC=1 \
    "$launcher" server --config "$node.conf" "-Dcartwheel.node.data-dir=$directory/$node" \
    -Dcartwheel.request-timeout=15s -Dcartwheel.attempt-timeout=5s -Dcartwheel.heartbeat.timeout=10s >&2 &
  process[$node]=$!
done
for node in a b c; do
  at=${port[$node]} await members_reachable:3
  at=${port[$node]} await ring_partitions_not_current:0
done

write all: >reads.txt
stop c TERM
await members_reachable:2
write hinted: >>reads.txt
cli <reads.txt >replies.txt
cli GET hinted:siblings CONTEXT | head -n 1 >token.txt
sleep 3 # A hint for a node that has not answered is made a moment after the write.
for node in a b; do at=${port[$node]} cli RING HINTS >"$node.hints"; done
stop a TERM
stop b KILL
rm -f "$archive"
zip -qr9 "$archive" . -x '*/data/LOG*' '*/native/*'

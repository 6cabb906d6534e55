#!/usr/bin/env bash
# Records the data directory that ReleasedDirectoryTest reads, with the launcher of a released version.
#   record.sh path/to/deploy/bin/cartwheel 0.1.0.zip
# The node's clock is set back, so that no machine that runs the test finds the writes in its future.
set -eu
export FAKETIME_FORCE_MONOTONIC_FIX=0 # or the timed waits of the JVM spin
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

# Writes one key of each kind, under a prefix. 4000000000000 is in the year 2096.
write() {
  local stale
  stale="$(cli GET "$1siblings" CONTEXT | head -n 1)"
  cli <<TEXT
SET $1string text
SET $1expiring x PXAT 4000000000000
SET $1expired x EX 86400
SET $1deleted x
DEL $1deleted
INCRBY $1counter 50
DECRBY $1counter 8
SETRANGE $1long-string 299999 x
SETBIT $1bitmap 100 1
PFADD $1hyperloglog a b c
GEOADD $1geo 13.361389 38.115556 Palermo
SET $1siblings a CONTEXT $stale
SET $1siblings b CONTEXT $stale
HSET $1fields lasting 1 expiring 2
HPEXPIREAT $1fields 4000000000000 FIELDS 1 expiring
HINCRBY $1fields counter 7
SADD $1expiring-set a
PEXPIREAT $1expiring-set 4000000000000
RPUSH $1deleted-list a b
DEL $1deleted-list
TEXT
  for size in 3 1000; do
    cli HSET "$1hash$size" 0 removed
    # shellcheck disable=SC2046 # each number is an argument
    {
      cli HSET "$1hash$size" $(seq "$size" | sed 's/.*/& v&/')
      cli SADD "$1set$size" $(seq 0 "$size")
      cli ZADD "$1zset$size" $(seq 0 "$size" | sed 's/.*/& &/')
      cli RPUSH "$1list$size" $(seq 0 "$size")
    }
    seq 0 "$size" | sed "s/.*/XADD $1stream$size &-1 n &/" | cli
    cli <<TEXT
HDEL $1hash$size 0
SREM $1set$size 0
ZREM $1zset$size 0
LPOP $1list$size
XDEL $1stream$size 0-1
XGROUP CREATE $1stream$size group 0
XREADGROUP GROUP group reader COUNT 2 STREAMS $1stream$size >
XACK $1stream$size group 1-1
TEXT
  done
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

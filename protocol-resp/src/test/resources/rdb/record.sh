#!/usr/bin/env bash
# Records one of the files that RdbReaderTest reads. Commands that a server lacks fail, and leave their key out.
#   record.sh path/to/redis-server redis-7.2.rdb
# The files are from Redis 6.2.6, 7.0.15, 7.2.11, 7.4.7, 8.6.2 and 8.8.0, and from Valkey 9.1.0.
set -eu
directory="$(mktemp -d)"
"$1" --port 0 --unixsocket "$directory/socket" --dir "$directory" --save '' --maxmemory-policy allkeys-lfu \
  --hash-max-ziplist-entries 3 --zset-max-ziplist-entries 3 --set-max-intset-entries 3 --list-max-ziplist-size 2 \
  --list-compress-depth 1 --stream-node-max-entries 2 >/dev/null &
trap 'kill $!; wait; rm -r "$directory"' EXIT
until [ -S "$directory/socket" ]; do sleep 0.1; done
long="$(printf 'ab%.0s' {1..50})"
redis-cli -s "$directory/socket" >/dev/null <<TEXT
SET string text
SET number -70000
SET compressed $long
SET expiring x PXAT 4000000000123
RPUSH list a 1 $long -300 b
SADD intset 1 -2 70000
SADD packed-set a 1
SADD set a b c d $long
ZADD packed-zset 1.5 a -inf b
ZADD zset 1 a 2 b 3.25 c inf d
HSET packed-hash a 1 b x
HSET hash a 1 b 2 c 3 d $long
HSET expiring-packed-hash a 1 b 2
HPEXPIREAT expiring-packed-hash 4000000000123 FIELDS 1 a
HSET expiring-hash a 1 b 2 c 3 d 4
HPEXPIREAT expiring-hash 4000000000123 FIELDS 1 a
HPEXPIREAT expiring-hash 4000000000456 FIELDS 1 c
XADD stream 1-1 a 1
XADD stream 2-1 a 2
XADD stream 3-1 b 3 c 4
XDEL stream 2-1
XGROUP CREATE stream group 0
XREADGROUP GROUP group reader STREAMS stream >
XGROUP CREATE empty-stream group 0 MKSTREAM
XADD released 1-1 a 1
XGROUP CREATE released group 0
XREADGROUP GROUP group reader STREAMS released >
XNACK released group FAIL IDS 1 1-1
XADD idempotent IDMP producer first * a 1
ARINSERT array text 1 3.5 $long
VADD vectors VALUES 2 1 1 a
FUNCTION LOAD "#!lua name=library\nredis.register_function('one', function() return 1 end)"
SELECT 3
SET elsewhere 3
SAVE
TEXT
cp "$directory/dump.rdb" "$2"

# shellcheck shell=bash
# Writes one key of each kind under the prefix $1, with the caller's function cli. 4000000000000 is in the year 2096.

write_strings() {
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
SET $1siblings a CONTEXT $stale
SET $1siblings b CONTEXT $stale
TEXT
}

# $2 is the size of the large collections.
write_other_types() {
  cli <<TEXT
SETBIT $1bitmap 100 1
PFADD $1hyperloglog a b c
GEOADD $1geo 13.361389 38.115556 Palermo
HSET $1fields lasting 1 expiring 2
HPEXPIREAT $1fields 4000000000000 FIELDS 1 expiring
HINCRBY $1fields counter 7
SADD $1expiring-set a
PEXPIREAT $1expiring-set 4000000000000
RPUSH $1deleted-list a b
DEL $1deleted-list
TEXT
  for size in 3 "$2"; do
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

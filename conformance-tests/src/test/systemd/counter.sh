#!/usr/bin/env bash
# The application of the class CountingClient. It increments one key through this machine's gateway, in turn on a
# connection that stays open and on a new one, and never retries. In its directory, "count" has the last reply, and
# "errors" gets a line for each reply that is not the next number.
set -u
count="$(cat count 2>/dev/null || echo 0)"
is_stopping=no
trap 'is_stopping=yes' TERM

ask() { # descriptor, command
  reply="no reply"
  printf '%s\r\n' "$2" >&"$1" && IFS=$'\r' read -r -t 60 -u "$1" reply _
}

expect() { # descriptor, command, reply
  ask "$1" "$2"
  [ "$reply" = "$3" ] || fail "${2%% *} answered '$reply', not '$3'"
}

fail() {
  echo "$(date +%T) $1" >>errors
  exit 1
}

increment() { # descriptor
  expect "$1" "INCR counted" ":$((count + 1))"
  count=$((count + 1))
  echo "$count" >count.new && mv count.new count
}

trap 'fail "the connection was closed"' PIPE
exec 3<>/dev/tcp/127.0.0.1/6379 || fail "the first connection was refused"
expect 3 "AUTH $REDISCLI_AUTH" +OK
while [ "$is_stopping" = no ]; do
  increment 3
  exec 4<>/dev/tcp/127.0.0.1/6379 || fail "a connection was refused"
  expect 4 "AUTH $REDISCLI_AUTH" +OK
  increment 4
  exec 4>&-
  sleep 0.2
done

package io.cartwheel.server.settings;

import static io.cartwheel.server.settings.Definitions.DAY_MILLIS;
import static io.cartwheel.server.settings.Definitions.choice;
import static io.cartwheel.server.settings.Definitions.duration;
import static io.cartwheel.server.settings.Definitions.memory;
import static io.cartwheel.server.settings.Definitions.number;
import static io.cartwheel.server.settings.Definitions.secret;
import static io.cartwheel.server.settings.Definitions.size;
import static io.cartwheel.server.settings.Definitions.text;

import java.util.List;

/** The settings of clients and commands. They have Redis's names where Redis has them. */
final class ClientSettingTable {
  static final List<Setting> ALL =
      List.of(
          secret(
              "requirepass",
              "client password; required to serve other machines, unless protected-mode is no"),
          text(
              "aclfile",
              "",
              "file of ACL LOAD and ACL SAVE; its users hold while the cluster has stored none"),
          secret(
              "acl-recovery-password",
              "password that gives all rights at this node, for an operator who is locked out"),
          secret(
              "acl-backup-password",
              "password of the built-in user cartwheel-backup, who can make backups at this node"),
          choice(
              "acl-pubsub-default",
              "resetchannels",
              List.of("resetchannels", "allchannels"),
              "channels of a user that is created at this node"),
          number("acllog-max-len", 128, 0, 10_000, "entries that ACL LOG keeps"),
          choice(
              "protected-mode",
              "yes",
              List.of("yes", "no"),
              "without a password, serve loopback clients only"),
          number("maxclients", 10_000, 1, 1_000_000, "maximum number of client connections"),
          memory(
              "clients.max-memory",
              "25%",
              1 << 20,
              "memory for the requests, replies and subscriptions of all clients together"),
          duration(
              "clients.stall-timeout",
              "60s",
              1000,
              DAY_MILLIS,
              "a client that reads none of its pending replies for this long is disconnected"),
          text(
              "client-output-buffer-limit",
              "normal 0 0 0 pubsub 32mb 8mb 60",
              "limit on a client's pending replies, as in Redis: class, hard limit, soft"
                  + " limit, seconds; 0 for none"),
          size(
              "client-query-buffer-limit",
              "1GB",
              1 << 20,
              1L << 40,
              "a client with more unprocessed input than this is disconnected"),
          size(
              "proto-max-bulk-len",
              "512MB",
              1 << 20,
              1L << 40,
              "a client that announces a longer argument is disconnected, and no string"
                  + " grows longer"),
          memory(
              "transaction.max-memory",
              "25%",
              1 << 20,
              "memory that one transaction or script may take at its client's node"),
          duration(
              "busy-reply-threshold",
              "5s",
              0,
              DAY_MILLIS,
              "processor time after which a script is ended and undone; 0 for no limit"),
          number(
              "timeout",
              0,
              0,
              31_536_000,
              "seconds after which an idle client is disconnected; 0 for never"),
          number(
              "tcp-keepalive",
              300,
              0,
              Integer.MAX_VALUE,
              "seconds after which a silent client is probed; 0 for never"),
          text(
              "notify-keyspace-events",
              "",
              "which keyspace notifications this node's subscribers get, in Redis's letters"),
          number(
              "tracking-table-max-keys",
              1_000_000,
              0,
              Long.MAX_VALUE,
              "how many keys a node tracks for its clients' caches, if memory allows; 0 for no limit"),
          number(
              "slowlog-log-slower-than",
              10_000,
              -1,
              Long.MAX_VALUE,
              "microseconds from which SLOWLOG records a command; -1 for never"),
          number("slowlog-max-len", 128, 0, 1_000_000, "how many commands SLOWLOG keeps"),
          number(
              "latency-monitor-threshold",
              0,
              0,
              Long.MAX_VALUE,
              "milliseconds from which LATENCY records a command; 0 for never"),
          number(
              "hash-max-listpack-entries",
              512,
              0,
              Long.MAX_VALUE,
              "a hash with more fields is a hashtable, and does not keep insertion order"),
          size(
              "hash-max-listpack-value",
              "64",
              0,
              Long.MAX_VALUE,
              "a hash with a longer field or value is a hashtable"),
          number(
              "set-max-intset-entries",
              512,
              0,
              Long.MAX_VALUE,
              "a set with more integers is a hashtable, and is not sorted"),
          number(
              "zset-max-listpack-entries",
              128,
              0,
              Long.MAX_VALUE,
              "a sorted set of more members is a skiplist"),
          size(
              "zset-max-listpack-value",
              "64",
              0,
              Long.MAX_VALUE,
              "a sorted set with a longer member is a skiplist"),
          number(
              "list-max-listpack-size",
              -2,
              Integer.MIN_VALUE,
              Integer.MAX_VALUE,
              "items per list node in Redis's encoding; -1 to -5 for 4 to 64 KB"),
          number(
              "stream-node-max-entries",
              100,
              0,
              Long.MAX_VALUE,
              "entries per stream node, the unit of approximate trimming; 0 for no limit"),
          size(
              "stream-node-max-bytes",
              "4096",
              0,
              Long.MAX_VALUE,
              "bytes per stream node; 0 for no limit"));

  private ClientSettingTable() {}
}

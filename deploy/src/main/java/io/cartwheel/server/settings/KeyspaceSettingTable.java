package io.cartwheel.server.settings;

import static io.cartwheel.server.settings.Definitions.YEAR_MILLIS;
import static io.cartwheel.server.settings.Definitions.choice;
import static io.cartwheel.server.settings.Definitions.clusterWide;
import static io.cartwheel.server.settings.Definitions.duration;
import static io.cartwheel.server.settings.Definitions.number;
import static io.cartwheel.server.settings.Definitions.text;

import io.cartwheel.cluster.ring.KeyspaceOptions;
import java.util.List;

/** The settings that each keyspace has. */
final class KeyspaceSettingTable {
  static final List<Setting> ALL =
      List.of(
          clusterWide(number("n", 3, 1, 32, "number of copies of each key")),
          clusterWide(number("r", 2, 1, 32, "replicas that must answer a read")),
          clusterWide(
              number("w", 2, 1, 32, "replicas that must store a write before it is acknowledged")),
          clusterWide(
              choice(
                  "conflicts",
                  "tokens",
                  List.of("tokens", "siblings", "newest"),
                  "which concurrent values a plain read shows: all if one was written with a token, always all, or only the newest")),
          clusterWide(
              choice(
                  "consistency",
                  "transactional",
                  List.of("eventual", "transactional", "linearizable"),
                  "what the keys promise while nodes fail; a higher level fixes some other settings")),
          duration(
              "default-ttl",
              "0s",
              0,
              100 * YEAR_MILLIS,
              "time to live of a value that is set without one; 0 for none"),
          choice(
              "fsync",
              "always",
              List.of("always", "everysec", "no"),
              "when writes are synced to disk; `everysec` for a cache"),
          choice(
              "durable-replicas",
              "all",
              List.of("all", "1"),
              "how many of the w replicas `fsync = always` waits for"),
          clusterWide(
              new Setting(
                  KeyspaceOptions.MAX_SIZE,
                  Setting.Kind.SIZE,
                  "0",
                  0,
                  KeyspaceOptions.GREATEST_SIZE_BYTES,
                  List.of(),
                  true,
                  "live data per node above which keys are evicted; 0 for no limit; never inherited")),
          clusterWide(
              choice(
                  KeyspaceOptions.FLUSH,
                  "delete",
                  List.of("delete", "keep"),
                  "whether `FLUSHDB` and `FLUSHALL` delete these keys or skip them")),
          text(
              EngineChoice.SETTING,
              "",
              "storage engine for these keys on this node; `storage.engine` if empty"));

  private KeyspaceSettingTable() {}
}

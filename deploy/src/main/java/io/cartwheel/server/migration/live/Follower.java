package io.cartwheel.server.migration.live;

import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Copies the keys that change at one shard again, or deletes them at the target. Large keys go into
 * a queue of their own, so that {@link Followers} can pace them.
 */
final class Follower {
  private static final int BATCH_KEYS = 4 * Shard.BATCH_KEYS;

  /** Beyond this, large keys are copied without pacing, which bounds their queue. */
  private static final long MAX_LARGE_NAMES_BYTES = 8 << 20;

  /** Copies the keys that one page of a shard's scan has listed. */
  @FunctionalInterface
  interface PageCopier {
    void copy(Shard shard, int database, List<byte[]> names) throws IOException;
  }

  private final Shard shard;
  private final ChangeFeed feed;
  private final KeyVisitor mirror;
  private final Backlog largeKeys = new Backlog();
  private volatile int largeKeyCount;

  /** Where to look for a changed key whose database is unknown: wherever keys were ever seen. */
  private final Set<Integer> databasesInUse = new TreeSet<>();

  /** The databases that need a scan, since their changes were ignored while they seemed empty. */
  private final Set<Integer> newDatabases = new TreeSet<>();

  /**
   * @param mirror makes the target's key equal to the one that it is given
   */
  Follower(Shard shard, ChangeFeed feed, KeyVisitor mirror) {
    this.shard = shard;
    this.feed = feed;
    this.mirror = mirror;
  }

  ChangeFeed feed() {
    return feed;
  }

  /** From any thread. */
  long backlog() {
    return feed.backlog() + largeKeyCount;
  }

  /** The time of the oldest change that is not copied, or {@code nanos} if that is earlier. */
  long oldestOr(long nanos) throws IOException {
    return oldestLargeOr(feed.oldestOr(nanos));
  }

  /** The same for the queue of large keys. */
  long oldestLargeOr(long nanos) {
    return largeKeys.oldestOr(nanos);
  }

  /** Copies or queues a batch of the feed's oldest keys, and returns their number. */
  int copyBatch() throws IOException {
    Backlog.Batch batch = feed.take(BATCH_KEYS);
    int keys = 0;
    for (Map.Entry<Integer, List<byte[]>> names : batch.namesByDatabase().entrySet()) {
      int database = names.getKey();
      for (int each : database == ChangeFeed.ANY_DATABASE ? databasesInUse : Set.of(database)) {
        for (byte[] name : shard.readSmall(each, names.getValue(), mirror)) {
          largeKeys.add(each, name, batch.sinceNanos());
        }
      }
      keys += names.getValue().size();
    }
    largeKeyCount = largeKeys.size();
    return keys;
  }

  boolean hasTooManyLargeKeys() {
    return largeKeys.bytes() > MAX_LARGE_NAMES_BYTES;
  }

  /** Copies the large key that has waited longest. */
  void copyLargeKey() throws IOException {
    for (Map.Entry<Integer, List<byte[]>> name : largeKeys.take(1).namesByDatabase().entrySet()) {
      shard.read(name.getKey(), name.getValue(), mirror);
    }
    largeKeyCount = largeKeys.size();
  }

  /** A scan of all databases begins, which makes up for all changes missed so far. */
  void onFullScan() throws IOException {
    feed.forgetGap();
    findNewDatabases();
    newDatabases.clear();
  }

  void findNewDatabases() throws IOException {
    if (!feed.namesDatabases()) {
      for (Map.Entry<Integer, Long> count : shard.keyCounts().entrySet()) {
        if (count.getValue() > 0 || count.getKey() == 0) {
          onKeysIn(count.getKey());
        }
      }
    }
  }

  void onKeysIn(int database) {
    if (!feed.namesDatabases() && databasesInUse.add(database)) {
      newDatabases.add(database);
    }
  }

  boolean hasNewDatabases() {
    return !newDatabases.isEmpty();
  }

  void copyNewDatabases(Report report, BetweenPages between) throws IOException {
    for (int database : newDatabases) {
      shard.scan(
          database, report, between, names -> shard.readPage(database, names, mirror, between));
    }
    newDatabases.clear();
  }

  /** Copies all keys of the types whose changes the feed can miss. */
  void copyUnannouncedTypes(PageCopier copier, Report report) throws IOException {
    for (DataType type : DataTypes.ALL) {
      if (!feed.announces(type)) {
        for (int database : shard.keyCounts().keySet()) {
          shard.scanType(
              database, type.rdbKind(), report, names -> copier.copy(shard, database, names));
        }
      }
    }
  }

  void requireSameServer() throws IOException {
    shard.requireSameServer();
  }
}

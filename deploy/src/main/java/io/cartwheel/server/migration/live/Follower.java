package io.cartwheel.server.migration.live;

import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Copies the keys that change at one shard again, or deletes them at the target. */
final class Follower {
  private static final long RECOUNT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Shard shard;
  private final ChangeFeed feed;
  private final KeyVisitor mirror;
  private final Report report;

  /** Where to look for a changed key whose database is unknown: wherever keys were ever seen. */
  private final Set<Integer> databasesInUse = new TreeSet<>();

  private long countedNanos;

  /**
   * @param mirror makes the target's key equal to the one that it is given
   */
  Follower(Shard shard, ChangeFeed feed, KeyVisitor mirror, Report report) throws IOException {
    this.shard = shard;
    this.feed = feed;
    this.mirror = mirror;
    this.report = report;
    findNewDatabases();
  }

  long backlog() {
    return feed.backlog();
  }

  /** Returns whether anything had changed. */
  boolean copyChanges() throws IOException {
    SortedMap<Integer, List<byte[]>> changes = feed.take();
    for (Map.Entry<Integer, List<byte[]>> change : changes.entrySet()) {
      int database = change.getKey();
      for (int each : database == ChangeFeed.ANY_DATABASE ? databasesInUse : Set.of(database)) {
        shard.read(each, change.getValue(), mirror);
      }
      report.advance(change.getValue().size(), 0);
    }
    if (System.nanoTime() - countedNanos > RECOUNT_NANOS) {
      copyNewDatabases();
    }
    return !changes.isEmpty();
  }

  /** Copies all that had changed before the call. */
  void drain() throws IOException {
    feed.catchUp();
    copyChanges();
    copyNewDatabases();
    // A Redis announces no change of a consumer group's position or of its pending entries.
    // Before version 6 it cannot scan by type, and that is left to the verification.
    if (!shard.traits().isCartwheel() && !shard.info().field("redis_version").startsWith("5.")) {
      for (int database : shard.keyCounts().keySet()) {
        copyAll(database, ValueKind.STREAM);
      }
    }
  }

  /** Changes in a database were not looked for while it seemed empty. */
  private void copyNewDatabases() throws IOException {
    for (int database : findNewDatabases()) {
      copyAll(database, null);
    }
  }

  private List<Integer> findNewDatabases() throws IOException {
    List<Integer> found = new ArrayList<>();
    if (shard.traits().isCartwheel()) {
      for (Map.Entry<Integer, Long> count : shard.keyCounts().entrySet()) {
        if ((count.getValue() > 0 || count.getKey() == 0) && databasesInUse.add(count.getKey())) {
          found.add(count.getKey());
        }
      }
    }
    countedNanos = System.nanoTime();
    return found;
  }

  private void copyAll(int database, @Nullable ValueKind only) throws IOException {
    shard.scan(database, only, report, names -> shard.read(database, names, mirror));
  }
}

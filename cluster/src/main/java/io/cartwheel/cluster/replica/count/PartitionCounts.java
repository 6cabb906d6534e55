package io.cartwheel.cluster.replica.count;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The keys of one partition, counted by database. Not safe for use by several threads at once. */
final class PartitionCounts {
  private static final int MIN_BUCKETS = 16;

  private static final class OfDatabase {
    private final LiveCount live;

    /** The stored keys, tombstones included. */
    private long rows;

    OfDatabase(LiveCount live) {
      this.live = live;
    }
  }

  private final Map<Integer, OfDatabase> byDatabase = new TreeMap<>();

  /**
   * A key's own row has changed.
   *
   * @param wasUntil as {@link LiveCount#liveUntil} of the old row
   * @param isUntil the same of the new one
   * @param moreRows 1 if no row was stored before, -1 if none is stored any more, else 0
   */
  void change(int database, long wasUntil, long isUntil, int moreRows) {
    OfDatabase counts = of(database);
    counts.live.add(wasUntil, -1);
    counts.live.add(isUntil, 1);
    counts.rows += moreRows;
  }

  /** As {@link LiveCount#add(LiveCount)}. */
  void add(PartitionCounts other) {
    other.byDatabase.forEach((database, theirs) -> {
      of(database).live.add(theirs.live);
      of(database).rows += theirs.rows;
    });
  }

  /**
   * Each further database gets fewer buckets, so that sixteen take about three times what one does.
   */
  private OfDatabase of(int database) {
    OfDatabase counts = byDatabase.get(database);
    if (counts == null) {
      counts =
          new OfDatabase(
              new LiveCount(
                  Math.max(MIN_BUCKETS, LiveCount.MAX_BUCKETS / (byDatabase.size() + 1))));
      byDatabase.put(database, counts);
    }
    return counts;
  }

  /** The databases of clients that have live keys. Time must not go back between calls. */
  List<KeyCount> live(long nowMillis) {
    List<KeyCount> all = new ArrayList<>();
    byDatabase.forEach((database, counts) -> {
      long live = counts.live.live(nowMillis);
      if (live != 0 && database != Database.SYSTEM) {
        all.add(new KeyCount(database, live, counts.live.expiring()));
      }
    });
    return all;
  }

  /** Whether a key of this database is stored, be it only as a tombstone. */
  boolean hasRows(int database) {
    OfDatabase counts = byDatabase.get(database);
    return counts != null && counts.rows > 0;
  }

  StoredKeys storedKeys(int database) {
    long live = 0;
    long own = 0;
    long foreign = 0;
    for (Map.Entry<Integer, OfDatabase> each : byDatabase.entrySet()) {
      if (database == Database.ALL || database == each.getKey()) {
        live += each.getValue().live.liveAtMost();
        own += each.getValue().rows;
      } else {
        foreign += each.getValue().rows;
      }
    }
    return new StoredKeys(live, own - live, foreign);
  }

  /** Whether no key of a database, or of {@link Database#ALL}, lives at this time. */
  boolean hasNoLiveKeys(int database, long millis) {
    if (database == Database.ALL) {
      return byDatabase.keySet().stream()
          .allMatch(each -> each == Database.SYSTEM || hasNoLiveKeys(each, millis));
    }
    OfDatabase counts = byDatabase.get(database);
    return counts == null || counts.live.isZeroAt(millis);
  }

  boolean isEmpty() {
    return byDatabase.values().stream().allMatch(of -> of.rows == 0 && of.live.isEmpty());
  }

  /** As {@link LiveCount#isAheadOf}. */
  boolean isAheadOf(long nowMillis) {
    return byDatabase.values().stream().anyMatch(of -> of.live.isAheadOf(nowMillis));
  }

  PartitionCounts copy() {
    ByteWriter out = new ByteWriter();
    write(out);
    return read(new ByteReader(out.finish()));
  }

  void write(ByteWriter out) {
    out.writeVarint(byDatabase.size());
    byDatabase.forEach((database, of) -> of.live.write(out.writeInt(database).writeLong(of.rows)));
  }

  static PartitionCounts read(ByteReader in) {
    PartitionCounts counts = new PartitionCounts();
    for (int left = in.readCount(1); left > 0; left--) {
      int database = in.readInt();
      long rows = in.readLong();
      OfDatabase of = new OfDatabase(LiveCount.read(in));
      of.rows = rows;
      counts.byDatabase.put(database, of);
    }
    return counts;
  }
}

package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The bytes of stored rows by the time when they expire, so that they stop counting then and not
 * when they are removed. A time is rounded up by at most a 32nd of the row's time to live, which
 * keeps the histogram small however many rows there are. Safe for use by all threads.
 */
final class ExpiringBytes {
  static final long NEVER = Long.MAX_VALUE;

  private static final int STEPS_PER_TTL = 32;
  private static final long MIN_STEP_MILLIS = 16;

  /** Beyond this many, buckets of the past are joined. Those of the future are fewer. */
  private static final int MAX_BUCKETS = 4_096;

  private final NavigableMap<Long, Long> buckets = new TreeMap<>();

  /** This bucket also holds all earlier times. */
  private long firstMillis = Long.MIN_VALUE;

  private long nowMillis = Long.MIN_VALUE;
  private volatile long expiredBytes;

  /**
   * The bucket from which a row's values are all dead, or {@link #NEVER}. The head of a collection
   * has none: it counts, like its elements, until the key is deleted.
   */
  static long bucketOf(Row row) {
    long lastMillis = 0;
    long writtenTime = 0;
    for (int i = 0; i < row.count(); i++) {
      Sibling value = row.sibling(i);
      if (value.hasValue()) {
        if (value.expiryMillis() == Sibling.NO_EXPIRY || value.isCollection()) {
          return NEVER;
        }
        lastMillis = Math.max(lastMillis, value.expiryMillis());
        writtenTime = Math.max(writtenTime, value.time());
      }
    }
    long ttlMillis = lastMillis - HybridClock.millisOf(writtenTime);
    long stepMillis = Long.highestOneBit(Math.max(MIN_STEP_MILLIS, ttlMillis / STEPS_PER_TTL));
    return lastMillis == 0 ? NEVER : lastMillis | (stepMillis - 1);
  }

  /** Counts a row or, with negative bytes, takes it back. */
  void add(Row row, long bytes) {
    long bucket = bucketOf(row);
    if (bucket != NEVER) {
      addTo(bucket, bytes);
    }
  }

  private synchronized void addTo(long bucket, long bytes) {
    long millis = Math.max(firstMillis, bucket);
    buckets.merge(millis, bytes, (some, more) -> some + more == 0 ? null : some + more);
    if (millis <= nowMillis) {
      expiredBytes += bytes;
    }
  }

  /** The expiry clock shows this time. It goes back if a wrong clock is corrected. */
  synchronized void advanceTo(long millis) {
    long from = Math.min(nowMillis, millis);
    long to = Math.max(nowMillis, millis);
    long passedBytes = 0;
    for (long bytes : buckets.subMap(from, false, to, true).values()) {
      passedBytes += bytes;
    }
    expiredBytes += millis > nowMillis ? passedBytes : -passedBytes;
    nowMillis = millis;
    while (buckets.size() > MAX_BUCKETS && buckets.higherKey(buckets.firstKey()) <= millis) {
      long oldestBytes = buckets.pollFirstEntry().getValue();
      firstMillis = buckets.firstKey();
      buckets.merge(firstMillis, oldestBytes, Long::sum);
    }
  }

  long expiredBytes() {
    return expiredBytes;
  }

  synchronized void write(ByteWriter out) {
    out.writeLong(firstMillis).writeVarint(buckets.size());
    buckets.forEach((millis, bytes) -> out.writeLong(millis).writeLong(bytes));
  }

  /** Before anything is counted, and before the clock has advanced. */
  synchronized void read(ByteReader in) {
    firstMillis = in.readLong();
    for (int left = in.readCount(1); left > 0; left--) {
      buckets.put(in.readLong(), in.readLong());
    }
  }
}

package io.cartwheel.cluster.replica.count;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Deadlines;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.Arrays;

/**
 * How many rows live, although some die by the mere passing of time. A row counts until its last
 * sibling expires. That moment depends on the row and nothing else, so when a row changes, exactly
 * what it had added can be subtracted.
 *
 * <p>Rows that expire are counted in buckets by that moment. A bucket is dropped whole when its end
 * has passed, so an expired row counts for at most one bucket's width too long. To limit memory
 * there are at most {@value #MAX_BUCKETS} buckets: when there would be more, all become twice as
 * wide. The width, a second at first, therefore stays below 1/256 of the time between the first and
 * the last expiry: if that is a day, under six minutes. Not safe for use by several threads at
 * once.
 */
final class LiveCount {
  static final int MAX_BUCKETS = 512;
  static final long FINEST_WIDTH_MILLIS = 1_000;

  /** A row that lives until it is written again. */
  static final long FOREVER = Long.MAX_VALUE;

  /** A row that does not live. */
  static final long DEAD = Long.MIN_VALUE;

  /**
   * About 140,000 years: what expires later may as well live for ever, and then cannot overflow.
   */
  private static final long FAR_MILLIS = 1L << 52;

  private static final long[] NONE = {};

  /**
   * The ends (inclusive) of the buckets that have rows, in ascending order. Arrays, because all
   * partitions together may have a bucket for every key.
   */
  private long[] ends = NONE;

  /** How many rows expire in each of these buckets. */
  private long[] counts = NONE;

  private int buckets;

  private final int maxBuckets;
  private long widthMillis = FINEST_WIDTH_MILLIS;
  private long forever;
  private long expiring;

  /** Rows that expire up to this moment are no longer in any bucket. */
  private long droppedUpTo = Long.MIN_VALUE;

  /**
   * @param maxBuckets up to {@link #MAX_BUCKETS}; with fewer they are wider
   */
  LiveCount(int maxBuckets) {
    this.maxBuckets = maxBuckets;
  }

  /** Until when a row shows a value: a time, {@link #FOREVER} or {@link #DEAD}. */
  static long liveUntil(Row stored) {
    Row row = Deadlines.imposedOn(stored, Long.MAX_VALUE);
    long until = DEAD;
    for (int i = 0; i < row.count(); i++) {
      Sibling s = row.sibling(i);
      if (s.form() == Sibling.Form.VALUE || s.form() == Sibling.Form.OMITTED) {
        boolean far = s.expiryMillis() == Sibling.NO_EXPIRY || s.expiryMillis() >= FAR_MILLIS;
        until = Math.max(until, far ? FOREVER : s.expiryMillis());
      }
    }
    return until;
  }

  /** Counts {@code rows} more (or fewer) that live until then. */
  void add(long liveUntil, long rows) {
    if (liveUntil == FOREVER) {
      forever += rows;
    } else if (liveUntil != DEAD && liveUntil > droppedUpTo) {
      addToBucket(endOf(liveUntil), rows);
      while (buckets > maxBuckets) {
        widen();
      }
    }
  }

  /** Adds what the other has counted; neither may have dropped anything yet. */
  void add(LiveCount other) {
    while (widthMillis < other.widthMillis) {
      widen();
    }
    forever += other.forever;
    for (int i = 0; i < other.buckets; i++) {
      add(other.ends[i], other.counts[i]);
    }
  }

  /** How many rows live at this time. Time must not go back between calls. */
  long live(long nowMillis) {
    int expired = 0;
    for (; expired < buckets && ends[expired] <= nowMillis; expired++) {
      expiring -= counts[expired];
      droppedUpTo = ends[expired];
    }
    shift(expired, 0);
    return forever + expiring;
  }

  /** Whether no row lives at this time, which may be earlier than that of an earlier call. */
  boolean isZeroAt(long millis) {
    return forever == 0 && droppedUpTo <= millis && (buckets == 0 || ends[buckets - 1] <= millis);
  }

  /** How many of the rows that {@link #live} has last counted will expire. */
  long expiring() {
    return expiring;
  }

  /** Like {@link #live}, but includes the rows that have expired since that was last called. */
  long liveAtMost() {
    return forever + expiring;
  }

  int buckets() {
    return buckets;
  }

  private void addToBucket(long end, long rows) {
    expiring += rows;
    int index = Arrays.binarySearch(ends, 0, buckets, end);
    if (index < 0) {
      index = -index - 1;
      shift(index, index + 1);
      ends[index] = end;
      counts[index] = 0;
    }
    counts[index] += rows;
    if (counts[index] == 0) {
      shift(index + 1, index);
    }
  }

  /** Moves the buckets from one index on to another index, which opens or closes a gap. */
  private void shift(int from, int to) {
    int moved = buckets - from;
    buckets = to + moved;
    if (buckets > ends.length) {
      ends = Arrays.copyOf(ends, buckets + buckets / 2);
      counts = Arrays.copyOf(counts, ends.length);
    }
    System.arraycopy(ends, from, ends, to, moved);
    System.arraycopy(counts, from, counts, to, moved);
  }

  private void widen() {
    widthMillis *= 2;
    long[] narrowEnds = Arrays.copyOf(ends, buckets);
    long[] narrowCounts = Arrays.copyOf(counts, buckets);
    buckets = 0;
    expiring = 0;
    for (int i = 0; i < narrowEnds.length; i++) {
      addToBucket(endOf(narrowEnds[i]), narrowCounts[i]);
    }
  }

  /** A bucket of width w ends at a multiple of w and begins after the one before. */
  private long endOf(long liveUntil) {
    return -Math.floorDiv(-liveUntil, widthMillis) * widthMillis;
  }

  /** Whether nothing is counted, not even less than nothing. */
  boolean isEmpty() {
    return forever == 0 && buckets == 0;
  }

  /** Whether rows that live at this time have been dropped, by a clock that was ahead. */
  boolean isAheadOf(long nowMillis) {
    return droppedUpTo > nowMillis;
  }

  void write(ByteWriter out) {
    out.writeVarint(maxBuckets).writeVarint(widthMillis).writeLong(forever).writeLong(droppedUpTo);
    out.writeVarint(buckets);
    for (int i = 0; i < buckets; i++) {
      out.writeLong(ends[i]).writeLong(counts[i]);
    }
  }

  static LiveCount read(ByteReader in) {
    LiveCount count = new LiveCount(in.readVarint(MAX_BUCKETS));
    count.widthMillis = in.readVarint();
    count.forever = in.readLong();
    count.droppedUpTo = in.readLong();
    for (int left = in.readVarint(MAX_BUCKETS); left > 0; left--) {
      count.addToBucket(in.readLong(), in.readLong());
    }
    return count;
  }
}

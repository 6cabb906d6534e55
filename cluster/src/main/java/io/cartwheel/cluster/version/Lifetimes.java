package io.cartwheel.cluster.version;

/** When the values of a row expire, as long as they have not been cleared away. Pure. */
public final class Lifetimes {
  public static final long NEVER = Long.MAX_VALUE;

  private Lifetimes() {}

  /** When the first one does or did; {@link #NEVER} if none does. */
  public static long firstMillis(Row row) {
    return nextMillis(row, Long.MIN_VALUE);
  }

  /** When the last one does or did; {@link #NEVER} if one does not, or if there is none. */
  public static long lastMillis(Row stored) {
    Row row = Deadlines.imposedOn(stored, NEVER);
    long last = Long.MIN_VALUE;
    for (int i = 0; i < row.count(); i++) {
      if (row.sibling(i).hasValue()) {
        last = Math.max(last, expiryMillis(row.sibling(i)));
      }
    }
    return last == Long.MIN_VALUE ? NEVER : last;
  }

  /** When the last one did, if all have expired by now; else {@link #NEVER}. */
  public static long endedMillis(Row row, long nowMillis) {
    long lastMillis = row.mayExpire() ? lastMillis(row) : NEVER;
    return lastMillis <= nowMillis ? lastMillis : NEVER;
  }

  /** When the first one does after that time, or {@link #NEVER}. */
  public static long nextMillis(Row stored, long afterMillis) {
    Row row = Deadlines.imposedOn(stored, NEVER);
    long next = NEVER;
    for (int i = 0; i < row.count(); i++) {
      long millis = expiryMillis(row.sibling(i));
      if (row.sibling(i).hasValue() && millis > afterMillis) {
        next = Math.min(next, millis);
      }
    }
    return next;
  }

  /** Whether all values had expired, and this change takes them away or puts a new one there. */
  public static boolean endsExpired(Row before, Row after, long nowMillis) {
    long lastMillis = lastMillis(before);
    return lastMillis <= nowMillis && lastMillis != lastMillis(after);
  }

  /** As {@link #endsExpired}, by a write whose timestamp is not before the deadline. */
  public static boolean isWrittenAfterEnd(Row before, Row after, long nowMillis) {
    return endsExpired(before, after, nowMillis)
        && HybridClock.millisOf(after.latestTime()) >= lastMillis(before);
  }

  private static long expiryMillis(Sibling sibling) {
    return sibling.expiryMillis() == Sibling.NO_EXPIRY ? NEVER : sibling.expiryMillis();
  }
}

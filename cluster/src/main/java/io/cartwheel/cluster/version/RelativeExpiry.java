package io.cartwheel.cluster.version;

/**
 * A time to live in the place of an expiry. It counts from the instant at which its update is
 * executed, however long that has waited. It occurs only in updates, and is never stored.
 *
 * <p>Like a {@link HeldExpiry} it is a time in a reserved range of the far future. So an update can
 * pass it on as any expiry that has not passed, and must {@link #resolve} it only to compare it.
 */
public final class RelativeExpiry {
  /** About 4,460 years. */
  public static final long MAX_TTL_MILLIS = 1L << 47;

  private static final long BASE = HeldExpiry.END + 1;

  private RelativeExpiry() {}

  /**
   * @param ttlMillis from 0 to {@link #MAX_TTL_MILLIS}
   */
  public static long of(long ttlMillis) {
    return BASE + ttlMillis;
  }

  public static boolean isRelative(long expiryMillis) {
    return expiryMillis >= BASE && expiryMillis <= BASE + MAX_TTL_MILLIS;
  }

  /** The absolute time that an expiry stands for at an instant, whether it is relative or not. */
  public static long resolve(long expiryMillis, long nowMillis) {
    return isRelative(expiryMillis) ? nowMillis + (expiryMillis - BASE) : expiryMillis;
  }
}

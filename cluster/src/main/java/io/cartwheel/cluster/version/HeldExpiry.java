package io.cartwheel.cluster.version;

/**
 * An expiry that does not pass until a write releases it. An import holds the expiries that it
 * writes, because the source may have renewed them in a command that has not been replayed yet.
 *
 * <p>It is stored as the real time plus 217 million years. So no reader, index or reaper needs to
 * know about imports, and a node that has restarted or is cut off cannot expire the value by
 * mistake. Only code that shows, compares or copies an expiry calls {@link #real}.
 */
public final class HeldExpiry {
  /** All held expiries lie between this and {@link #END}, exclusive. */
  public static final long BASE = 0x5eed_0000_0000_0000L;

  /** Real times up to the year 6429 can be held. Later ones do not need it. */
  public static final long END = BASE + (1L << 47);

  private HeldExpiry() {}

  /** Holds an expiry, unless it is held already or is {@link Sibling#NO_EXPIRY}. */
  public static long of(long expiryMillis) {
    return expiryMillis > 0 && expiryMillis < END - BASE ? BASE + expiryMillis : expiryMillis;
  }

  public static boolean isHeld(long expiryMillis) {
    return expiryMillis > BASE && expiryMillis < END;
  }

  /** The time that an expiry stands for, whether it is held or not. */
  public static long real(long expiryMillis) {
    return isHeld(expiryMillis) ? expiryMillis - BASE : expiryMillis;
  }
}

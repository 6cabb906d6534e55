package io.cartwheel.cluster.environment;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Room for bytes that a node keeps for others: whoever wants to keep some takes room first, and
 * gives it back when they are gone. All who keep bytes of one kind share one budget, so it bounds
 * their sum.
 *
 * <p>There are three sizes. <em>Small</em> pieces may use all of the room. Others leave an eighth
 * of it free, so that large values never keep out the short answers that say there is no room. A
 * piece that is not small and is larger than half the room is <em>outsized</em>: it is let in on
 * top of the rest whenever no other outsized piece is in. So even a piece larger than the whole
 * room gets through in the end, one at a time, and holds nobody else up. At most the room and one
 * outsized piece are kept.
 *
 * <p>While the node's total is exhausted, a budget takes one piece that is not small, and small
 * ones up to a quarter of its room. So it makes progress whatever the other budgets hold.
 *
 * <p>Safe for use by all threads.
 */
public final class ByteBudget {
  /** A piece of at most this many bytes is small. */
  public static final int SMALL_BYTES = 64 << 10;

  /** One part in this many is left to small pieces. */
  private static final int SMALL_SHARE = 8;

  /** Small pieces may take one part in this many even if the total is exhausted. */
  private static final int GUARANTEED_SHARE = 4;

  /** Small pieces ask the total only when their sum crosses a multiple of this. */
  private static final int CHECK_EVERY_BYTES = 256 << 10;

  private final Footprint footprint;
  private final BooleanSupplier isWithinTotal;
  private final long maxBytes;
  private final long maxBytesBesideSmall;
  private final AtomicLong shared = new AtomicLong();

  /** The bytes of the outsized piece, 0 for none. */
  private final AtomicLong outsized = new AtomicLong();

  /** The bytes of all pieces that are not small. */
  private final AtomicLong large = new AtomicLong();

  /** What the garbage collector wastes beside those pieces. */
  private final AtomicLong padding = new AtomicLong();

  /** A budget that stands under no total. */
  public ByteBudget(long maxBytes) {
    this(maxBytes, Footprint.NO_WASTE, () -> true);
  }

  /**
   * @param maxBytes the room
   * @param isWithinTotal asked with the new piece already counted in {@link #heapBytes}
   */
  public ByteBudget(long maxBytes, Footprint footprint, BooleanSupplier isWithinTotal) {
    if (maxBytes < 1) {
      throw new IllegalArgumentException("room for " + maxBytes + " bytes");
    }
    this.maxBytes = maxBytes;
    this.footprint = footprint;
    this.isWithinTotal = isWithinTotal;
    this.maxBytesBesideSmall = maxBytes - maxBytes / SMALL_SHARE;
  }

  /** A budget that is never exhausted. */
  public static ByteBudget unlimited() {
    return new ByteBudget(Long.MAX_VALUE);
  }

  /**
   * Takes room for one piece.
   *
   * @param bytes 0 or more
   * @return false if there is none; then none is taken
   */
  public boolean take(long bytes) {
    if (isOutsized(bytes)) {
      return outsized.compareAndSet(0, bytes) && confirmLarge(bytes);
    }
    long limit = bytes <= SMALL_BYTES ? maxBytes : maxBytesBesideSmall;
    long before = shared.get();
    while (before + bytes <= limit) {
      if (shared.compareAndSet(before, before + bytes)) {
        return bytes <= SMALL_BYTES ? confirmSmall(before, bytes) : confirmLarge(bytes);
      }
      before = shared.get();
    }
    return false;
  }

  private boolean confirmSmall(long before, long bytes) {
    long after = before + bytes;
    if (before / CHECK_EVERY_BYTES == after / CHECK_EVERY_BYTES
        || isWithinTotal.getAsBoolean()
        || bytes() - large.get() <= maxBytes / GUARANTEED_SHARE) {
      return true;
    }
    giveBackSmall(bytes);
    return false;
  }

  private boolean confirmLarge(long bytes) {
    boolean isAlone = large.getAndAdd(bytes) == 0;
    padding.addAndGet(footprint.ofArray().applyAsLong(bytes) - bytes);
    if (isWithinTotal.getAsBoolean() || isAlone) {
      return true;
    }
    giveBack(bytes);
    return false;
  }

  /** Gives back the room of one piece, as it was taken. */
  public void giveBack(long bytes) {
    if (!isOutsized(bytes)) {
      giveBackSmall(bytes);
    } else if (!outsized.compareAndSet(bytes, 0)) {
      throw notTaken(bytes);
    }
    if (bytes > SMALL_BYTES) {
      large.addAndGet(-bytes);
      padding.addAndGet(bytes - footprint.ofArray().applyAsLong(bytes));
    }
  }

  /** Gives back the room of several small pieces, however much that is together. */
  public void giveBackSmall(long bytes) {
    if (shared.addAndGet(-bytes) < 0) {
      throw notTaken(bytes);
    }
  }

  private static IllegalStateException notTaken(long bytes) {
    return new IllegalStateException(bytes + " bytes given back that were not taken");
  }

  /** Whether a piece of this many bytes is outsized, as described above. */
  public boolean isOutsized(long bytes) {
    return bytes > SMALL_BYTES && bytes > maxBytes / 2;
  }

  /** How many bytes are kept now, without the outsized piece. */
  public long sharedBytes() {
    return shared.get();
  }

  /** How many bytes are kept now. */
  public long bytes() {
    return shared.get() + outsized.get();
  }

  /** What those bytes take on the heap, if each piece is one array. */
  public long heapBytes() {
    return bytes() + padding.get();
  }

  public long maxBytes() {
    return maxBytes;
  }
}

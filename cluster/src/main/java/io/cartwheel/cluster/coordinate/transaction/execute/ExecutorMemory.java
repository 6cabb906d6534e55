package io.cartwheel.cluster.coordinate.transaction.execute;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory of a node's attempts. Small ones share a pool. One attempt at a time may be large, and
 * grow up to the limit; another that outgrows the pool gives up its locks and waits for its turn,
 * so no attempt waits for memory while it holds a lock. Safe for use by all threads.
 */
public final class ExecutorMemory {
  /** The pool is the limit divided by this. */
  private static final int POOL_SHARE = 2;

  /** An attempt is small up to the limit divided by this. */
  private static final int SMALL_SHARE = 8;

  /** An attempt takes from the pool in steps of this size. */
  private static final int STEP_BYTES = 16 << 10;

  private final long limitBytes;
  private final ArrayDeque<Consumer<Account>> waiting = new ArrayDeque<>();
  private long pooledBytes;
  private boolean isLargeTaken;

  /**
   * @param limitBytes of one attempt
   */
  public ExecutorMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  long limitBytes() {
    return limitBytes;
  }

  Account open() {
    return new Account(false);
  }

  /** Hands over the account for a large attempt as soon as it is free, on any thread. */
  void openLarge(Consumer<Account> then) {
    synchronized (this) {
      if (isLargeTaken) {
        waiting.add(then);
        return;
      }
      isLargeTaken = true;
    }
    then.accept(new Account(true));
  }

  /** What one attempt takes. For one thread at a time. */
  final class Account {
    private boolean isLarge;
    private long usedBytes;
    private long takenBytes;

    private Account(boolean isLarge) {
      this.isLarge = isLarge;
    }

    long usedBytes() {
      return usedBytes;
    }

    /** Whether at most half of the limit is used. */
    boolean isAmple() {
      return usedBytes < limitBytes / 2;
    }

    /** Counts more bytes, or fewer; returns why the attempt cannot go on, or null. */
    Abort.@Nullable Cause add(long bytes) {
      usedBytes += bytes;
      if (usedBytes > limitBytes) {
        return Abort.Cause.TOO_LARGE;
      }
      return isLarge || usedBytes <= takenBytes || tryGrow() ? null : Abort.Cause.AWAITS_MEMORY;
    }

    private boolean tryGrow() {
      long more = usedBytes - takenBytes + STEP_BYTES;
      synchronized (ExecutorMemory.this) {
        if (usedBytes <= limitBytes / SMALL_SHARE
            && pooledBytes + more <= limitBytes / POOL_SHARE) {
          pooledBytes += more;
          takenBytes += more;
          return true;
        }
        isLarge = !isLargeTaken;
        isLargeTaken = true;
        return isLarge;
      }
    }

    /** Once. */
    void close() {
      Consumer<Account> next = null;
      synchronized (ExecutorMemory.this) {
        pooledBytes -= takenBytes;
        if (isLarge) {
          next = waiting.poll();
          isLargeTaken = next != null;
        }
      }
      if (next != null) {
        next.accept(new Account(true));
      }
    }
  }
}

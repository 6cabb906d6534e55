package io.cartwheel.cluster.coordinate.transaction.execute.context;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.memory.NodeMemory;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory of a node's attempts. Small ones share a pool. One attempt at a time may be large, and
 * grow up to the limit; another that outgrows the pool gives up its locks and waits for its turn,
 * so no attempt waits for memory while it holds a lock. The large attempt counts in the node's
 * total with the whole limit from the start, so it need not ask again. Safe for use by all threads.
 */
public final class ExecutorMemory {
  /** The pool is the limit divided by this. */
  private static final int POOL_SHARE = 2;

  /** An attempt is small up to the limit divided by this. */
  private static final int SMALL_SHARE = 8;

  /** Values are loaded unasked up to the limit divided by this. */
  private static final int SPECULATIVE_SHARE = 4;

  /** An attempt takes from the pool in steps of this size. */
  private static final int STEP_BYTES = 16 << 10;

  /**
   * A running command takes about twice this for each key, and the total counts the limit twice.
   */
  private static final int COMMAND_BYTES_PER_KEY = 1_024;

  /** Any heap has room for the drafts of such a command, however low the limit is set. */
  private static final int LEAST_COMMAND_BYTES = 16 << 20;

  private final NodeMemory total;
  private final long limitBytes;
  private final ArrayDeque<Consumer<Account>> waiting = new ArrayDeque<>();
  private final AtomicLong pooledBytes = new AtomicLong();

  /** What the large attempt counts as; 0 if there is none. */
  private volatile long largeBytes;

  /**
   * @param limitBytes of one attempt
   */
  public ExecutorMemory(NodeMemory total, long limitBytes) {
    this.total = total;
    this.limitBytes = limitBytes;
    total.register(MemoryUse.TRANSACTIONS, () -> pooledBytes.get() + largeBytes);
  }

  public long limitBytes() {
    return limitBytes;
  }

  /** Whether one command may use so many keys. Its drafts count only once it has ended. */
  public boolean fitsCommand(int keys) {
    return (long) keys * COMMAND_BYTES_PER_KEY <= Math.max(limitBytes, LEAST_COMMAND_BYTES);
  }

  public Account open() {
    return new Account(false);
  }

  /** Hands over the account for a large attempt as soon as it is free, on any thread. */
  public void openLarge(Consumer<Account> then) {
    synchronized (this) {
      if (largeBytes > 0) {
        waiting.add(then);
        return;
      }
      largeBytes = limitBytes;
    }
    then.accept(new Account(true));
  }

  /** Whether an attempt that has the large account must still wait for memory to be released. */
  public boolean isDraining() {
    return total.isDraining();
  }

  /** What one attempt takes. For one thread at a time. */
  public final class Account {
    private boolean isLarge;
    private long usedBytes;
    private long bodyBytes;
    private long takenBytes;

    private Account(boolean isLarge) {
      this.isLarge = isLarge;
    }

    public long usedBytes() {
      return usedBytes;
    }

    /** Whether at most half of the limit is used. */
    public boolean isAmple() {
      return usedBytes < limitBytes / 2;
    }

    /** How much may still be spent on values that no command has asked for. */
    public long speculativeBytes() {
      return limitBytes / SPECULATIVE_SHARE - usedBytes;
    }

    /** Counts more bytes, or fewer; returns why the attempt cannot go on, or null. */
    public Abort.@Nullable Cause add(long bytes) {
      usedBytes += bytes;
      return usedBytes > limitBytes ? Abort.Cause.TOO_LARGE : cover();
    }

    /** The same for what one member's body holds. Each body limits itself, but not their sum. */
    public Abort.@Nullable Cause resizeBody(long fromBytes, long toBytes) {
      bodyBytes += toBytes - fromBytes;
      return toBytes > fromBytes && bodyBytes > Math.max(toBytes, limitBytes)
          ? Abort.Cause.TOO_LARGE
          : cover();
    }

    private Abort.@Nullable Cause cover() {
      long bytes = usedBytes + bodyBytes;
      if (isLarge && bytes > largeBytes) {
        largeBytes = bytes + STEP_BYTES;
        total.caches().reclaim();
      }
      return isLarge || bytes <= takenBytes || tryPool(bytes) || tryLarge(bytes)
          ? null
          : Abort.Cause.AWAITS_MEMORY;
    }

    private boolean tryPool(long bytes) {
      long more = bytes - takenBytes + STEP_BYTES;
      if (pooledBytes.addAndGet(more) <= limitBytes / POOL_SHARE
          && bytes <= limitBytes / SMALL_SHARE
          && (bytes <= ByteBudget.SMALL_BYTES || total.spareBytes(MemoryUse.TRANSACTIONS) >= 0)) {
        takenBytes += more;
        return true;
      }
      pooledBytes.addAndGet(-more);
      return false;
    }

    private boolean tryLarge(long bytes) {
      synchronized (ExecutorMemory.this) {
        if (largeBytes > 0) {
          return false;
        }
        largeBytes = Math.max(limitBytes, bytes);
      }
      isLarge = true;
      pooledBytes.addAndGet(-takenBytes);
      takenBytes = 0;
      return !isDraining();
    }

    /** Once. */
    public void close() {
      pooledBytes.addAndGet(-takenBytes);
      if (!isLarge) {
        return;
      }
      Consumer<Account> next;
      synchronized (ExecutorMemory.this) {
        next = waiting.poll();
        largeBytes = next == null ? 0 : limitBytes;
      }
      if (next != null) {
        next.accept(new Account(true));
      }
    }
  }
}

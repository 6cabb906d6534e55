package io.cartwheel.resp.command.script;

import io.cartwheel.resp.lua.Halt;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the Lua values and pending replies of all script threads of a node. They share a quarter
 * of the limit, and one transaction at a time may go beyond that, up to the whole limit. A second
 * one cannot wait for that turn where it is, since it holds locks that the first may need: it rolls
 * back, and starts again when the turn is its own. Safe for use by all threads.
 */
final class ScriptMemory {
  private static final int SHARED_FRACTION = 4;

  private final AtomicLong sharedBytes = new AtomicLong();
  private final Permits largeTurn = new Permits(1);

  /** What one transaction has reserved. For one thread at a time. */
  final class Account {
    private final long limitBytes;
    private long ownSharedBytes;
    private boolean hasLargeTurn;
    private boolean needsLargeTurn;

    Account(long limitBytes) {
      this.limitBytes = limitBytes;
    }

    /**
     * Makes sure that so many bytes are reserved in all.
     *
     * @throws Halt beyond the limit, or if it {@link #needsLargeTurn}
     */
    void reserve(long bytes) {
      if (bytes > limitBytes) {
        throw Halt.beyond("transaction.max-memory (" + limitBytes + " bytes)");
      } else if (hasLargeTurn || bytes <= ownSharedBytes) {
        return;
      }
      long totalBytes = sharedBytes.addAndGet(bytes - ownSharedBytes);
      ownSharedBytes = bytes;
      if (totalBytes > limitBytes / SHARED_FRACTION) {
        releaseShared();
        hasLargeTurn = largeTurn.tryAcquire();
        needsLargeTurn = !hasLargeTurn;
        if (needsLargeTurn) {
          throw new Halt("BUSY other scripts hold the memory");
        }
      }
    }

    /** A run begins. What an aborted one lacked must not repeat a transaction that commits. */
    void onRun() {
      needsLargeTurn = false;
    }

    /** Whether the latest run has halted for lack of that turn. */
    boolean needsLargeTurn() {
      return needsLargeTurn;
    }

    /** Only while the transaction holds neither locks nor a thread. */
    void awaitLargeTurn(Runnable then) {
      largeTurn.acquire(
          () -> {
            hasLargeTurn = true;
            needsLargeTurn = false;
            then.run();
          });
    }

    void release() {
      releaseShared();
      if (hasLargeTurn) {
        hasLargeTurn = false;
        largeTurn.release();
      }
    }

    private void releaseShared() {
      sharedBytes.addAndGet(-ownSharedBytes);
      ownSharedBytes = 0;
    }
  }
}

package io.cartwheel.cluster.transport.loop;

import io.cartwheel.cluster.environment.ReadLimiter;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets one I/O thread at a time work on a large record. No budget can admit a record beforehand,
 * because its size is known only once it is read, and decoding it takes as much again. So a thread
 * that has to wait drops the record, and reads it again. Safe for use by all threads.
 */
public final class LargeReads implements ReadLimiter {
  static final int LARGE_BYTES = 4 << 20;

  private final ReentrantLock lock = new ReentrantLock(true);
  private final ThreadLocal<Boolean> mayWait = ThreadLocal.withInitial(() -> false);

  /** Only reads within the tasks of this executor wait, so an event loop never does. */
  public Executor limiting(Executor threads) {
    return task -> threads.execute(() -> run(task));
  }

  private void run(Runnable task) {
    mayWait.set(true);
    try {
      task.run();
    } finally {
      mayWait.set(false);
      release();
    }
  }

  /** After a large record, the thread has the lock until its next read, or the end of its task. */
  @Override
  public byte @Nullable [] read(Supplier<byte @Nullable []> source) {
    release();
    byte[] record = source.get();
    if (record == null
        || record.length < LARGE_BYTES
        || !mayWait.get()
        || (!lock.hasQueuedThreads() && lock.tryLock())) {
      return record;
    }
    lock.lock();
    return source.get();
  }

  @Override
  public void admit(long bytes) {
    release();
    if (bytes >= LARGE_BYTES && mayWait.get()) {
      lock.lock();
    }
  }

  private void release() {
    if (lock.isHeldByCurrentThread()) {
      lock.unlock();
    }
  }
}

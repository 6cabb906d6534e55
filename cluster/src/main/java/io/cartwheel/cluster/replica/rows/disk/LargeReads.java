package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.storage.StorageIterator;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets one I/O thread at a time work on a large record. No budget can admit a record beforehand,
 * because its size is known only once it is read, and decoding it takes as much again. So a thread
 * that has to wait drops the record, and reads it again. Safe for use by all threads.
 */
final class LargeReads {
  static final int LARGE_BYTES = 4 << 20;

  private final ReentrantLock lock = new ReentrantLock(true);
  private final ThreadLocal<Boolean> mayWait = ThreadLocal.withInitial(() -> false);

  /** Only reads within such work wait, so an event loop never does. */
  <T> T during(Supplier<T> work) {
    mayWait.set(true);
    try {
      return work.get();
    } finally {
      mayWait.set(false);
      release();
    }
  }

  /** After a large record, the thread has the lock until its next read, or the end of its work. */
  byte @Nullable [] read(Supplier<byte @Nullable []> source) {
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

  private void release() {
    if (lock.isHeldByCurrentThread()) {
      lock.unlock();
    }
  }

  /** The same records, each through {@link #read}. */
  StorageIterator guard(StorageIterator records) {
    Supplier<byte @Nullable []> value = () -> records.value();
    return new StorageIterator() {
      @Override
      public boolean next() {
        return records.next();
      }

      @Override
      public byte[] key() {
        return records.key();
      }

      @Override
      public byte[] value() {
        return Objects.requireNonNull(read(value));
      }

      @Override
      public void close() {
        records.close();
      }
    };
  }
}

package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.environment.ReadLimiter;
import io.cartwheel.storage.StorageIterator;
import java.util.Objects;

/** Reads each value through a {@link ReadLimiter}. */
record LimitedIterator(StorageIterator records, ReadLimiter limiter) implements StorageIterator {
  @Override
  public boolean next() {
    return records.next();
  }

  @Override
  public boolean trySeek(byte[] target) {
    return records.trySeek(target);
  }

  @Override
  public byte[] key() {
    return records.key();
  }

  @Override
  public byte[] value() {
    return Objects.requireNonNull(limiter.read(() -> records.value()));
  }

  @Override
  public void close() {
    records.close();
  }
}

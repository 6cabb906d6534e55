package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.StorageIterator;
import java.util.Arrays;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * A walk over RocksDB's own snapshot iterator. Its native parts are freed once, by whoever closes
 * first: the caller, inside the engine's gate, or the engine, after shutting it.
 */
final class RocksDbIterator implements StorageIterator {
  private final RocksDbEngine engine;
  private final byte @Nullable [] from;
  private final ReadOptions options;
  private final @Nullable Slice upperBound;
  private final RocksIterator entries;

  /** Where the next move goes, if a seek is pending. */
  private byte @Nullable [] seekTarget;

  private boolean started;
  private boolean present;
  private boolean closed;

  /** Takes the snapshot; the caller is inside the engine's gate. */
  RocksDbIterator(
      RocksDbEngine engine,
      Function<ReadOptions, RocksIterator> opener,
      byte @Nullable [] from,
      byte @Nullable [] to,
      boolean fillsCache) {
    this.engine = engine;
    this.from = from;
    this.options = new ReadOptions().setFillCache(fillsCache);
    if (to == null) {
      upperBound = null;
    } else {
      // RocksDB wants a lower bound that is not above the upper one; an empty range ends where it
      // begins.
      boolean empty = from != null && Arrays.compareUnsigned(from, to) > 0;
      upperBound = new Slice(empty ? from : to);
      options.setIterateUpperBound(upperBound);
    }
    try {
      this.entries = opener.apply(options);
    } catch (IllegalArgumentException | IllegalStateException unknownTableOrClosedPin) {
      options.close();
      if (upperBound != null) {
        upperBound.close();
      }
      throw unknownTableOrClosedPin;
    }
  }

  @Override
  public synchronized boolean next() {
    enter();
    try {
      if (!started) {
        started = true;
        if (from == null) {
          entries.seekToFirst();
        } else {
          entries.seek(from);
        }
      } else if (seekTarget != null) {
        entries.seek(seekTarget);
        seekTarget = null;
      } else if (present) {
        entries.next();
      }
      present = entries.isValid();
      if (!present) {
        entries.status();
      }
      return present;
    } catch (RocksDBException e) {
      throw engine.gate().failedRead(e);
    } finally {
      engine.gate().leave();
    }
  }

  @Override
  public synchronized boolean trySeek(byte[] target) {
    requirePresent();
    seekTarget = target;
    return true;
  }

  @Override
  public synchronized byte[] key() {
    enter();
    try {
      requirePresent();
      return entries.key();
    } finally {
      engine.gate().leave();
    }
  }

  @Override
  public synchronized byte[] value() {
    enter();
    try {
      requirePresent();
      return entries.value();
    } finally {
      engine.gate().leave();
    }
  }

  @Override
  public void close() {
    if (!engine.gate().tryEnter()) {
      // The engine frees, or has freed, what is left.
      return;
    }
    try {
      free();
      engine.forget(this);
    } finally {
      engine.gate().leave();
    }
  }

  /** Frees the native parts, if nobody has. */
  synchronized void free() {
    if (!closed) {
      closed = true;
      entries.close();
      options.close();
      if (upperBound != null) {
        upperBound.close();
      }
    }
  }

  private void enter() {
    engine.gate().enter();
    if (closed) {
      engine.gate().leave();
      throw new IllegalStateException("this iterator is closed");
    }
  }

  private void requirePresent() {
    if (!present) {
      throw new NoSuchElementException("next() was not called, or returned false");
    }
  }
}

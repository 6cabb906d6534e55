package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageIterator;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Walks the keys of a range, each by its own entry. Skips elements and blocks, however many there
 * are; what comes after a skip may be as of a later moment. For one I/O thread.
 */
public final class KeyIterator implements AutoCloseable {
  /** A seek costs about as much as this many steps. */
  private static final int STEPS_BEFORE_SEEK = 4;

  /** An engine that cannot seek needs a new iterator, which costs about this many steps. */
  private static final int STEPS_BEFORE_REOPENING = 32;

  /** Most collections are small, so their end is probably near. */
  private static final int ELEMENTS_BEFORE_REOPENING = 256;

  private final Disk disk;
  private final StorageKey to;
  private StorageIterator range;
  private boolean isStarted;

  /** The storage key of the current record; null before the first and after the last. */
  private byte @Nullable [] current;

  /** Set by {@link #next}. */
  @SuppressWarnings("NullAway.Init")
  private Key key;

  public KeyIterator(Disk disk, StorageKey from, StorageKey to) {
    this.disk = disk;
    this.to = to;
    this.range = disk.records(from, to);
  }

  /** Moves to the next key; returns false if there is none. */
  public boolean next() {
    step();
    return skipElements();
  }

  /** Moves to the first key at or after a place, but never back; returns false if there is none. */
  public boolean advanceTo(StorageKey place) {
    if (!isStarted) {
      step();
    }
    skipTo(place, STEPS_BEFORE_REOPENING);
    return skipElements();
  }

  private boolean skipElements() {
    while (current != null) {
      EntryId id = RecordDecoder.entryAt(current);
      if (id instanceof Key found) {
        key = found;
        return true;
      }
      skipTo(StorageKey.afterKeyOf(id), ELEMENTS_BEFORE_REOPENING);
    }
    return false;
  }

  private void skipTo(StorageKey place, int maxSteps) {
    if (place.compareTo(to) >= 0) {
      current = null;
    }
    for (int steps = 0; isBefore(place); steps++) {
      boolean hasSought = steps == STEPS_BEFORE_SEEK && range.trySeek(place.bytes());
      if (!hasSought && steps == maxSteps) {
        range.close();
        range = disk.records(place, to);
      }
      step();
    }
  }

  /** Whether {@link #advanceTo} would have to read on to reach the place. */
  public boolean isBefore(StorageKey place) {
    return current != null && Arrays.compareUnsigned(current, place.bytes()) < 0;
  }

  private void step() {
    isStarted = true;
    current = range.next() ? range.key() : null;
  }

  public Key key() {
    return key;
  }

  /** What the key's own entry holds; the value of a split string is left out. */
  public StoredRow row() {
    byte[] record = range.value();
    return SplitRecords.isHeader(record)
        ? RecordDecoder.decodeVersions(record)
        : RecordDecoder.decode(record);
  }

  @Override
  public void close() {
    range.close();
  }
}

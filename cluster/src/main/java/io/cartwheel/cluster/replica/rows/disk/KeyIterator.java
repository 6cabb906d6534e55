package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageIterator;

/**
 * Walks the keys of a range, each by its own entry. Skips elements and blocks, however many there
 * are; what comes after a skip is as of a later moment. For one I/O thread.
 */
public final class KeyIterator implements AutoCloseable {
  /**
   * To begin a walk anew costs more than to pass over so many elements, and most collections are
   * small.
   */
  private static final int MAX_PASSED = 256;

  private final Disk disk;
  private final StorageKey to;
  private StorageIterator range;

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
    int passed = 0;
    while (range.next()) {
      EntryId id = RecordDecoder.entryAt(range.key());
      if (id instanceof Key next) {
        key = next;
        return true;
      }
      if (++passed % MAX_PASSED != 0) {
        continue;
      }
      StorageKey after = StorageKey.afterKeyOf(id);
      if (after.compareTo(to) >= 0) {
        return false;
      }
      range.close();
      range = disk.records(after, to);
    }
    return false;
  }

  /**
   * Goes on at a place before the end of the range, if that is after the current key. {@link #next}
   * must follow.
   */
  public void skipTo(StorageKey place) {
    if (place.isAfter(key) && place.compareTo(to) < 0) {
      range.close();
      range = disk.records(place, to);
    }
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

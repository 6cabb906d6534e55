package io.cartwheel.resp.push;

import io.cartwheel.cluster.memory.MemoryAccount;
import io.cartwheel.cluster.ring.EntryId;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The readers of each tracked key. A key is stored once, and each further reader adds one reference
 * to it. There is no index by reader: those that have left are swept out together, once they make
 * up half of the table. Guarded by the lock of {@link Trackers}.
 */
final class TrackingTable {
  /** The map's node and slot, the key's object and array header, and the entry. */
  private static final int KEY_OVERHEAD_BYTES = 128;

  private static final int ARRAY_OVERHEAD_BYTES = 20;
  private static final int REFERENCE_BYTES = 4;
  private static final Reader[] NOBODY = {};
  private static final Comparator<Reader> BY_ID = Comparator.comparingLong(reader -> reader.id);

  /** One key, from its first read to its next change. */
  static final class Entry {
    /** In the order of their ids; replaced, never changed. */
    private Reader[] readers = NOBODY;

    /**
     * Whether the owners have promised to report that change, so that further readers need not ask
     * them. Set without the lock.
     */
    volatile boolean isConfirmed;
  }

  private final MemoryAccount memory;

  /** The oldest first. */
  private Map<EntryId, Entry> entries = new LinkedHashMap<>();

  private long items;
  private long leftItems;

  TrackingTable(MemoryAccount memory) {
    this.memory = memory;
  }

  int keys() {
    return entries.size();
  }

  /** The pairs of a key and a reader. */
  long items() {
    return items - leftItems;
  }

  long sizeBytes() {
    return memory.bytes();
  }

  /** Only if there are keys. */
  EntryId oldest() {
    return entries.keySet().iterator().next();
  }

  boolean contains(EntryId key) {
    return entries.containsKey(key);
  }

  boolean contains(EntryId key, Reader reader) {
    Entry entry = entries.get(key);
    return entry != null && Arrays.binarySearch(entry.readers, reader, BY_ID) >= 0;
  }

  /** The reader must not have left. */
  Entry add(EntryId key, Reader reader) {
    Entry entry = entries.computeIfAbsent(key, any -> new Entry());
    Reader[] before = entry.readers;
    int at = -Arrays.binarySearch(before, reader, BY_ID) - 1;
    if (at >= 0) {
      Reader[] after = before.length == 0 ? reader.alone : Arrays.copyOf(before, before.length + 1);
      System.arraycopy(before, at, after, at + 1, before.length - at);
      after[at] = reader;
      setReaders(key, entry, after);
      count(reader, 1);
    }
    return entry;
  }

  void remove(EntryId key, Reader reader) {
    Entry entry = entries.get(key);
    if (entry != null && !removeIf(key, entry, reader::equals)) {
      entries.remove(key);
    }
  }

  /**
   * Removes a key that has changed.
   *
   * @param spared a connection that stays, with its calls: it may have read the key again since its
   *     write. They get a new entry, because the owners have kept their promise
   * @param toTell takes the other connections
   */
  void take(EntryId key, @Nullable Reader spared, Consumer<ClientCache> toTell) {
    Entry entry = entries.remove(key);
    if (entry == null) {
      return;
    }
    Reader[] readers = entry.readers;
    setReaders(key, entry, NOBODY);
    for (Reader reader : readers) {
      count(reader, -1);
      if (reader.connection == spared && !reader.hasLeft()) {
        add(key, reader);
      } else if (reader.cache != null) {
        toTell.accept(reader.cache);
      }
    }
  }

  /** The connection tracks no more. */
  void leave(Reader connection) {
    connection.cache = null;
    leftItems += connection.items;
    if (leftItems > items / 2) {
      removeEverywhere(Reader::hasLeft);
    }
  }

  void clear() {
    removeEverywhere(any -> true);
  }

  private void removeEverywhere(Predicate<Reader> isRemoved) {
    for (Iterator<Map.Entry<EntryId, Entry>> all = entries.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<EntryId, Entry> next = all.next();
      if (!removeIf(next.getKey(), next.getValue(), isRemoved)) {
        all.remove();
      }
    }
    if (entries.isEmpty()) {
      // A map never gives back its slots.
      entries = new LinkedHashMap<>();
    }
  }

  /** Returns whether the key has readers left. */
  private boolean removeIf(EntryId key, Entry entry, Predicate<Reader> isRemoved) {
    Reader[] kept = new Reader[entry.readers.length];
    int count = 0;
    for (Reader reader : entry.readers) {
      if (isRemoved.test(reader)) {
        count(reader, -1);
      } else {
        kept[count++] = reader;
      }
    }
    if (count < kept.length) {
      setReaders(key, entry, count == 1 ? kept[0].alone : Arrays.copyOf(kept, count));
    }
    return count > 0;
  }

  private void count(Reader reader, int change) {
    reader.connection.items += change;
    items += change;
    leftItems += reader.hasLeft() ? change : 0;
  }

  private void setReaders(EntryId key, Entry entry, Reader[] readers) {
    memory.add(sizeOf(key, readers.length) - sizeOf(key, entry.readers.length));
    entry.readers = readers;
  }

  private static long sizeOf(EntryId key, long readers) {
    long arrayBytes = readers > 1 ? ARRAY_OVERHEAD_BYTES + REFERENCE_BYTES * readers : 0;
    return readers == 0 ? 0 : KEY_OVERHEAD_BYTES + arrayBytes + key.key().length;
  }
}

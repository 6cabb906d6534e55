package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * What a node remembers of its refills across a restart: which replicas have never held all their
 * rows, and how far their streams have come. One small value for the whole node. Safe for use by
 * all threads.
 */
public final class StoredCursors {
  private static final String NAME = "refill-cursors";
  private static final int FORMAT = 1;

  /**
   * Of one partition.
   *
   * @param isEmpty whether the replica has never held all it should
   * @param terms the cursors count only while {@link FullCopies#termsOf} is the same
   * @param places by source; all pages before them are on the disk
   */
  record Entry(boolean isEmpty, long terms, SortedMap<NodeName, StorageKey> places) {}

  private final Memory memory;
  private final long salvages;
  private final SortedMap<Integer, Entry> entries = new TreeMap<>();

  /**
   * Waits for the disk.
   *
   * @param salvages how often the directory has been salvaged; that may remove rows before a cursor
   */
  public StoredCursors(Memory memory, long salvages) {
    this.memory = memory;
    this.salvages = salvages;
    byte[] stored = memory.get(NAME);
    if (stored != null && stored.length > 0 && stored[0] == FORMAT) {
      read(new ByteReader(stored, 1, stored.length - 1));
    }
  }

  private void read(ByteReader in) {
    boolean areIntact = in.readVarint() == salvages;
    for (int left = in.readVarint(Position.SLOTS); left > 0; left--) {
      int partition = in.readVarint(Position.SLOTS - 1);
      Entry entry = new Entry(in.readBoolean(), in.readLong(), new TreeMap<>());
      for (int sources = in.readVarint(Keyspace.MAX_N); sources > 0; sources--) {
        entry.places.put(new NodeName(in.readString()), new StorageKey(in.readBytes()));
      }
      if (!areIntact) {
        entry.places.clear();
      }
      entries.put(partition, entry);
    }
  }

  /** The entries of a shard; for its start, since this waits while another one stores. */
  synchronized SortedMap<Integer, Entry> of(IntPredicate isOfShard) {
    SortedMap<Integer, Entry> some = new TreeMap<>(entries);
    some.keySet().removeIf(partition -> !isOfShard.test(partition));
    return some;
  }

  /**
   * Replaces the entries of a shard. Waits for the disk.
   *
   * @return false if they cannot be stored now
   */
  synchronized boolean put(IntPredicate isOfShard, SortedMap<Integer, Entry> now) {
    entries.keySet().removeIf(isOfShard::test);
    entries.putAll(now);
    ByteWriter out = new ByteWriter().writeByte(FORMAT).writeVarint(salvages);
    out.writeVarint(entries.size());
    entries.forEach((partition, entry) -> {
      out.writeVarint(partition).writeBoolean(entry.isEmpty).writeLong(entry.terms);
      out.writeVarint(entry.places.size());
      entry.places.forEach(
          (source, place) -> out.writeString(source.value()).writeBytes(place.bytes()));
    });
    return memory.tryPut(NAME, out.toByteArray());
  }
}

package io.cartwheel.cluster.replica.rows.cache;

import io.cartwheel.cluster.memory.CacheMemory;
import io.cartwheel.cluster.memory.CacheStats;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.BlockLayout;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The committed rows that have a large value, as objects: a read of one copies nothing, and an edit
 * shares its blocks. All shards of a node use one such cache, because a single value can exceed a
 * shard's part of the memory. Eviction follows the clock algorithm.
 *
 * <p>Safe for use by all threads, and reads take no lock. Only the shard of a key may put or remove
 * its row.
 */
public final class LargeRowCache implements CacheStats {
  /** Large rows may take one part in this many of the memory for cached rows. */
  private static final int SHARE = 2;

  /** The objects around a row. */
  private static final int ENTRY_BYTES = 400;

  /** The other caches make room whenever this one has grown past a multiple of so many bytes. */
  private static final int GROWTH_STEP_BYTES = 256 << 10;

  private static final class Entry {
    final EntryId id;
    final StoredRow row;
    final long turn;
    final long bytes;
    volatile boolean isRead;

    Entry(EntryId id, StoredRow row, long turn, long bytes) {
      this.id = id;
      this.row = row;
      this.turn = turn;
      this.bytes = bytes;
    }
  }

  private final BlockLayout layout;
  private final long rowCacheBytes;
  private final CacheMemory memory;
  private final SharedIndex<Entry> entries;

  /** The next to be evicted comes first. Guarded by this. */
  private final Set<Entry> clock = new LinkedHashSet<>();

  private final LongAdder hits = new LongAdder();
  private volatile long sizeBytes;

  /**
   * @param rowCacheBytes the ceiling of all the node's cached rows, these included
   */
  public LargeRowCache(BlockLayout layout, long rowCacheBytes, CacheMemory memory) {
    this.layout = layout;
    this.rowCacheBytes = rowCacheBytes;
    this.memory = memory;
    this.entries =
        new SharedIndex<>(rowCacheBytes / SHARE / (ENTRY_BYTES + layout.thresholdBytes()));
  }

  BlockLayout layout() {
    return layout;
  }

  /** Whether such a row, of a key or of an element, belongs here. */
  boolean isLarge(Row row) {
    for (int i = 0; i < row.count(); i++) {
      Sibling one = row.sibling(i);
      if (one.hasBlocks() || (layout.isLarge(one.valueBytes()) && !one.isCollection())) {
        return true;
      }
    }
    return false;
  }

  boolean contains(EntryId id) {
    return sizeBytes > 0 && entries.get(id) != null;
  }

  /**
   * Null if the row is not here, or is not to be shown yet.
   *
   * @param shown the last turn of the key's shard whose rows may be shown
   */
  @Nullable StoredRow get(EntryId id, long shown) {
    Entry entry = sizeBytes == 0 ? null : entries.get(id);
    if (entry == null || entry.turn > shown) {
      return null;
    }
    if (!entry.isRead) {
      entry.isRead = true;
    }
    hits.increment();
    return entry.row;
  }

  /** As {@link #get}, for a caller that needs only the versions, which is no reason to keep it. */
  @Nullable StoredRow peek(EntryId id) {
    Entry entry = sizeBytes == 0 ? null : entries.get(id);
    return entry == null ? null : entry.row;
  }

  /** Replaces what was here under the id; a row that exceeds the whole cache only removes that. */
  void put(EntryId id, long turn, StoredRow row) {
    Entry entry =
        new Entry(
            id,
            row,
            turn,
            ENTRY_BYTES + id.key().length + id.element().length + heapBytes(row.row()));
    long limitBytes = limitBytes();
    boolean hasGrown;
    synchronized (this) {
      long before = sizeBytes;
      remove(id);
      if (entry.bytes <= limitBytes) {
        evictDownTo(limitBytes - entry.bytes);
        entries.add(id, entry);
        clock.add(entry);
        sizeBytes += entry.bytes;
      }
      hasGrown = sizeBytes / GROWTH_STEP_BYTES > before / GROWTH_STEP_BYTES;
    }
    if (hasGrown) {
      memory.shrinkAll();
    }
  }

  private long heapBytes(Row row) {
    long bytes = row.sizeBytes();
    for (int i = 0; i < row.count(); i++) {
      Sibling one = row.sibling(i);
      long held = one.hasBlocks() ? one.blocks().heapBytes() : one.valueBytes();
      bytes += memory.footprintOf(held) - one.valueBytes();
    }
    return bytes;
  }

  void remove(EntryId id) {
    if (contains(id)) {
      synchronized (this) {
        Entry entry = entries.get(id);
        if (entry != null) {
          entries.remove(id);
          clock.remove(entry);
          sizeBytes -= entry.bytes;
        }
      }
    }
  }

  /** Evicts what exceeds the limit, which falls as requests take memory. */
  public void shrink() {
    if (sizeBytes > 0) {
      evictDownTo(limitBytes());
    }
  }

  private synchronized void evictDownTo(long bytes) {
    // Readers could otherwise keep the hand going round for ever.
    for (int chances = clock.size(); sizeBytes > bytes; chances--) {
      Entry oldest = clock.iterator().next();
      if (oldest.isRead && chances > 0) {
        oldest.isRead = false;
        clock.remove(oldest);
        clock.add(oldest);
      } else {
        remove(oldest.id);
      }
    }
  }

  private long limitBytes() {
    return Math.min(rowCacheBytes, memory.limitBytes()) / SHARE;
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public long hits() {
    return hits.sum();
  }

  /** The shards' {@link RecordCache}s count them. */
  @Override
  public long misses() {
    return 0;
  }
}

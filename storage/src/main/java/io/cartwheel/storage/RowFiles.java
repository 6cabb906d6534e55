package io.cartwheel.storage;

import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The files below a {@link GuardedStore}, which sees to all else: that nothing is called after
 * {@link #close}, and what becomes of failures. Reads may come from any thread, changes from one at
 * a time. Tables are those with which they were opened.
 */
public interface RowFiles {
  /** The value, null for none; it may be changed by nobody. */
  byte @Nullable [] get(Table table, byte[] key);

  /**
   * As {@link BackingStore#iterate}; keys and values that it hands out may be changed by nobody.
   */
  StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to);

  /** Applies entries, a value of null deletes; until the next {@link #seal} a crash may undo it. */
  void put(Table table, Iterator<WriteBatch.Operation> entries);

  /** All changes are on the disk when this returns, and every opening will find them. */
  void seal() throws IOException;

  /** As {@link BackingStore#approximateSizeBytes}. */
  long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to);

  /** As {@link BackingStore#gauges}. */
  Map<String, Long> gauges();

  /** As {@link BackingStore#diskUsage}. */
  default DiskUsage diskUsage() {
    return DiskUsage.NONE;
  }

  /** As {@link BackingStore#compaction}; each step counts as a change. */
  default Compaction compaction() {
    return Compaction.NONE;
  }

  /** As {@link BackingStore#compactionRoomBytes}. */
  default long compactionRoomBytes() {
    return 0;
  }

  /** As {@link BackingStore#rollback}. */
  default @Nullable Rollback rollback() {
    return null;
  }

  /** Nothing that has been sealed is lost. */
  void close();
}

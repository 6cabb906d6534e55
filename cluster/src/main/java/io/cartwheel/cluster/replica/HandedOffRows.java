package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records the rows that this node drops after handing them to their owners, while the nodes are
 * taking their snapshots for a backup. Such a row can reach its owner after that node's snapshot,
 * and leave this node before its own. Safe for use by all threads.
 */
public final class HandedOffRows implements RowListener {
  /** Beyond this the recording fails, and the backup tries again. */
  private static final long MAX_BYTES = 16 << 20;

  private static final int ENTRY_OVERHEAD_BYTES = 80;

  private final Predicate<EntryId> isForeign;

  /** Null unless it is recording. */
  private volatile @Nullable NavigableMap<byte[], byte[]> rows;

  private long bytes;

  public HandedOffRows(Predicate<EntryId> isForeign) {
    this.isForeign = isForeign;
  }

  public synchronized void start() {
    rows = new TreeMap<>(Arrays::compareUnsigned);
    bytes = 0;
  }

  /** The stored rows by their storage keys; null if they could not all be recorded. */
  public synchronized @Nullable NavigableMap<byte[], byte[]> stop() {
    NavigableMap<byte[], byte[]> recorded = rows;
    rows = null;
    return recorded;
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (rows != null && after.isAbsent() && isForeign.test(id)) {
      record(StorageKey.bytesOf(id), before);
    }
  }

  @Override
  public boolean needsElements(Key key) {
    return rows != null && isForeign.test(key);
  }

  private synchronized void record(byte[] key, StoredRow row) {
    NavigableMap<byte[], byte[]> recorded = rows;
    bytes += ENTRY_OVERHEAD_BYTES + key.length + row.row().sizeBytes();
    if (recorded == null || bytes > MAX_BYTES || !row.row().isWhole()) {
      rows = null;
    } else {
      byte[] earlier = recorded.get(key);
      recorded.put(
          key, RowCodec.encode(earlier == null ? row : row.merge(RowCodec.decode(earlier).row())));
    }
  }
}

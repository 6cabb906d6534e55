package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.RowRange;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Marks for the keys of which nothing is stored but abandoned pages: a walk over the rows would
 * never come to these. The marks lie behind all pages, in the order of their keys.
 */
public final class Orphans {
  private static final byte[] PREFIX = StorageKey.END.bytes();

  private Orphans() {}

  /** Sets a key's mark, or takes it away. */
  public static void mark(WriteBatch batch, Key key, boolean isOrphan) {
    if (isOrphan) {
      batch.put(NodeStore.PAGES, markAt(StorageKey.of(key)), new byte[] {1});
    } else {
      batch.delete(NodeStore.PAGES, markAt(StorageKey.of(key)));
    }
  }

  /** The first of those in a range; on an I/O thread. */
  public static List<Key> between(Disk disk, StorageKey from, StorageKey to, int most) {
    List<Key> keys = new ArrayList<>();
    try (StorageIterator marks = disk.snapshotOfPages(markAt(from), markAt(to))) {
      while (keys.size() < most && marks.next()) {
        byte[] mark = marks.key();
        keys.add(
            Key.of(RecordDecoder.entryAt(Arrays.copyOfRange(mark, PREFIX.length, mark.length))));
      }
    }
    return keys;
  }

  /** Removes the marks of all keys in a range. */
  public static void unmarkAll(BulkWriter writer, RowRange keys) {
    writer.deleteRange(NodeStore.PAGES, markAt(keys.from()), markAt(keys.to()));
  }

  /** The keys whose marks would lie in a range of the table. */
  public static RowRange keysMarkedIn(KeyRange marks) {
    return RowRange.of(keyAt(marks.from()), keyAt(marks.to()));
  }

  private static byte[] keyAt(byte[] bound) {
    return Arrays.compareUnsigned(bound, PREFIX) < 0
        ? new byte[0]
        : Arrays.copyOfRange(bound, PREFIX.length, bound.length);
  }

  private static byte[] markAt(StorageKey storageKey) {
    return ByteBuffer.allocate(PREFIX.length + storageKey.bytes().length)
        .put(PREFIX)
        .put(storageKey.bytes())
        .array();
  }
}

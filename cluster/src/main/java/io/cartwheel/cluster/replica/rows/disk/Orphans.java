package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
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
        keys.add(Key.of(Disk.entryAt(Arrays.copyOfRange(mark, PREFIX.length, mark.length))));
      }
    }
    return keys;
  }

  private static byte[] markAt(StorageKey storageKey) {
    return ByteBuffer.allocate(PREFIX.length + storageKey.bytes().length)
        .put(PREFIX)
        .put(storageKey.bytes())
        .array();
  }
}

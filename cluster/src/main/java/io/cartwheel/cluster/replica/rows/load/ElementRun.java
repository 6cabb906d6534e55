package io.cartwheel.cluster.replica.rows.load;

import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageIterator;
import java.util.Arrays;
import java.util.List;

/**
 * Reads elements of one unpacked key, which are wanted in their order, by one walk: a step costs a
 * fraction of a search. If too many others turn out to lie between them, the rest are searched for
 * after all. On an I/O thread.
 */
final class ElementRun implements AutoCloseable {
  private final Disk disk;
  private final StorageIterator walk;
  private int stepsLeft;

  /** Where the walk stands. */
  private byte[] place = {};

  /**
   * @param ids each {@link #follows} the one before
   */
  ElementRun(Disk disk, List<EntryId> ids) {
    byte[] last = StorageKey.bytesOf(ids.get(ids.size() - 1));
    this.disk = disk;
    this.walk =
        disk.records(
            StorageKey.of(ids.get(0)), new StorageKey(Arrays.copyOf(last, last.length + 1)));
    this.stepsLeft = 2 * ids.size();
  }

  static boolean follows(EntryId id, EntryId before) {
    return Arrays.compareUnsigned(before.element(), id.element()) < 0
        && before instanceof ElementId
        && before.database() == id.database()
        && Arrays.equals(before.key(), id.key());
  }

  /** As {@link Disk#get}, for the next of them. */
  StoredRow get(EntryId id) {
    byte[] wanted = StorageKey.bytesOf(id);
    while (Arrays.compareUnsigned(place, wanted) < 0) {
      if (stepsLeft == 0) {
        return disk.get(id);
      }
      stepsLeft--;
      place = walk.next() ? walk.key() : StorageKey.END.bytes();
    }
    return RecordDecoder.decode(Arrays.equals(place, wanted) ? walk.value() : null);
  }

  @Override
  public void close() {
    walk.close();
  }
}

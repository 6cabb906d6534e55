package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.storage.WriteBatch;
import java.util.Arrays;
import java.util.List;

/**
 * Checks after each batch that a key with pages but no rows is marked as an orphan. Without the
 * mark, a crash before the sweep would leak the pages, but few seeds crash at just that moment.
 */
final class OrphanMarks {
  private static final byte[] MARKS = StorageKey.END.bytes();

  private OrphanMarks() {}

  static void check(LoggedDisk disk, List<WriteBatch.Operation> applied) {
    for (WriteBatch.Operation operation : applied) {
      byte[] page = operation.key();
      if (operation.table().equals(NodeStore.PAGES) && Arrays.compareUnsigned(page, MARKS) < 0) {
        check(disk, Arrays.copyOf(page, page.length - Long.BYTES));
      }
    }
  }

  private static void check(LoggedDisk disk, byte[] place) {
    Key key = Key.of(RecordDecoder.entryAt(place));
    byte[] end = StorageKey.afterKeyOf(key).bytes();
    byte[] mark = new ByteWriter().writeRaw(MARKS).writeRaw(place).finish();
    if (disk.rows(RowProbe.ROWS, place, end).isEmpty()
        && !disk.rows(NodeStore.PAGES, place, end).isEmpty()
        && disk.row(NodeStore.PAGES, mark) == null) {
      throw new Violation(
          key + " has pages, but neither a row nor a mark by which a walk finds them");
    }
  }
}

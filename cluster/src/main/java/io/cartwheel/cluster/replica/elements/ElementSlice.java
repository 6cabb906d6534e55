package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Some of a key's stored elements, dead ones too, which the index does not have.
 *
 * @param until how far they have been looked at
 */
record ElementSlice(List<RowWalk.Found> found, byte[] until, int rowsRead) {
  static final int MAX_ROWS = ClusterThreshold.SLICE_ROWS.standard();
  private static final int MAX_BYTES = 512 << 10;

  /** Picks from the first rows of a range of stored names; {@code wanted} runs on an I/O thread. */
  static void read(
      OpenKey open, byte[] from, byte[] to, Predicate<Row> wanted, Consumer<ElementSlice> then) {
    StorageKey begin = StorageKey.of(ElementId.of(open.key, from));
    StorageKey end = StorageKey.of(ElementId.of(open.key, to));
    ElementPorts ports = open.ports;
    Threshold maxRows = ports.shard().thresholds().get(ClusterThreshold.SLICE_ROWS);
    ports
        .rows()
        .atBoundary(() ->
            ports
                .disk()
                .walk(begin, end, range -> walk(range, to, wanted, maxRows), ports.loop(), then));
  }

  private static ElementSlice walk(
      StorageIterator range, byte[] to, Predicate<Row> wanted, Threshold maxRows) {
    List<RowWalk.Found> found = new ArrayList<>();
    long bytes = 0;
    int rows = 0;
    for (; range.next(); rows++) {
      EntryId id = RecordDecoder.entryAt(range.key());
      if (maxRows.isReachedBy(rows) || bytes >= MAX_BYTES) {
        return new ElementSlice(found, id.element(), rows);
      }
      StoredRow stored = RecordDecoder.decode(range.value());
      bytes += KeyedRow.sizeOf(id, stored.row());
      if (wanted.test(stored.row())) {
        found.add(new RowWalk.Found(id, stored));
      }
    }
    return new ElementSlice(found, to, rows);
  }
}

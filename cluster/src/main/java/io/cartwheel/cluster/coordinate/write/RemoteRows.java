package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The write that merges rows from another site. It waits for its keys like any other, but gives no
 * row a new version, so it can be repeated.
 *
 * @param rows of distinct entries of one partition
 * @param readTime hybrid time before the other site read them
 * @param onMerged gets each merged row just before it is staged
 */
public record RemoteRows(List<KeyedRow> rows, long readTime, BiConsumer<EntryId, Row> onMerged)
    implements Update<byte[]> {
  public List<Key> keys() {
    return rows.stream().map(row -> Key.of(row.entry())).distinct().toList();
  }

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE;
  }

  @Override
  public int valueBytes() {
    return (int) Math.min(Integer.MAX_VALUE, rows.stream().mapToLong(KeyedRow::sizeBytes).sum());
  }

  @Override
  public Codec<byte[]> results() {
    return Codec.BYTES;
  }

  @Override
  public byte[] execute(WorkingSet keys) {
    throw new IllegalStateException("rows of another site are merged, not executed");
  }

  @Override
  public byte[] encode() {
    throw new IllegalStateException("rows of another site are not forwarded");
  }
}

package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.TreeHash;
import java.util.ArrayList;
import java.util.List;

/**
 * What a change of a pack's elements means for the structures that follow a replica's rows. With
 * it, a replica stores a record that it has not decoded. Immutable.
 *
 * <pre>
 * summary = change of the hash tree (8), count, hashes of added IDs (8 each),
 *           removed rows (varint), 100 + change in tombstones (varint), rows (varint),
 *           bytes of names and values (varint), whether a field expires (1), [its expiry in ms (8)]
 * </pre>
 *
 * @param treeChange the exclusive or of the {@link TreeHash} of each changed element, before and
 *     after
 * @param addedIds the {@linkplain EntryId#hash hashes} of the elements that had no row
 * @param removedRows how many elements have lost their row
 * @param moreDeadRows by how much the number of rows without a value has grown; may be negative
 * @param rows how many elements have a row in the new pack
 * @param contentBytes as {@link Pack#contentBytes}, of the new pack
 * @param nextExpiryMillis as {@link Pack#nextExpiryMillis}, of the new pack
 */
public record PackSummary(
    long treeChange,
    List<Long> addedIds,
    int removedRows,
    int moreDeadRows,
    int rows,
    long contentBytes,
    long nextExpiryMillis) {
  static PackSummary of(List<Draft.Made> elements, Pack next) {
    long treeChange = 0;
    List<Long> addedIds = new ArrayList<>(0);
    int removedRows = 0;
    int moreDeadRows = 0;
    for (int i = 0; i < elements.size(); i++) {
      Draft.Made element = elements.get(i);
      long id = element.id().hash();
      Row before = element.before().row();
      Row after = element.after().row();
      treeChange ^= TreeHash.of(id, before) ^ TreeHash.of(id, after);
      if (element.before().isAbsent()) {
        addedIds.add(id);
      }
      removedRows += element.after().isAbsent() ? 1 : 0;
      moreDeadRows += Boolean.compare(isDead(after), isDead(before));
    }
    return new PackSummary(
        treeChange,
        addedIds,
        removedRows,
        moreDeadRows,
        next.entries().size(),
        next.contentBytes(),
        next.nextExpiryMillis());
  }

  private static boolean isDead(Row row) {
    return !row.isEmpty() && !TreeHash.includes(row);
  }

  void write(ByteWriter out) {
    out.writeLong(treeChange)
        .writeList(addedIds, ByteWriter::writeLong)
        .writeVarint(removedRows)
        .writeVarint(Pack.Limits.MAX_ELEMENTS + moreDeadRows)
        .writeVarint(rows)
        .writeVarint(contentBytes)
        .writeBoolean(nextExpiryMillis != Long.MAX_VALUE);
    if (nextExpiryMillis != Long.MAX_VALUE) {
      out.writeLong(nextExpiryMillis);
    }
  }

  static PackSummary read(ByteReader in) {
    return new PackSummary(
        in.readLong(),
        in.readList(ByteReader::readLong),
        readRows(in),
        in.readVarint(2 * Pack.Limits.MAX_ELEMENTS) - Pack.Limits.MAX_ELEMENTS,
        readRows(in),
        in.readVarint(),
        in.readBoolean() ? in.readLong() : Long.MAX_VALUE);
  }

  private static int readRows(ByteReader in) {
    return in.readVarint(Pack.Limits.MAX_ELEMENTS);
  }
}

package io.cartwheel.cluster.replica.salvage;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.replica.rows.disk.BulkWriter;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.replica.rows.disk.SplitRecords;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Brings back the rows that an earlier salvage has removed, from the files that it has set aside.
 * The node may have acknowledged writes since, so the old files cannot simply return. Their rows
 * are merged like those of a stale replica. For the engine of a stopped node; waits for the disk.
 */
public final class OlderRows {
  private final StorageEngine engine;
  private final BulkWriter writer;
  private long changedRows;

  private OlderRows(StorageEngine engine) {
    this.engine = engine;
    this.writer = new BulkWriter(engine);
  }

  /**
   * Merges the ranges that are still lost, and rebuilds their indexes. Can be repeated.
   *
   * @param older all that is readable in the old files
   * @param damage of those files
   * @param noteId random
   * @return how many rows have changed
   */
  public static long merge(StorageEngine engine, BackingStore older, Damage damage, long noteId) {
    List<KeyRange> ranges = lostKeys(engine, damage);
    if (ranges.isEmpty()) {
      return 0;
    }
    OlderRows rows = new OlderRows(engine);
    // The note comes first, so that a start after a crash rebuilds the indexes too.
    List<Damage.Loss> losses =
        ranges.stream().map(range -> new Damage.Loss(NodeStore.ROWS, range)).toList();
    WriteBatch.Operation note =
        new SalvageNote(noteId, new Damage(List.of(), losses, false), true, false).toWrite();
    rows.writer.batch().put(note.table(), note.key(), Objects.requireNonNull(note.value()));
    rows.writer.sync();
    ranges.forEach(range -> rows.mergeRange(older, range));
    rows.writer.sync();
    SalvageRecovery.run(engine);
    return rows.changedRows;
  }

  /** Includes the recorded losses, because a sector that failed then may be readable again. */
  private static List<KeyRange> lostKeys(StorageEngine engine, Damage damage) {
    LostRows recorded =
        Objects.requireNonNullElse(LostRows.read(NodeStore.peek(engine)), LostRows.NONE);
    return SalvageRecovery.wholeKeys(
        Stream.concat(
            recorded.ranges().stream(),
            SalvageRecovery.rowRanges(damage.lostIn(NodeStore.ROWS)).stream()));
  }

  private void mergeRange(BackingStore older, KeyRange range) {
    Key key = null;
    try (StorageIterator rows = older.iterate(NodeStore.ROWS, range.from(), range.to())) {
      while (rows.next()) {
        EntryId entry = RecordDecoder.entryAt(rows.key());
        if (key == null || !Key.of(entry).equals(key)) {
          key = Key.of(entry);
          unpack(key);
        }
        byte[] record = rows.value();
        if (SplitRecords.isBlock(rows.key())) {
          continue;
        }
        if (SplitRecords.isHeader(record)) {
          mergeRow(entry, joined(older, entry));
        } else if (isPack(record) && hasNoRows(key)) {
          writer.batch().put(NodeStore.ROWS, rows.key(), record);
          changedRows += 1 + RecordDecoder.decodePack(record).entries().size();
        } else {
          forEachRow(entry, record, this::mergeRow);
        }
      }
    }
  }

  /** Gives each row of a packed key its own record, atomically, so that rows can merge singly. */
  private void unpack(Key key) {
    byte[] record = engine.get(NodeStore.ROWS, StorageKey.bytesOf(key));
    if (record != null && isPack(record)) {
      WriteBatch batch = writer.batch();
      forEachRow(
          key,
          record,
          (entry, row) ->
              batch.put(NodeStore.ROWS, StorageKey.bytesOf(entry), RowCodec.encode(row)));
      writer.flush();
    }
  }

  private boolean hasNoRows(Key key) {
    try (StorageIterator rows =
        engine.iterate(
            NodeStore.ROWS, StorageKey.bytesOf(key), StorageKey.afterKeyOf(key).bytes())) {
      return !rows.next();
    }
  }

  /** Absent if a block is lost. */
  private static StoredRow joined(BackingStore store, EntryId key) {
    return Objects.requireNonNullElse(SplitRecords.readIfIntact(store, key), StoredRow.ABSENT);
  }

  /** A changed row becomes one record; the {@link SalvageRecovery} deletes its former blocks. */
  private void mergeRow(EntryId entry, StoredRow older) {
    byte[] place = StorageKey.bytesOf(entry);
    byte[] record = engine.get(NodeStore.ROWS, place);
    StoredRow present =
        SplitRecords.isHeader(record) ? joined(engine, entry) : RecordDecoder.decode(record);
    StoredRow merged = present.merge(older.row());
    if (!merged.equals(present)) {
      writer.batch().put(NodeStore.ROWS, place, RowCodec.encode(merged));
      changedRows++;
    }
  }

  private static void forEachRow(
      EntryId entry, byte[] record, BiConsumer<EntryId, StoredRow> action) {
    action.accept(entry, RecordDecoder.decode(record));
    if (isPack(record)) {
      for (Pack.Entry element : RecordDecoder.decodePack(record).entries()) {
        action.accept(ElementId.of(entry, element.name()), element.row());
      }
    }
  }

  private static boolean isPack(byte[] record) {
    return PackCodec.isPack(record, 0, record.length);
  }
}

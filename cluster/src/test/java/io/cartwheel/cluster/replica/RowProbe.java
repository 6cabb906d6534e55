package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.reap.DeadRows;
import io.cartwheel.cluster.replica.hints.HintKey;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.replica.rows.disk.SplitRecords;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Reads what a replica has put on its disk. Not in the kit, because only this package knows the
 * form of a hint.
 */
public final class RowProbe {
  /** Where the rows are. */
  public static final Table ROWS = NodeStore.ROWS;

  /** Where it says which of them are kept for whom. */
  public static final Table HINTS = NodeStore.HINTS;

  private RowProbe() {}

  /** Where an entry is stored. */
  public static byte[] rowKey(EntryId entry) {
    return StorageKey.bytesOf(entry);
  }

  /** A stored hint in words. */
  public static String hint(byte[] stored) {
    return HintKey.id(stored) + " for " + HintKey.target(stored);
  }

  /** The client's key of a stored hint. */
  public static byte[] hintKey(byte[] stored) {
    return HintKey.id(stored).key();
  }

  /** For whom a stored hint is. */
  public static NodeName hintTarget(byte[] stored) {
    return HintKey.target(stored);
  }

  /** When a stored hint was made, by the cluster's clock. */
  public static long hintMadeMillis(byte[] value) {
    return HintKey.hint(value).createdMillis();
  }

  /** The client's key of a stored row. */
  public static byte[] key(byte[] rowKey) {
    return RecordDecoder.entryAt(rowKey).key();
  }

  /** An entry's row, packed or not, on a disk whose records are found by their keys. */
  public static StoredRow row(EntryId id, UnaryOperator<byte[]> records) {
    byte[] own = records.apply(rowKey(Key.of(id)));
    return id instanceof ElementId && isPack(own)
        ? RecordDecoder.decodePack(own).find(id.element())
        : row(joined(rowKey(id), records.apply(rowKey(id)), records));
  }

  /**
   * A record as it would be if no string were split. This does not use the production's reader.
   *
   * @param records finds those of the rows table by their places
   * @throws AssertionError if a block is missing or wrong
   */
  public static byte[] joined(byte[] place, byte[] record, UnaryOperator<byte[]> records) {
    if (!SplitRecords.isHeader(record)) {
      return record;
    }
    SplitRecords.Header header = SplitRecords.Header.decode(record);
    StoredRow versions = header.versions();
    ByteWriter bytes = new ByteWriter();
    for (int i = 0; i < versions.blockCount(); i++) {
      byte[] block = records.apply(SplitRecords.placeOfBlock(place, i));
      if (block == null) {
        throw new AssertionError(RecordDecoder.entryAt(place) + " has lost block " + i);
      }
      bytes.writeRaw(block);
    }
    BlockString value = BlockString.of(bytes.finish(), versions.blockBytes());
    if (value.checksum() != header.checksum()) {
      throw new AssertionError(RecordDecoder.entryAt(place) + " has a block of another version");
    }
    return RowCodec.encode(new StoredRow(versions.row().holding(value), versions.mint()));
  }

  public static boolean isPack(byte[] record) {
    return record != null && PackCodec.isPack(record, 0, record.length);
  }

  /** The rows in a record, null for none, each as it would be stored by itself. */
  public static SortedMap<byte[], byte[]> unpack(byte[] rowKey, byte[] record) {
    SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    if (isPack(record)) {
      Pack pack = RecordDecoder.decodePack(record);
      rows.put(rowKey, RowCodec.encode(pack.head()));
      for (Pack.Entry entry : pack.entries()) {
        EntryId id = ElementId.of(RecordDecoder.entryAt(rowKey), entry.name());
        rows.put(rowKey(id), RowCodec.encode(entry.row()));
      }
    } else if (record != null) {
      rows.put(rowKey, record);
    }
    return rows;
  }

  /** The row, absent where {@code stored} is null. */
  public static StoredRow row(byte[] stored) {
    return RecordDecoder.decode(stored);
  }

  /** Strips all strings that will expire, as a clock far ahead would; returns how many. */
  public static int stripAll(StorageEngine disk) {
    WriteBatch batch = new WriteBatch();
    int count = 0;
    try (StorageIterator rows = disk.iterate(ROWS, null, null)) {
      while (rows.next()) {
        StoredRow stored = row(rows.value());
        Row stripped = new DeadRows(0, 0, 0).stripped(stored.row(), Long.MAX_VALUE);
        count += stripped.equals(stored.row()) ? 0 : 1;
        batch.put(ROWS, rows.key(), RowCodec.encode(new StoredRow(stripped, stored.mint())));
      }
    }
    disk.write(batch, Durability.SYNCED);
    return count;
  }

  /** Whether an entry is one of the summaries of a clean stop, or their mark. */
  public static boolean isSummary(Table table, byte[] key) {
    return table.equals(NodeStore.EXPIRIES) && key[0] == (byte) 0xf0;
  }
}

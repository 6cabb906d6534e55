package io.cartwheel.cluster.replica.rows.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnpackingIteratorTest {
  private final OneShard packed = new OneShard(1);
  private final OneShard unpacked = new OneShard(1);
  private final List<StorageKey> bounds =
      new ArrayList<>(List.of(StorageKey.startOf(0), StorageKey.END));

  @Test
  void everyRange_showsTheSameRowsInBothForms() {
    for (int elements = 0; elements < 4; elements++) {
      store(OneShard.key("k" + elements), elements);
    }

    assertEquals(4 + 6, rows(packed, StorageKey.startOf(0), StorageKey.END).size());
    assertEveryRangeIsTheSame();
  }

  @Test
  void everyRange_showsASplitStringAsOneRow_alsoWithElementsBeforeItsBlocks() {
    for (int elements = 0; elements < 3; elements++) {
      storeSplit(OneShard.key("k" + elements), elements);
    }

    assertEquals(3 + 3, rows(packed, StorageKey.startOf(0), StorageKey.END).size());
    assertEveryRangeIsTheSame();
  }

  private void storeSplit(Key key, int elements) {
    StoredRow whole = packed.overwritten(StoredRow.ABSENT, "ten bytes.");
    BlockString value = whole.row().sibling(0).blocksOf(4);
    ByteWriter header = new ByteWriter();
    SplitRecords.writeHeader(header, new StoredRow(whole.row().holding(value), whole.mint(), 4));
    put(packed, key, header.toByteArray());
    put(unpacked, key, RowCodec.encode(whole));
    addBoundsAround(key);
    for (int i = 0; i < value.blockCount(); i++) {
      EntryId block = RecordDecoder.entryAt(SplitRecords.placeOfBlock(StorageKey.bytesOf(key), i));
      put(packed, block, value.block(i));
      addBoundsAround(block);
    }
    for (byte i = 1; i <= elements; i++) {
      EntryId element = ElementId.of(key, new byte[] {3, i});
      List.of(packed, unpacked).forEach(shard -> put(shard, element, RowCodec.encode(whole)));
      addBoundsAround(element);
    }
  }

  private void addBoundsAround(EntryId id) {
    byte[] place = StorageKey.bytesOf(id);
    bounds.add(new StorageKey(place));
    bounds.add(new StorageKey(Arrays.copyOf(place, place.length + 1)));
  }

  private void assertEveryRangeIsTheSame() {
    for (StorageKey from : bounds) {
      for (StorageKey to : bounds) {
        if (from.compareTo(to) < 0) {
          assertEquals(rows(unpacked, from, to), rows(packed, from, to), from + " to " + to);
        }
      }
    }
  }

  private void store(Key key, int elements) {
    Map<EntryId, StoredRow> rows = new HashMap<>();
    rows.put(key, packed.overwritten(StoredRow.ABSENT, "head"));
    for (byte i = 1; i <= elements; i++) {
      rows.put(ElementId.of(key, new byte[] {3, i}), packed.overwritten(StoredRow.ABSENT, "v"));
    }
    ByteWriter record = new ByteWriter();
    PackCodec.write(record, Pack.EMPTY.with(rows));
    put(packed, key, record.toByteArray());
    bounds.add(StorageKey.afterKeyOf(key));
    rows.forEach((id, row) -> {
      put(unpacked, id, RowCodec.encode(row));
      addBoundsAround(id);
    });
  }

  private static void put(OneShard shard, EntryId id, byte[] record) {
    try (WriteBatch batch = shard.engine.newBatch()) {
      batch.put(NodeStore.ROWS, StorageKey.bytesOf(id), record);
      shard.engine.write(batch, Durability.BUFFERED);
    }
  }

  private static List<String> rows(OneShard shard, StorageKey from, StorageKey to) {
    List<String> rows = new ArrayList<>();
    try (StorageIterator range = shard.disk.snapshot(from, to)) {
      while (range.next()) {
        rows.add(Arrays.toString(range.key()) + Arrays.toString(range.value()));
      }
    }
    return rows;
  }
}

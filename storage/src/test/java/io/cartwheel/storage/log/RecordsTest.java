package io.cartwheel.storage.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.HeapArrays;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import org.junit.jupiter.api.Test;

class RecordsTest {
  private static final byte[] KEY = {1, 2, 3};

  private final Records records = new Records();

  private int add(byte[] value) {
    WriteBatch batch = new WriteBatch();
    batch.put(new Table("rows"), KEY, value);
    WriteBatch.Cursor row = batch.cursor();
    assertTrue(row.next());
    return records.add(0, 0, row);
  }

  @Test
  void rowLongerThanAPage_countsWithAllItsBytes_whateverFollows() {
    byte[] large = new byte[3 << 20];
    int place = add(large);
    int next = add(new byte[] {7});
    assertTrue(records.sizeBytes() > large.length, records.sizeBytes() + " bytes");
    assertEquals(large.length, records.valueBytes(place));
    assertArrayEquals(new byte[] {7}, records.value(next));
    records.clear();
    assertEquals(0, records.sizeBytes());
  }

  @Test
  void longRows_takeThePlaceOfUnusedPages() {
    for (int i = 0; i < 12; i++) {
      add(new byte[1_000_000]);
    }
    records.clear();

    add(new byte[5 << 20]);
    add(new byte[5 << 20]);

    assertTrue(records.capacityBytes() < 13 << 20, records.capacityBytes() + " bytes");
    records.clear();
    assertEquals(2 * ((1 << 20) - HeapArrays.HEADER_BYTES), records.capacityBytes());
  }
}

package io.cartwheel.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Many keys that begin alike, as those of one collection do. */
class TableBufferTest {
  private static final Table TABLE = new Table("t");

  @Test
  void hash_dependsOnEachByte_ofKeysOfAnyLength() {
    for (int length = 1; length <= 24; length++) {
      for (int at = 0; at < length; at++) {
        Set<Integer> hashes = new HashSet<>();
        byte[] key = new byte[length];
        for (int value = 0; value < 256; value++) {
          key[at] = (byte) value;
          hashes.add(TableBuffer.hash(put(key, key)));
        }
        assertTrue(hashes.size() > 250, hashes.size() + " for byte " + at + " of " + length);
      }
    }
  }

  @Test
  void snapshotsOfALongChain_showTheirOwnMoments_inWhateverOrderTheyAreWalked() {
    SplittableRandom random = new SplittableRandom(1);
    TableBuffer buffer = new TableBuffer(new Records());
    TreeMap<Integer, Integer> model = new TreeMap<>();
    List<Runnable> checks = new ArrayList<>();
    for (int step = 1; step <= 10_000; step++) {
      int key = random.nextInt(2_000);
      WriteBatch.Cursor row = put(bytes(key), bytes(step));
      buffer.put(row, TableBuffer.hash(row), true);
      model.put(key, step);
      if (step % 50 == 0) {
        int to = key + random.nextInt(500);
        TableBuffer.Walk walk = buffer.snapshot(bytes(key), bytes(to));
        List<Integer> expected = List.copyOf(model.subMap(key, to).values());
        checks.add(() -> assertEquals(expected, values(walk)));
      }
      if (checks.size() == 5) {
        checks.remove(random.nextInt(5)).run();
      }
    }
  }

  private static List<Integer> values(TableBuffer.Walk walk) {
    List<Integer> values = new ArrayList<>();
    while (walk.next()) {
      values.add(ByteBuffer.wrap(walk.value()).getInt());
    }
    return values;
  }

  private static WriteBatch.Cursor put(byte[] key, byte[] value) {
    WriteBatch batch = new WriteBatch();
    batch.put(TABLE, key, value);
    WriteBatch.Cursor row = batch.cursor();
    row.next();
    return row;
  }

  private static byte[] bytes(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}

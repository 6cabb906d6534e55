package io.cartwheel.cluster.version;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeAll;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class StringPatchTest {
  private static final int BLOCK_BYTES = 16;

  private final SplittableRandom random = new SplittableRandom(1);
  private final byte[] bytes = randomBytes(200);
  private final BlockString value = BlockString.of(bytes, BLOCK_BYTES);
  private final Row before = Row.of(sibling(1, bytes));

  @Test
  void anyEdits_areRebuiltFromTheBase() {
    for (int round = 0; round < 500; round++) {
      BlockString edited = value;
      for (int edits = random.nextInt(4); edits > 0; edits--) {
        edited = edited.with(random.nextInt(400), randomBytes(random.nextInt(20)));
      }
      Row after = rowOf(edited);

      StringPatch patch = throughBytes(StringPatch.between(before, after));

      Row rebuilt = patch.apply(after.versionsOnly(), patch.baseIn(before));
      assertEquals(after, rebuilt);
      assertArrayEquals(edited.toBytes(), rebuilt.sibling(0).value());
    }
  }

  @Test
  void onlyChangedBytesAreSent_notTheirBlocksOrPadding() {
    byte[] flipped = {(byte) ~bytes[37]};

    StringPatch patch =
        StringPatch.between(before, rowOf(value.with(37, flipped).with(9_000, new byte[1])));

    assertEquals(List.of(new StringPatch.Range(37, flipped)), patch.ranges());
    assertEquals(9_001, patch.length());
    assertEquals(List.of(), StringPatch.between(before, rowOf(value)).ranges());
  }

  @Test
  void baseWithOtherBytes_failsTheChecksum() {
    Row after = rowOf(value.with(0, new byte[] {1, 2}));
    StringPatch patch = StringPatch.between(before, after);
    byte[] rotten = bytes.clone();
    rotten[150] ^= 4;

    assertNull(patch.apply(after.versionsOnly(), sibling(1, rotten)));
    assertNull(patch.baseIn(Row.of(sibling(3, bytes))));
    assertNull(patch.baseIn(Row.of(sibling(1, bytes).stripped())));
  }

  @Test
  void overwrite_shorterString_andLargeChange_areSentWhole() {
    assertNull(StringPatch.between(before, Row.of(sibling(2, bytes))));
    assertNull(StringPatch.between(before, rowOf(BlockString.of(value.read(0, 199), BLOCK_BYTES))));
    assertNull(StringPatch.between(before, rowOf(value.with(0, randomBytes(150)))));
    assertNull(StringPatch.between(before.versionsOnly(), rowOf(value)));
  }

  @Test
  void rangeBeyondTheEnd_isMalformed() {
    List<StringPatch.Range> ranges = List.of(new StringPatch.Range(9, new byte[2]));

    assertThrows(
        MalformedException.class,
        () -> throughBytes(new StringPatch(new Dot(7, 1), 4, 10, 0, ranges)));
  }

  @Test
  void merge_carriesPatchesBesideWholeRows() {
    Row after = rowOf(value.with(5, new byte[] {1, 2, 3}));
    List<KeyedRow> rows =
        List.of(
            new KeyedRow(
                TestUpdates.key("{k}a"), after.versionsOnly(), StringPatch.between(before, after)),
            new KeyedRow(TestUpdates.key("{k}b"), before));
    Merge merge = new Merge(1, 2, 3, rows, 4, false, null, false, List.of());
    MergeAll all = new MergeAll(9, List.of(merge.as(0), merge));

    assertEquals(merge, Wire.message(Wire.bytes(merge)));
    assertEquals(all, Wire.message(Wire.bytes(all)));
    assertTrue(Wire.bytes(merge).length <= merge.batchedBytes());
  }

  private static StringPatch throughBytes(StringPatch patch) {
    ByteWriter out = new ByteWriter();
    patch.write(out);
    return StringPatch.read(new ByteReader(out.finish()));
  }

  private Row rowOf(BlockString edited) {
    return Row.of(sibling(2, bytes).holding(edited));
  }

  private static Sibling sibling(long counter, byte[] value) {
    return new Sibling(
        new Dot(7, counter),
        counter,
        Sibling.NO_EXPIRY,
        Sibling.STRING,
        Sibling.Form.VALUE,
        value,
        new RequestId(1, counter),
        true);
  }

  private byte[] randomBytes(int length) {
    byte[] drawn = new byte[length];
    random.nextBytes(drawn);
    return drawn;
  }
}

package io.cartwheel.cluster.version;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockStringTest {
  private record Version(BlockString string, byte[] bytes) {}

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 16, 4_096})
  void randomEdits_agreeWithAnArray_andLeaveEarlierVersionsAlone(int blockBytes) {
    for (int seed = 0; seed < 20; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      byte[] first = someBytes(random, random.nextInt(seed % 2 == 0 ? 20 : 2_000));
      List<Version> all = new ArrayList<>();
      all.add(new Version(BlockString.of(first.clone(), blockBytes), first));
      for (int edit = 0; edit < 40; edit++) {
        Version before = all.get(Math.max(0, all.size() - 1 - random.nextInt(2)));
        Version after = edited(before, random);
        all.add(after);
        check(after, all.get(random.nextInt(all.size())), random, "seed " + seed);
      }
      all.forEach(one -> assertArrayEquals(one.bytes, one.string.read(0, one.bytes.length)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 16})
  void randomEditsOfAPartialString_giveTheSameBytesAndChecksum(int blockBytes) {
    for (int seed = 0; seed < 20; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      byte[] first = someBytes(random, 1 + random.nextInt(500));
      BlockSource source = new Source(BlockString.of(first, blockBytes));
      Version partial = new Version(BlockString.partial(source), first);
      for (int edit = 0; edit < 10; edit++) {
        partial = edited(partial, random);

        BlockString whole = BlockString.of(partial.bytes, blockBytes);
        assertEquals(whole.checksum(), partial.string.checksum(), "seed " + seed);
        assertArrayEquals(partial.bytes, partial.string.toBytes(), "seed " + seed);
        assertArrayEquals(partial.bytes, partial.string.completedBy(first).toBytes());
      }
    }
  }

  private record Source(BlockString whole) implements BlockSource {
    @Override
    public int length() {
      return whole.length();
    }

    @Override
    public int blockBytes() {
      return whole.blockBytes();
    }

    @Override
    public void expect(int from, int to) {}

    @Override
    public byte[] block(int index) {
      return whole.block(index);
    }

    @Override
    public long checksum() {
      return whole.checksum();
    }
  }

  private static Version edited(Version before, SplittableRandom random) {
    int at = random.nextInt(before.bytes.length + (random.nextInt(8) == 0 ? 300 : 1));
    byte[] part = someBytes(random, random.nextInt(40));
    byte[] bytes = Arrays.copyOf(before.bytes, Math.max(before.bytes.length, at + part.length));
    System.arraycopy(part, 0, bytes, at, part.length);
    return new Version(before.string.with(at, part), bytes);
  }

  private static void check(Version one, Version other, SplittableRandom random, String seed) {
    int blockBytes = one.string.blockBytes();
    assertArrayEquals(one.bytes, one.string.toBytes(), seed);
    int from = random.nextInt(one.bytes.length + 1);
    assertArrayEquals(
        Arrays.copyOfRange(one.bytes, from, from + 50), one.string.read(from, 50), seed);
    assertEquals(BlockString.of(one.bytes, blockBytes).checksum(), one.string.checksum(), seed);
    int[] differing =
        IntStream.range(0, one.string.blockCount())
            .filter(i -> !Arrays.equals(block(one, i), block(other, i)))
            .toArray();
    assertArrayEquals(differing, one.string.changedSince(other.string), seed);
    boolean areEqual = Arrays.equals(one.bytes, other.bytes);
    assertEquals(areEqual, one.string.equals(other.string), seed);
    assertEquals(areEqual, one.string.checksum() == other.string.checksum(), seed);
  }

  private static byte[] block(Version of, int index) {
    int blockBytes = of.string.blockBytes();
    int from = Math.min(of.bytes.length, index * blockBytes);
    return Arrays.copyOfRange(of.bytes, from, Math.min(of.bytes.length, from + blockBytes));
  }

  /** Many are zeros, as in a bitmap. */
  private static byte[] someBytes(SplittableRandom random, int count) {
    byte[] bytes = new byte[count];
    for (int i = 0; i < count; i++) {
      bytes[i] = (byte) (random.nextBoolean() ? 0 : random.nextInt());
    }
    return bytes;
  }

  @Test
  void checksum_tellsSwappedBlocksApart() {
    assertNotEquals(
        BlockString.of(new byte[] {1, 2, 3, 4}, 2).checksum(),
        BlockString.of(new byte[] {3, 4, 1, 2}, 2).checksum());
  }

  @Test
  void uneditedString_isItsArray_andReadersOfAnEditedOneShareACopy() {
    byte[] bytes = new byte[100_000];
    assertSame(bytes, BlockString.of(bytes).toBytes());
    BlockString edited = BlockString.of(bytes).with(5, new byte[] {1});
    assertSame(edited.toBytes(), edited.toBytes());
  }

  @Test
  void heapBytes_countTheBase_untilEveryBlockHasBeenEdited() {
    int length = 1 << 20;
    BlockString most = BlockString.of(new byte[length]).with(0, new byte[length - 5_000]);
    assertTrue(most.heapBytes() > 1.9 * length);
    assertTrue(most.with(length - 1, new byte[1]).heapBytes() < 1.1 * length);
  }

  @Test
  void siblingInBlocks_isEncodedAsAnyOther() {
    BlockString blocks = BlockString.of(new byte[] {1, 2, 3}, 2).with(9, new byte[] {4});
    Row row = Row.of(holding(blocks));

    Row decoded = RowCodec.decode(RowCodec.encode(new StoredRow(row, null))).row();

    assertArrayEquals(new byte[] {1, 2, 3, 0, 0, 0, 0, 0, 0, 4}, decoded.sibling(0).value());
    assertEquals(row, decoded);
  }

  @Test
  void layout_keepsOnlyLargeStringsInBlocks_ofItsOwnSize() {
    BlockLayout layout = new BlockLayout(4, 8);
    assertFalse(layout.applyTo(holding(BlockString.of(new byte[8]))).hasBlocks());
    assertEquals(4, layout.applyTo(holding(BlockString.of(new byte[9]))).blocks().blockBytes());
  }

  private static Sibling holding(BlockString blocks) {
    RequestId request = new RequestId(1, 1);
    return new Sibling(
            new Dot(1, 1), 1, 0, Sibling.STRING, Sibling.Form.OMITTED, null, request, true)
        .holding(blocks);
  }
}

package io.cartwheel.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeltaTest {
  @Test
  void anyEdit_survivesTheRoundTrip() {
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      // Small alphabets make many false and overlapping matches.
      int alphabet = 1 << random.nextInt(9);
      byte[] source = bytes(random, random.nextInt(300), alphabet);
      ByteWriter target = new ByteWriter();
      for (int edits = random.nextInt(6); edits > 0; edits--) {
        int from = random.nextInt(source.length + 1);
        target.writeRaw(source, from, random.nextInt(source.length - from + 1));
        target.writeRaw(bytes(random, random.nextInt(4), alphabet));
      }
      byte[] delta = Delta.encode(source, target.buffer(), target.size());
      assertArrayEquals(target.toByteArray(), Delta.apply(source, delta), "seed " + seed);
    }
  }

  @Test
  void amongEqualValues_aDeletedRecordCostsFewBytes() {
    StringBuilder source = new StringBuilder();
    StringBuilder target = new StringBuilder();
    for (int i = 1_000; i < 3_000; i++) {
      String record = "key:" + i + "x".repeat(120);
      source.append(record);
      target.append(i % 100 == 0 ? "" : record);
    }
    byte[] delta =
        Delta.encode(
            source.toString().getBytes(UTF_8), target.toString().getBytes(UTF_8), target.length());
    assertTrue(delta.length < 20 * 50, delta.length + " bytes for 20 deletions");
  }

  @Test
  void copyFromBeyondTheSource_isMalformed() {
    byte[] delta = Delta.encode(new byte[64], new byte[64], 64);
    assertThrows(MalformedException.class, () -> Delta.apply(new byte[63], delta));
  }

  private static byte[] bytes(Random random, int length, int alphabet) {
    ByteWriter out = new ByteWriter();
    random.ints(length, 0, alphabet).forEach(out::writeByte);
    return out.finish();
  }
}

package io.cartwheel.cluster.request;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class EditedStringTest {
  @Test
  void randomEdits_agreeWithAnArray_alsoBeyondTheLongestChain() {
    SplittableRandom random = new SplittableRandom(1);
    byte[] model = {};
    EditedString edited = EditedString.of(model);
    for (int i = 0; i < 3_000; i++) {
      byte[] part = new byte[1 + random.nextInt(8)];
      random.nextBytes(part);
      int at = random.nextInt(model.length + 20);
      edited = edited.with(at, part);
      model = Arrays.copyOf(model, Math.max(model.length, at + part.length));
      System.arraycopy(part, 0, model, at, part.length);
      int from = random.nextInt(model.length);
      assertArrayEquals(Arrays.copyOfRange(model, from, from + 16), edited.read(from, 16));
    }
    assertArrayEquals(model, edited.toBytes());
  }

  @Test
  void edit_leavesTheEarlierStringAsItWas() {
    EditedString before = EditedString.of(new byte[] {1, 2});
    assertArrayEquals(new byte[] {1, 7, 8}, before.with(1, new byte[] {7, 8}).toBytes());
    assertArrayEquals(new byte[] {1, 2}, before.toBytes());
  }
}

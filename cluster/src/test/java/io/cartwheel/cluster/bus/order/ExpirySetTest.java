package io.cartwheel.cluster.bus.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Key;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExpirySetTest {
  private static Key key(int database, String name) {
    return new Key(database, name.getBytes(UTF_8));
  }

  @Test
  void entries_differByKeyDatabaseAndDeadline() {
    ExpirySet set = new ExpirySet(0);

    assertTrue(set.add(key(0, "a"), 1));
    assertTrue(set.add(key(0, "b"), 1));
    assertTrue(set.add(key(1, "a"), 1));
    assertTrue(set.add(key(0, "a"), 2));
    assertFalse(set.add(key(0, "a"), 1));
    assertTrue(set.remove(key(0, "b"), 1));
    assertFalse(set.contains(key(0, "b"), 1));
    assertTrue(set.contains(key(0, "a"), 1));
  }

  @Test
  void fullSet_displacesItsOldestEntry() {
    ExpirySet set = new ExpirySet(0);
    long deadline = 1;
    while (set.hasRoomFor(key(0, "a"), deadline)) {
      set.add(key(0, "a"), deadline++);
    }

    set.add(key(0, "a"), deadline);

    assertFalse(set.contains(key(0, "a"), 1));
    for (; deadline > 1; deadline--) {
      assertTrue(set.remove(key(0, "a"), deadline));
    }
    assertTrue(set.isEmpty());
  }

  @Test
  void setThatIsAFifthFull_keepsAllKeysOfOneSlotAndDeadline() {
    ExpirySet set = new ExpirySet(5 * 10_000 * Long.BYTES);

    IntStream.range(0, 10_000).forEach(i -> set.add(key(0, "{tag}" + i), 7));

    assertEquals(
        10_000,
        IntStream.range(0, 10_000).filter(i -> set.contains(key(0, "{tag}" + i), 7)).count());
  }
}

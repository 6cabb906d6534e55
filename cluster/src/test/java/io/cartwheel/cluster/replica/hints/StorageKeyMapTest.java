package io.cartwheel.cluster.replica.hints;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.ring.StorageKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StorageKeyMapTest {
  private static final int VALUE_BYTES = 5;
  private static final int PLACES = 20 * StorageKeyMap.PAGE_ENTRIES;

  private final StorageKeyMap map = new StorageKeyMap(VALUE_BYTES);
  private final NavigableMap<StorageKey, byte[]> model = new TreeMap<>();
  private final SplittableRandom random = new SplittableRandom(1);

  /** With few positions many places share one, as the elements of a key do. */
  @ParameterizedTest
  @ValueSource(ints = {1, 7, PLACES})
  void whileItGrowsAndShrinks_isLikeATreeMap(int positions) {
    List<StorageKey> places = places(positions);
    for (int putPercent : new int[] {90, 50, 5, 70}) {
      for (int step = 0; step < 10 * PLACES; step++) {
        change(places.get(random.nextInt(PLACES)), random.nextInt(100) < putPercent);
        StorageKey other = places.get(random.nextInt(PLACES));
        assertArrayEquals(model.get(other), map.get(other));
        assertEquals(model.higherKey(other), map.next(other));
        assertEquals(model.size(), map.size());
      }
      List<byte[]> values = new ArrayList<>();
      map.forEachValue(values::add);
      assertArrayEquals(model.values().toArray(), values.toArray());
    }
    while (!model.isEmpty()) {
      assertEquals(model.firstKey(), map.next(null));
      change(random.nextBoolean() ? model.firstKey() : model.lastKey(), false);
    }
    assertNull(map.next(null));
  }

  private void change(StorageKey storageKey, boolean isPut) {
    if (isPut) {
      byte[] value = bytes(VALUE_BYTES);
      model.put(storageKey, value);
      map.put(storageKey, value);
    } else {
      assertArrayEquals(model.remove(storageKey), map.remove(storageKey));
    }
  }

  /** All around the ring, from its very beginning; a few are long. */
  private List<StorageKey> places(int positions) {
    List<StorageKey> places = new ArrayList<>(List.of(StorageKey.startOf(0)));
    while (places.size() < PLACES) {
      long position = Long.divideUnsigned(-1, positions) * random.nextInt(positions);
      byte[] rest = bytes(random.nextInt(random.nextInt(100) == 0 ? 10_000 : 20));
      places.add(
          new StorageKey(
              ByteBuffer.allocate(Long.BYTES + rest.length).putLong(position).put(rest).array()));
    }
    return places;
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}

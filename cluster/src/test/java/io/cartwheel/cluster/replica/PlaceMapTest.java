package io.cartwheel.cluster.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.ring.Place;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlaceMapTest {
  private static final int VALUE_BYTES = 5;
  private static final int PLACES = 20 * PlaceMap.PAGE_ENTRIES;

  private final PlaceMap map = new PlaceMap(VALUE_BYTES);
  private final NavigableMap<Place, byte[]> model = new TreeMap<>();
  private final SplittableRandom random = new SplittableRandom(1);

  /** With few positions many places share one, as the elements of a key do. */
  @ParameterizedTest
  @ValueSource(ints = {1, 7, PLACES})
  void whileItGrowsAndShrinks_isLikeATreeMap(int positions) {
    List<Place> places = places(positions);
    for (int putPercent : new int[] {90, 50, 5, 70}) {
      for (int step = 0; step < 10 * PLACES; step++) {
        change(places.get(random.nextInt(PLACES)), random.nextInt(100) < putPercent);
        Place other = places.get(random.nextInt(PLACES));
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

  private void change(Place place, boolean isPut) {
    if (isPut) {
      byte[] value = bytes(VALUE_BYTES);
      model.put(place, value);
      map.put(place, value);
    } else {
      assertArrayEquals(model.remove(place), map.remove(place));
    }
  }

  /** All around the ring, from its very beginning; a few are long. */
  private List<Place> places(int positions) {
    List<Place> places = new ArrayList<>(List.of(Place.startOf(0)));
    while (places.size() < PLACES) {
      long position = Long.divideUnsigned(-1, positions) * random.nextInt(positions);
      byte[] rest = bytes(random.nextInt(random.nextInt(100) == 0 ? 10_000 : 20));
      places.add(
          new Place(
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

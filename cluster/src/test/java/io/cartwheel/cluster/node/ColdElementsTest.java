package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.version.Sibling;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A collection is larger than the memory for rows. */
class ColdElementsTest extends OneCollection {
  private static final int FIELDS = 2_000;

  /** The versions and the index of all fields fit, and a third of their rows. */
  private static final int CACHE_BYTES = 600_000;

  private static final int AMPLE_BYTES = 64 << 20;

  @Test
  void fields_areOverwrittenWithoutBeingRead_byEachReplica() {
    start(3, CACHE_BYTES, AMPLE_BYTES);
    put(0, FIELDS, 1);
    List<Integer> before = gets();

    put(0, FIELDS, 2);

    assertEquals(before, gets());
    assertEquals(List.of(2), show(1, ColdElementsTest::values));
    assertEquals(FIELDS, size(2));
  }

  @Test
  void aFieldThatIsOverwrittenAndRemovedInOneStep_leavesTheIndex() {
    start(3, CACHE_BYTES, AMPLE_BYTES);
    put(0, FIELDS, 1);

    write(key -> {
      fields(key).put(field(0, 2));
      fields(key).remove(name(0));
    });

    assertEquals(FIELDS - 1, size(0));
  }

  @Test
  void aFieldThatExpires_isRead_soThatItsDeadlineGoesWithIt() {
    start(3, CACHE_BYTES, AMPLE_BYTES);
    write(key ->
        fields(key).put(new Element(name(0), new byte[1], key.execution().nowMillis() + 9_000)));
    put(1, FIELDS, 1);

    put(0, 1, 1);
    cluster.time.advanceMillis(10_000);

    assertEquals(FIELDS, size(0));
    assertEquals(Sibling.NO_EXPIRY, (long) show(0, key -> fields(key).get(name(0)).expiryMillis()));
  }

  @Test
  void aSnapshot_keepsTheOldValues_alsoOfWhatItsOwnStepHasOverwritten() {
    start(1, CACHE_BYTES, AMPLE_BYTES);
    put(0, FIELDS, 1);

    long snapshot =
        run(
            0,
            Kind.READ_MODIFY_WRITE,
            key -> {
              fields(key).put(field(0, 2));
              return key.snapshot();
            });
    put(0, FIELDS, 2);

    assertEquals(
        List.of(1), show(0, key -> values(key.ofSnapshot(snapshot, key.execution().nowMillis()))));
  }

  @Test
  void aSnapshotThatGoesInTheMidstOfAChange_takesNoPageWithIt() {
    start(1, 0, 100_000);
    put(0, FIELDS, 1);
    int size = FIELDS;

    for (int round = 0; round < 8; round++) {
      long snapshot = query(0, Draft::snapshot);
      while (show(0, key -> key.ofSnapshot(snapshot, 0) != null)) {
        put(size, ++size, 2);
      }
    }
    nodes.get(0).kill();
    nodes.get(0).start();

    Function<Draft, Long> byRanks =
        key ->
            LongStream.range(0, fields(key).size())
                .mapToObj(
                    rank -> ByteBuffer.wrap(fields(key).byName().names(rank, rank + 1).get(0)))
                .distinct()
                .count();
    assertEquals(size, show(0, byRanks));
  }

  @Test
  void newItemsOfALongList_areNotSearchedFor_thoughNoFilterHasRoomForThem() {
    start(3, 40_000, AMPLE_BYTES);
    push(0, 5_000);
    List<Integer> before = gets();

    push(5_000, 7_000);

    assertEquals(before, gets());
  }

  private void push(int from, int to) {
    for (int next = from; next < to; next += 100) {
      int first = next;
      write(key ->
          IntStream.range(first, first + 100)
              .forEach(i -> key.elements(ElementKind.ITEM).put(new Element(name(i), new byte[1]))));
    }
    cluster.time.advanceMillis(10);
  }

  /** Gives fields a value that begins with this byte. */
  private void put(int from, int to, int value) {
    for (int next = from; next < to; next += 20) {
      int first = next;
      write(key ->
          IntStream.range(first, Math.min(to, first + 20))
              .forEach(i -> fields(key).put(field(i, value))));
    }
    cluster.time.advanceMillis(10);
  }

  private static Element field(int number, int value) {
    byte[] bytes = new byte[300];
    bytes[0] = (byte) value;
    return new Element(name(number), bytes);
  }

  /** The different bytes with which its values begin. */
  private static List<Integer> values(Draft key) {
    return fields(key).byName().range(0, FIELDS).stream()
        .map(field -> (int) field.value()[0])
        .distinct()
        .toList();
  }

  private List<Integer> gets() {
    return nodes.stream().map(node -> node.disk.gets.get()).toList();
  }
}

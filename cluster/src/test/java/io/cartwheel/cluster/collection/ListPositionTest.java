package io.cartwheel.cluster.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.version.RequestId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class ListPositionTest {
  private static final int WALKS = Tier.size(2_000, 10_000, 40_000);
  private static final long[] PROCESSES = {
    Long.MIN_VALUE, Long.MAX_VALUE, Long.MAX_VALUE - 1, -1, 0, 0x5eed_0123_4567_89abL
  };

  private interface Naming {
    List<byte[]> between(
        byte @Nullable [] left,
        byte @Nullable [] right,
        RequestId request,
        long firstSerial,
        int count);
  }

  @Test
  void replicasThatPushInsertPopAndMerge_keepEachItemWhereItWasPut() {
    assertEquals(OptionalLong.empty(), failingSeed(ListPosition::between));
  }

  @Test
  void mutantThatOnlyAppendsToTheLeftNeighbour_isCaught() {
    Naming mutant =
        (left, right, request, serial, count) -> {
          if (left == null || right == null) {
            return ListPosition.between(left, right, request, serial, count);
          }
          return ListPosition.between(null, null, request, serial, count).stream()
              .map(suffix ->
                  ByteBuffer.allocate(left.length + suffix.length).put(left).put(suffix).array())
              .toList();
        };
    assertTrue(failingSeed(mutant).isPresent());
  }

  @Test
  void mutantThatLeavesOutTheProcess_isCaught() {
    Naming mutant =
        (left, right, request, serial, count) ->
            ListPosition.between(left, right, new RequestId(0, request.sequence()), serial, count);
    assertTrue(failingSeed(mutant).isPresent());
  }

  @Test
  void concurrentPushesOfSeveralItems_doNotInterleave() {
    List<byte[]> one = ListPosition.between(null, null, new RequestId(1, 7), 0, 300);
    List<byte[]> other = ListPosition.between(null, null, new RequestId(2, 7), 0, 300);
    assertTrue(Arrays.compareUnsigned(one.get(299), other.get(0)) < 0);
  }

  @Test
  void namesStayShort_atTheEndsAndBesideOneItem() {
    assertTrue(longestOf2000(size -> 0) <= 18);
    assertTrue(longestOf2000(size -> size) <= 18);
    assertTrue(longestOf2000(size -> Math.min(size, 1)) <= 32);
    assertTrue(longestOf2000(size -> Math.max(size - 1, 0)) <= 32);
  }

  @Test
  void insertsBetweenTheLastTwo_addLessThanThreeBitsEach() {
    assertTrue(longestOf2000(size -> size / 2) < 2_000 * 3 / Byte.SIZE);
  }

  private static int longestOf2000(IntUnaryOperator indexBySize) {
    List<byte[]> list = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      insert(
          ListPosition::between,
          list,
          indexBySize.applyAsInt(i),
          new RequestId(Long.MIN_VALUE / 3, i),
          1);
    }
    assertTrue(ascends(list));
    return list.stream().mapToInt(name -> name.length).max().orElseThrow();
  }

  private static OptionalLong failingSeed(Naming naming) {
    return LongStream.range(0, WALKS)
        .filter(seed -> !walk(naming, new SplittableRandom(seed)))
        .findFirst();
  }

  /** Whether every name was new, and fell between its neighbours. */
  private static boolean walk(Naming naming, SplittableRandom random) {
    List<List<byte[]>> replicas = List.of(new ArrayList<>(), new ArrayList<>());
    Set<byte[]> made = new TreeSet<>(Arrays::compareUnsigned);
    Set<byte[]> popped = new TreeSet<>(Arrays::compareUnsigned);
    long[] sequences = new long[2];
    int firstProcess = random.nextInt(PROCESSES.length - 1);
    boolean isAtOneSpot = random.nextBoolean();
    for (int steps = random.nextInt(4, 80); steps > 0; steps--) {
      int at = random.nextInt(2);
      List<byte[]> list = replicas.get(at);
      int choice = random.nextInt(10);
      if (choice == 0) {
        for (List<byte[]> replica : replicas) {
          replica.clear();
          made.stream().filter(name -> !popped.contains(name)).forEach(replica::add);
        }
      } else if (choice == 1 && !list.isEmpty()) {
        popped.add(list.remove(0));
      } else {
        int inside = isAtOneSpot ? Math.min(1, list.size()) : random.nextInt(list.size() + 1);
        int index = choice == 2 ? 0 : choice == 3 ? list.size() : inside;
        RequestId request = new RequestId(PROCESSES[firstProcess + at], sequences[at]++);
        List<byte[]> names = insert(naming, list, index, request, random.nextInt(1, 4));
        if (!ascends(list) || names.stream().anyMatch(made::contains)) {
          return false;
        }
        made.addAll(names);
      }
    }
    return true;
  }

  private static List<byte[]> insert(
      Naming naming, List<byte[]> list, int index, RequestId request, int count) {
    List<byte[]> names =
        naming.between(
            index == 0 ? null : list.get(index - 1),
            index == list.size() ? null : list.get(index),
            request,
            0,
            count);
    list.addAll(index, names);
    return names;
  }

  private static boolean ascends(List<byte[]> names) {
    return IntStream.range(1, names.size())
        .allMatch(i -> Arrays.compareUnsigned(names.get(i - 1), names.get(i)) < 0);
  }
}

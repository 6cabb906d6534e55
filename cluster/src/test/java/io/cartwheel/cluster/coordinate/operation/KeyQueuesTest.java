package io.cartwheel.cluster.coordinate.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.coordinate.operation.KeyQueues.Group;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KeyQueuesTest {
  private static final Key A = new Key("a".getBytes(UTF_8));
  private static final Key B = new Key("b".getBytes(UTF_8));
  private static final Key C = new Key("c".getBytes(UTF_8));

  private final List<Group<Integer>> begun = new ArrayList<>();
  private final KeyQueues<Integer> queues =
      new KeyQueues<>(100, (next, first) -> true, (next, first) -> false, begun::add);

  private List<List<Integer>> begun() {
    queues.beginReady();
    return begun.stream().map(Group::requests).toList();
  }

  @Test
  void begin_takesAllThatWaits() {
    for (int i = 0; i < 5; i++) {
      queues.offer(List.of(A), i);
    }
    assertEquals(List.of(List.of(0, 1, 2, 3, 4)), begun());
  }

  @Test
  void writeThatComesLater_waitsForTheNextGroup() {
    queues.offer(List.of(A), 1);
    queues.beginReady();
    queues.offer(List.of(A), 2);
    assertEquals(List.of(List.of(1)), begun());
    queues.end(begun.get(0));
    assertEquals(List.of(List.of(1), List.of(2)), begun());
  }

  @Test
  void writeOfSeveralKeys_beginsAtTheHeadOfAllItsQueues() {
    queues.offer(List.of(B), 1);
    queues.offer(List.of(A, B), 2);
    queues.offer(List.of(A), 3);
    assertEquals(List.of(List.of(1)), begun());
    queues.end(begun.get(0));
    assertEquals(List.of(List.of(1), List.of(2)), begun());
    assertEquals(List.of(A, B), begun.get(1).keys());
    queues.end(begun.get(1));
    assertEquals(List.of(List.of(1), List.of(2), List.of(3)), begun());
  }

  @Test
  void fullQueue_refusesTheWholeWrite() {
    KeyQueues<Integer> small =
        new KeyQueues<>(1, (next, first) -> true, (next, first) -> false, begun::add);
    assertTrue(small.offer(List.of(A), 1));
    assertFalse(small.offer(List.of(B, A), 2));
    assertFalse(small.offer(List.of(A), 3));
    small.beginReady();
    assertEquals(List.of(List.of(1)), begun());
    assertEquals(1, small.size());
  }

  @Test
  void emptyQueue_leavesNothingBehind() {
    queues.offer(List.of(A, B), 1);
    queues.beginReady();
    queues.end(begun.get(0));
    assertEquals(0, queues.size());
  }

  @Test
  void randomRuns_keepTheOrderOfEveryKeyAndEnd() {
    for (long seed = 1; seed <= 500; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String name = "seed " + seed;
      Map<Key, List<Integer>> offered = new HashMap<>();
      Map<EntryId, List<Integer>> ran = new HashMap<>();
      List<Group<Integer>> running = new ArrayList<>();
      KeyQueues<Integer> all =
          new KeyQueues<>(
              1_000,
              (next, first) -> true,
              (next, first) -> false,
              group -> {
                for (Group<Integer> other : running) {
                  assertTrue(other.keys().stream().noneMatch(group.keys()::contains), name);
                }
                running.add(group);
                for (EntryId of : group.keys()) {
                  ran.computeIfAbsent(of, k -> new ArrayList<>()).addAll(group.requests());
                }
              });
      List<Key> keys = List.of(A, B, C);
      int writes = 30;
      for (int next = 0; next < writes || !running.isEmpty(); ) {
        if (next < writes && random.nextBoolean()) {
          List<Key> some = new ArrayList<>(keys);
          some.removeIf(k -> random.nextInt(3) == 0);
          if (!some.isEmpty()) {
            all.offer(some, next);
            for (Key key : some) {
              offered.computeIfAbsent(key, k -> new ArrayList<>()).add(next);
            }
            next++;
          }
        } else if (!running.isEmpty()) {
          all.end(running.remove(random.nextInt(running.size())));
        }
        all.beginReady();
      }
      assertEquals(offered, ran, "seed " + seed);
      assertEquals(0, all.size(), "seed " + seed);
      assertNotNull(offered);
    }
  }

  @Test
  void task_runsBetweenTheGroupsBeforeAndAfterIt() {
    List<String> order = new ArrayList<>();
    List<KeyQueues.Group<String>> running = new ArrayList<>();
    KeyQueues<String> ofTexts =
        new KeyQueues<>(
            10,
            (later, first) -> true,
            (next, first) -> false,
            group -> {
              running.add(group);
              order.addAll(group.requests());
            });
    Key key = new Key(new byte[1]);

    ofTexts.runInTurn(key, () -> order.add("idle"));
    assertTrue(ofTexts.offer(List.of(key), "first"));
    ofTexts.runInTurn(key, () -> order.add("task"));
    assertTrue(ofTexts.offer(List.of(key), "second"));
    ofTexts.beginReady();
    assertEquals(List.of("idle", "first"), order);
    ofTexts.end(running.get(0));
    ofTexts.end(running.get(1));

    assertEquals(List.of("idle", "first", "task", "second"), order);
    assertEquals(0, ofTexts.size());
  }

  @Test
  void writeOfSeveralKeys_takesAlongThoseThatWaitOnlyForIt() {
    KeyQueues<Integer> wide =
        new KeyQueues<>(100, (next, first) -> true, (next, first) -> true, begun::add);
    Key busy = new Key("d".getBytes(UTF_8));
    wide.offer(List.of(busy), 0);
    wide.offer(List.of(A, B), 1);
    wide.offer(List.of(B, C), 2);
    wide.offer(List.of(A, C), 3);
    wide.offer(List.of(A, busy), 4);
    wide.offer(List.of(A), 5);
    wide.beginReady();
    assertEquals(List.of(List.of(0), List.of(1, 2, 3)), begun());
    assertEquals(List.of(A, B, C), begun.get(1).keys());

    wide.end(begun.get(0));
    wide.end(begun.get(1));
    assertEquals(List.of(4, 5), begun.get(2).requests());
    wide.end(begun.get(2));
    assertEquals(0, wide.size());
  }
}

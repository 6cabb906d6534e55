package io.cartwheel.cluster.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

class OwnershipTransferTest {
  private static List<NodeName> names(String letters) {
    return letters.chars().mapToObj(c -> new NodeName(String.valueOf((char) c))).toList();
  }

  private static OwnershipTransfer next(String present, String wanted, IntPredicate isKept) {
    return OwnershipTransfer.next(names(present), names(wanted), isKept);
  }

  @Test
  void newcomerTakesThePlaceOfWhoLeaves() {
    OwnershipTransfer step = next("abc", "dab", n -> n == 3);
    assertEquals(names("abd"), step.owners());
    assertEquals(new NodeName("c"), step.giver());
    assertEquals(new NodeName("d"), step.taker());
  }

  @Test
  void anotherOrderNeedsNothing_unlessAKeyspaceHasFewerCopies() {
    OwnershipTransfer free = next("abc", "cab", n -> n == 3);
    assertEquals(names("cab"), free.owners());
    assertNull(free.taker());
    OwnershipTransfer swap = next("abc", "cab", n -> n == 1 || n == 3);
    assertEquals(names("acb"), swap.owners());
    assertEquals(new NodeName("b"), swap.giver());
    assertEquals(new NodeName("c"), swap.taker());
  }

  /**
   * However long the way, at each step one node at most is new among the first n, for every n that
   * a keyspace has, and it is the one that takes over.
   */
  @Test
  void anyListBecomesAnyOther_oneOwnerAtATime() {
    Random random = new Random(5);
    for (int run = 0; run < 5_000; run++) {
      List<NodeName> present = any(random);
      List<NodeName> wanted = any(random);
      int kept = random.nextInt(16);
      IntPredicate isKept = n -> (kept >> n & 1) == 1;
      for (int steps = 0; !present.equals(wanted); steps++) {
        assertTrue(steps < 20, "no end");
        OwnershipTransfer step = OwnershipTransfer.next(present, wanted, isKept);
        assertNotNull(step);
        assertTrue(present.contains(step.giver()));
        for (int n = 1; n <= Math.max(present.size(), step.owners().size()); n++) {
          if (isKept.test(n) || n >= present.size()) {
            List<NodeName> fresh = new ArrayList<>(first(n, step.owners()));
            fresh.removeAll(first(n, present));
            assertTrue(
                fresh.isEmpty() || fresh.equals(List.of(step.taker())), present + " " + step);
          }
        }
        if (step.taker() != null) {
          PartitionTable.Entry entry =
              new PartitionTable.Entry(1, present.get(0), present, step.owners());
          assertEquals(step, OwnershipTransfer.of(entry));
        }
        present = step.owners();
      }
      assertNull(OwnershipTransfer.next(present, wanted, isKept));
    }
  }

  private static List<NodeName> first(int n, List<NodeName> names) {
    return names.subList(0, Math.min(n, names.size()));
  }

  private static List<NodeName> any(Random random) {
    List<NodeName> all = new ArrayList<>(names("abcde"));
    Collections.shuffle(all, random);
    return List.copyOf(all.subList(0, 1 + random.nextInt(3)));
  }
}

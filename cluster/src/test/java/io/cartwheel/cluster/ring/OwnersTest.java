package io.cartwheel.cluster.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Five nodes; partition 0 is moving from a, b, c to b, c, d, and e has nothing to do with it. */
class OwnersTest {
  private static final NodeName A = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final NodeName C = new NodeName("c");
  private static final NodeName D = new NodeName("d");
  private static final NodeName E = new NodeName("e");
  private static final Predicate<NodeName> ANY = node -> true;

  private static Owners seenBy(NodeName self, int copies) {
    List<PartitionTable.Entry> entries = new ArrayList<>();
    entries.add(new PartitionTable.Entry(7, A, List.of(A, B, C), List.of(B, C, D)));
    for (NodeName holder : List.of(B, C, D)) {
      List<NodeName> owners = List.of(holder, A, E);
      entries.add(new PartitionTable.Entry(1, holder, owners, owners));
    }
    List<Member> members =
        Stream.of("a", "b", "c", "d", "e").map(name -> Members.member(name, "", 1)).toList();
    return new Ownership(self, new PartitionTable(entries), members).of(0, copies);
  }

  @Test
  void movingPartition_isReadAtItsCommittedOwnersAndKeptByTheNewOnesToo() {
    Owners owners = seenBy(B, 3);
    assertEquals(List.of(A, B, C), owners.committed());
    assertEquals(List.of(A, B, C, D), owners.keepers());
    assertEquals(List.of(B, C, D), owners.target());
    // What D holds is for itself: once it is an owner, that must not count for another one, too.
    assertEquals(List.of(E), owners.fallbacks());
    assertEquals(List.of(A, B, C, E), owners.preferenceList());
    assertFalse(owners.include(D));
    assertTrue(owners.isKeeper(D));
    assertFalse(owners.isKeeper(E));
    assertFalse(owners.isSettled());
    assertEquals(7, owners.epoch());
  }

  @Test
  void keyspaceOfFewerCopies_hasTheFirstOwnersOfBothLists() {
    Owners owners = seenBy(D, 1);
    assertEquals(List.of(A), owners.committed());
    assertEquals(List.of(A, B), owners.keepers());
    assertEquals(List.of(D, C, E), owners.standIns());
    assertEquals(-1, owners.ownPlace());
  }

  @Test
  void owner_readsItselfFirst() {
    assertEquals(List.of(B, A, C, E), seenBy(B, 3).selfFirst());
    assertEquals(List.of(A, B, C, E), seenBy(E, 3).selfFirst());
  }

  @Test
  void twoOwners_shareTheRowsThatAreKeptInEnoughCopies() {
    Owners owners = seenBy(B, 3);
    assertEquals(2, owners.leastCopiesWith(A));
    assertEquals(3, owners.leastCopiesWith(C));
    assertEquals(0, owners.leastCopiesWith(D));
  }

  @Test
  void coordinators_followInOrderAndBeginAgain() {
    Owners owners = seenBy(B, 3);
    assertEquals(A, owners.coordinatorAfter(null, ANY));
    assertEquals(C, owners.coordinatorAfter(A, node -> !node.equals(B)));
    assertEquals(A, owners.coordinatorAfter(E, ANY));
    assertNull(owners.coordinatorAfter(null, node -> false));
  }

  @Test
  void reachableBefore_isWhoeverShouldCoordinateInstead() {
    assertEquals(A, seenBy(B, 3).reachableBefore(ANY));
    assertNull(seenBy(B, 3).reachableBefore(node -> !node.equals(A)));
    assertNull(seenBy(A, 3).reachableBefore(ANY));
  }
}

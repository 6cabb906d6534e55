package io.cartwheel.cluster.coordinate.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class ReadTrackerTest {
  private static final List<NodeName> NODES =
      List.of(new NodeName("a"), new NodeName("b"), new NodeName("c"), new NodeName("d"));

  @Test
  void next_asksNoMoreCurrentOnesThanNeeded() {
    ReadTracker tracker = ofOwners(NODES, new Quorum(2), n -> true);
    assertEquals(NODES.get(0), ask(tracker, NODES));
    assertEquals(NODES.get(1), ask(tracker, NODES));
    assertNull(tracker.next(NODES::contains));
    tracker.onFailed(NODES.get(0));
    assertEquals(NODES.get(2), ask(tracker, NODES));
    tracker.onTimeout(Long.MAX_VALUE);
    assertEquals(NODES.get(3), ask(tracker, NODES));
  }

  @Test
  void next_triesUnreachableNodesLast() {
    List<NodeName> up = List.of(NODES.get(2));
    ReadTracker tracker = ofOwners(NODES, new Quorum(2), n -> false);
    assertEquals(NODES.get(2), ask(tracker, up));
    assertEquals(NODES.get(0), ask(tracker, up));
  }

  @Test
  void silentReplica_countsWhenItAnswersLate() {
    ReadTracker tracker = ofOwners(NODES, new Quorum(2), n -> true);
    ask(tracker, NODES);
    ask(tracker, NODES);
    tracker.onTimeout(Long.MAX_VALUE);
    tracker.onAnswered(NODES.get(0), true);
    tracker.onAnswered(NODES.get(1), true);
    assertTrue(tracker.isEnough(NODES::contains));
  }

  @Test
  void replicaThatTurnsOutNotCurrent_isReplacedByACurrentOne() {
    ReadTracker tracker = ofOwners(NODES, new Quorum(2), n -> true);
    ask(tracker, NODES);
    ask(tracker, NODES);
    tracker.onAnswered(NODES.get(0), false);
    tracker.onAnswered(NODES.get(1), true);
    assertFalse(tracker.isEnough(NODES::contains));
    assertEquals(NODES.get(2), ask(tracker, NODES));
    tracker.onAnswered(NODES.get(2), true);
    assertTrue(tracker.isEnough(NODES::contains));
  }

  @Test
  void slowReplica_isReplacedOnlyWhereAnotherCanBeAsked() {
    ReadTracker tracker = ofOwners(NODES, new Quorum(2), n -> true);
    ask(tracker, NODES);
    ask(tracker, NODES);
    assertEquals(NODES.get(0), tracker.replaceSlowest(NODES::contains));
    assertTrue(tracker.isSilent(NODES.get(0)));
    assertEquals(NODES.get(2), ask(tracker, NODES));
    assertNull(tracker.replaceSlowest(NODES.subList(0, 3)::contains));
    tracker.onAnswered(NODES.get(0), true);
    tracker.onAnswered(NODES.get(1), true);
    assertTrue(tracker.isEnough(NODES::contains));
  }

  @Test
  void whereTooFewAreCurrent_allReachableOwnersAreHeardOrSilent() {
    List<NodeName> up = NODES.subList(0, 3);
    ReadTracker tracker =
        new ReadTracker(NODES, 3, new Quorum(2), n -> n.equals(NODES.get(2)), null);
    up.forEach(node -> assertEquals(node, ask(tracker, up)));
    assertNull(tracker.next(up::contains));
    tracker.onAnswered(NODES.get(0), false);
    tracker.onAnswered(NODES.get(1), false);
    // The third may be the only one that has what was acknowledged last.
    assertFalse(tracker.isEnough(up::contains));
    tracker.onTimeout(Long.MAX_VALUE);
    assertTrue(tracker.isEnough(up::contains));
  }

  @Test
  void askAgain_leavesOutWhoHasAnswered() {
    ReadTracker tracker = ofOwners(NODES.subList(0, 2), new Quorum(2), n -> false);
    ask(tracker, NODES);
    ask(tracker, NODES);
    tracker.onAnswered(NODES.get(0), false);
    tracker.onFailed(NODES.get(1));
    assertFalse(tracker.mayYetAnswer(NODES::contains));
    tracker.askAgain();
    assertEquals(NODES.get(1), ask(tracker, NODES));
    assertNull(tracker.next(NODES::contains));
  }

  /**
   * Every run of up to six events in a small world: three candidates, needed 1 to 3, any of them
   * believed current, any reachable. What counts is compared with a naive count over the events.
   */
  @Test
  void smallWorld_agreesWithANaiveCount() {
    List<NodeName> three = NODES.subList(0, 3);
    int worlds = 0;
    for (int needed = 1; needed <= 3; needed++) {
      for (int believed = 0; believed < 8; believed++) {
        for (int up = 0; up < 8; up++) {
          for (int events = 0; events < 12 * 12 * 12; events++) {
            walk(three, needed, believed, up, events);
            worlds++;
          }
        }
      }
    }
    assertEquals(3 * 8 * 8 * 12 * 12 * 12, worlds);
  }

  private static void walk(List<NodeName> three, int needed, int believed, int up, int events) {
    ReadTracker tracker = ofOwners(three, new Quorum(needed), n -> bit(believed, three.indexOf(n)));
    Set<NodeName> reachable = new TreeSet<>();
    for (int i = 0; i < 3; i++) {
      if (bit(up, i)) {
        reachable.add(three.get(i));
      }
    }
    String[] states = {"new", "new", "new"};
    boolean[] current = {bit(believed, 0), bit(believed, 1), bit(believed, 2)};
    for (int step = 0, code = events; step < 3; step++, code /= 12) {
      NodeName next = tracker.next(reachable::contains);
      while (next != null) {
        int asked = three.indexOf(next);
        assertEquals("new", states[asked]);
        tracker.onAsked(next, 0);
        states[asked] = "asked";
        next = tracker.next(reachable::contains);
      }
      int who = code % 3;
      switch (code / 3 % 4) {
        case 0 -> {
          tracker.onAnswered(three.get(who), true);
          states[who] = "answered";
          current[who] = true;
        }
        case 1 -> {
          tracker.onAnswered(three.get(who), false);
          states[who] = "answered";
          current[who] = false;
        }
        case 2 -> {
          tracker.onFailed(three.get(who));
          states[who] = "failed";
        }
        default -> {
          tracker.onTimeout(0);
          for (int i = 0; i < 3; i++) {
            states[i] = states[i].equals("asked") ? "silent" : states[i];
          }
        }
      }
      assertEquals(
          naiveEnough(three, states, current, reachable, needed),
          tracker.isEnough(reachable::contains));
    }
  }

  private static boolean naiveEnough(
      List<NodeName> three, String[] states, boolean[] current, Set<NodeName> up, int needed) {
    List<NodeName> usableCurrent = new ArrayList<>();
    List<NodeName> answeredCurrent = new ArrayList<>();
    List<NodeName> answered = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      NodeName node = three.get(i);
      boolean usable =
          List.of("answered", "asked").contains(states[i])
              || (states[i].equals("new") && up.contains(node));
      if (usable && current[i]) {
        usableCurrent.add(node);
      }
      if (states[i].equals("answered")) {
        answered.add(node);
        if (current[i]) {
          answeredCurrent.add(node);
        }
      }
    }
    if (usableCurrent.size() >= needed) {
      return answeredCurrent.size() >= needed;
    }
    for (int i = 0; i < 3; i++) {
      boolean awaited = states[i].equals("asked");
      if (awaited || (states[i].equals("new") && up.contains(three.get(i)))) {
        return false;
      }
    }
    return answered.size() >= needed;
  }

  private static boolean bit(int bits, int i) {
    return (bits >> i & 1) == 1;
  }

  private static NodeName ask(ReadTracker tracker, List<NodeName> reachable) {
    NodeName next = tracker.next(reachable::contains);
    if (next != null) {
      tracker.onAsked(next, 0);
    }
    return next;
  }

  private static ReadTracker ofOwners(
      List<NodeName> owners, Quorum quorum, Predicate<NodeName> believedCurrent) {
    return new ReadTracker(owners, owners.size(), quorum, believedCurrent, null);
  }
}

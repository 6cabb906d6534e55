package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.handoff.HintsView.Held;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.ring.NodeName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes whose owners are away, and how these get them. */
class HandoffClusterTest {
  private static final int KEYS = 40;

  @TempDir Path directory;

  private SimulatedCluster cluster(int size) {
    return new SimulatedCluster(directory, 7, size, 2);
  }

  private static String key(int i) {
    return "k" + i;
  }

  private static void write(SimulatedCluster cluster, int at, int count, String value) {
    for (int i = 0; i < count; i++) {
      assertNull(cluster.set(at, key(i), value + i).failure(), key(i));
    }
  }

  private static void kill(SimulatedCluster cluster, int... machines) {
    for (int machine : machines) {
      cluster.machine(machine).kill();
    }
    cluster.await(cluster::allSeeEachOther, "notice of the death");
    cluster.time.advanceMillis(2_000);
  }

  private static void restart(SimulatedCluster cluster, int... machines) {
    for (int machine : machines) {
      cluster.machine(machine).start();
    }
    cluster.await(cluster::allSeeEachOther, "connections");
  }

  private static List<String> hints(SimulatedCluster cluster) {
    List<String> hints = new ArrayList<>();
    for (int i = 0; i < cluster.size(); i++) {
      hints.addAll(cluster.machine(i).storedHints());
    }
    return hints;
  }

  private static void awaitNoHints(SimulatedCluster cluster) {
    cluster.awaitLasting(() -> hints(cluster).isEmpty(), "delivery of " + hints(cluster).size());
  }

  private static List<Integer> owners(SimulatedCluster cluster, String key) {
    return cluster.owners(key).committed().stream()
        .map(name -> Integer.valueOf(name.value().substring(1)))
        .toList();
  }

  /** Every key on all its owners, and nowhere else. */
  private static void checkPlaces(SimulatedCluster cluster, int count) {
    for (int i = 0; i < count; i++) {
      String key = key(i);
      List<Integer> holders = new ArrayList<>();
      for (int m = 0; m < cluster.size(); m++) {
        if (cluster.machine(m).storedKeys().contains(key)) {
          holders.add(m);
        }
      }
      assertEquals(new TreeSet<>(owners(cluster, key)), new TreeSet<>(holders), key);
    }
  }

  @Test
  void threeNodesOneDown_coordinatorsKeepWhatItMisses_andItHasAllAfterItsReturn() {
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.startAll();
      kill(cluster, 2);
      write(cluster, 0, KEYS, "v");
      assertEquals(KEYS, hints(cluster).size());
      assertTrue(cluster.machine(2).storedKeys().isEmpty());
      restart(cluster, 2);
      cluster.time.advanceMillis(2_000);
      assertEquals(List.of(), hints(cluster));
      checkPlaces(cluster, KEYS);
      long delivered =
          cluster.machine(0).count("hints.delivered") + cluster.machine(1).count("hints.delivered");
      assertEquals(KEYS, delivered);
      assertEquals(0, cluster.machine(0).count("hints.pending"));
      assertEquals(0, cluster.machine(0).count("hints.bytes"));
    }
  }

  @Test
  void fiveNodesTwoOwnersDown_writesSucceed_readsSeeThem_andNothingStaysAtFallbacks() {
    try (SimulatedCluster cluster = cluster(5)) {
      cluster.startAll();
      kill(cluster, 3, 4);
      write(cluster, 0, KEYS, "v");
      for (int i = 0; i < KEYS; i++) {
        for (int at = 0; at < 3; at++) {
          assertEquals(List.of("v" + i), cluster.values(at, key(i)));
        }
      }
      assertFalse(hints(cluster).isEmpty());
      restart(cluster, 3, 4);
      awaitNoHints(cluster);
      checkPlaces(cluster, KEYS);
    }
  }

  @Test
  void threeOwnersDown_fallbacksTakeOver() {
    try (SimulatedCluster cluster = cluster(5)) {
      cluster.startAll();
      String key = key(0);
      List<Integer> owners = owners(cluster, key);
      int at = 0;
      while (owners.contains(at)) {
        at++;
      }
      kill(cluster, owners.stream().mapToInt(i -> i).toArray());
      assertNull(cluster.set(at, key, "v0").failure());
      assertEquals(List.of("v0"), cluster.values(at, key));
      for (int owner : owners) {
        cluster.machine(owner).start();
      }
      cluster.await(cluster::allSeeEachOther, "connections");
      awaitNoHints(cluster);
      checkPlaces(cluster, 1);
      assertEquals(List.of("v0"), cluster.values(owners.get(0), key));
    }
  }

  /** Else it would let the row go with the first hint, though it counts for another owner. */
  @Test
  void fallbackThatCoordinates_keepsForAllOwnersWhatItKeptForOne() {
    try (SimulatedCluster cluster = cluster(5)) {
      cluster.startAll();
      String key = key(0);
      List<Integer> owners = owners(cluster, key);
      kill(cluster, owners.get(1));
      assertNull(cluster.set(owners.get(0), key, "old").failure());
      List<Integer> others =
          IntStream.range(0, 5).filter(i -> !owners.contains(i)).boxed().toList();
      cluster.await(
          () -> others.stream().anyMatch(i -> !cluster.machine(i).storedHints().isEmpty()), "hint");
      int holder =
          cluster.machine(others.get(0)).storedHints().isEmpty() ? others.get(1) : others.get(0);
      assertEquals(List.of(key + " for n" + owners.get(1)), cluster.machine(holder).storedHints());
      kill(cluster, owners.get(0), owners.get(2));
      assertNull(cluster.set(holder, key, "new").failure());
      assertEquals(
          owners.stream().map(owner -> key + " for n" + owner).sorted().toList(),
          cluster.machine(holder).storedHints().stream().sorted().toList());
    }
  }

  @Test
  void hints_surviveARestartOfTheirHolder() {
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.startAll();
      kill(cluster, 2);
      write(cluster, 0, KEYS, "v");
      cluster.machine(0).kill();
      cluster.machine(1).kill();
      cluster.machine(0).start();
      cluster.machine(1).start();
      restart(cluster, 2);
      awaitNoHints(cluster);
      checkPlaces(cluster, KEYS);
    }
  }

  @Test
  void targetWhoseDiskIsLost_getsWhatWasKeptForIt() {
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.startAll();
      kill(cluster, 2);
      write(cluster, 0, KEYS, "v");
      cluster.machine(2).loseDisk();
      restart(cluster, 2);
      awaitNoHints(cluster);
      checkPlaces(cluster, KEYS);
    }
  }

  @Test
  void ownerThatIsSilentButConnected_isReplaced() {
    try (SimulatedCluster cluster = cluster(5)) {
      cluster.startAll();
      String key = key(0);
      List<Integer> owners = owners(cluster, key);
      int at = owners.get(0);
      cluster.machine(owners.get(1)).pause();
      cluster.machine(owners.get(2)).pause();
      long begun = cluster.time.monotonicNanos();
      assertNull(cluster.set(at, key, "v0").failure());
      long millis = (cluster.time.monotonicNanos() - begun) / 1_000_000;
      assertTrue(millis >= 150 && millis < 500, millis + " ms");
      cluster.machine(owners.get(1)).resume();
      cluster.machine(owners.get(2)).resume();
      cluster.time.advanceMillis(5_000);
      awaitNoHints(cluster);
      checkPlaces(cluster, 1);
    }
  }

  /** Else it would ask others for the keys around one that is never at rest. */
  @Test
  void returnedNode_knowsThatItHasWhatItMissed_thoughARowChangesAllTheTime() {
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.startAll();
      String key = key(0);
      for (int i = 1; owners(cluster, key).get(0) == 2; i++) {
        key = key(i);
      }
      int holder = owners(cluster, key).get(0);
      kill(cluster, 2);
      assertNull(cluster.set(holder, key, "v").failure());
      assertEquals(1, cluster.machine(holder).storedHints().size());
      cluster.machine(2).start();
      Supplier<Integer> notCurrent = () -> cluster.machine(2).node.ring().repair().notCurrent();
      for (int millis = 0; millis < 1_000 || notCurrent.get() > 0; millis++) {
        assertTrue(millis < 10_000, notCurrent.get() + " partitions are not current");
        cluster.beginSet(holder, key, "w" + millis);
        cluster.time.advanceMillis(1);
      }
      awaitNoHints(cluster);
    }
  }

  @Test
  void hint_staysUntilItsTargetSaysThatItHasTheRowOnDisk() {
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.startAll();
      kill(cluster, 2);
      write(cluster, 0, KEYS, "v");
      List<MergeMessages.Merge> handedOn = new ArrayList<>();
      cluster.onMessage =
          message -> {
            if (message instanceof MergeMessages.Merge merge && merge.toDisk()) {
              handedOn.add(merge);
            }
          };
      for (int i = 0; i < 2; i++) {
        NodeProbe.handoff(cluster.machine(i).node).pause();
      }
      restart(cluster, 2);
      // Nothing that the target says arrives.
      for (int i = 0; i < 2; i++) {
        cluster.network.mute(cluster.machine(2).address(), cluster.machine(i).address());
        NodeProbe.handoff(cluster.machine(i).node).resume();
      }
      cluster.time.advanceMillis(800);
      assertEquals(KEYS, hints(cluster).size());
      assertTrue(handedOn.size() >= KEYS, handedOn.size() + " sent");
      cluster.network.heal();
      awaitNoHints(cluster);
      checkPlaces(cluster, KEYS);
    }
  }

  @Test
  void pastTheBound_noHintsAreMade_andWritesGoOn() {
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.repair = TestSettings.repair(2_000, 10_800_000, 60_000, 60_000);
      cluster.startAll();
      kill(cluster, 2);
      write(cluster, 0, KEYS, "v");
      long dropped = 0;
      for (int i = 0; i < 2; i++) {
        assertTrue(cluster.machine(i).count("hints.bytes") <= 2_000);
        dropped += cluster.machine(i).count("hints.dropped");
      }
      assertTrue(dropped > 0);
      assertEquals(KEYS, hints(cluster).size() + dropped);
    }
  }

  @Test
  void fallbackWithoutRoom_doesNotStandIn() {
    try (SimulatedCluster cluster = cluster(5)) {
      cluster.repair = TestSettings.repair(0, 10_800_000, 60_000, 60_000);
      cluster.startAll();
      String key = key(0);
      List<Integer> owners = owners(cluster, key);
      kill(cluster, owners.get(1), owners.get(2));
      assertTrue(cluster.set(owners.get(0), key, "v0").failure() != null);
      for (int m = 0; m < cluster.size(); m++) {
        if (!owners.contains(m)) {
          assertEquals(List.of(), cluster.machine(m).storedKeys());
        }
      }
    }
  }

  @Test
  void hintsThatAreTooOld_areGivenUp() {
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.repair = TestSettings.repair(1 << 20, 20_000, 60_000, 60_000);
      cluster.startAll();
      kill(cluster, 2);
      write(cluster, 0, KEYS, "v");
      cluster.time.advanceMillis(15_000);
      assertEquals(KEYS, hints(cluster).size());
      cluster.time.advanceMillis(10_000);
      assertEquals(List.of(), hints(cluster));
      assertEquals(
          KEYS,
          cluster.machine(0).count("hints.dropped") + cluster.machine(1).count("hints.dropped"));
    }
  }

  @Test
  void foreignRowWhoseHintIsTooOld_isKeptForAllOwners() {
    try (SimulatedCluster cluster = cluster(5)) {
      cluster.repair = TestSettings.repair(1 << 20, 20_000, 60_000, 60_000);
      cluster.startAll();
      String key = key(0);
      List<Integer> owners = owners(cluster, key);
      kill(cluster, owners.get(2));
      assertNull(cluster.set(owners.get(0), key, "v0").failure());
      cluster.await(() -> !hints(cluster).isEmpty(), "hint");
      assertEquals(List.of(key + " for n" + owners.get(2)), hints(cluster));

      cluster.time.advanceMillis(25_000);
      // The others have it by now; for who is still away a new hint is there.
      assertEquals(List.of(key + " for n" + owners.get(2)), hints(cluster));
      restart(cluster, owners.get(2));
      awaitNoHints(cluster);
      checkPlaces(cluster, 1);
    }
  }

  @Test
  void pausedDelivery_goesOnWhenResumed() {
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.startAll();
      kill(cluster, 2);
      write(cluster, 0, KEYS, "v");
      NodeProbe.handoff(cluster.machine(0).node).pause();
      NodeProbe.handoff(cluster.machine(1).node).pause();
      restart(cluster, 2);
      cluster.time.advanceMillis(10_000);
      assertEquals(KEYS, hints(cluster).size());
      SortedMap<NodeName, Held> held =
          cluster.call(NodeProbe.handoff(cluster.machine(0).node)::held, "hints");
      assertEquals(List.of(new NodeName("n2")), List.copyOf(held.keySet()));
      assertEquals(cluster.machine(0).storedHints().size(), held.get(new NodeName("n2")).count());
      NodeProbe.handoff(cluster.machine(0).node).resume();
      NodeProbe.handoff(cluster.machine(1).node).resume();
      awaitNoHints(cluster);
      checkPlaces(cluster, KEYS);
    }
  }

  @Test
  void droppedByCommand_hintsGo_andRowsThatOthersOwnGoToTheOtherOwners() {
    try (SimulatedCluster cluster = cluster(5)) {
      cluster.startAll();
      String key = key(0);
      List<Integer> owners = owners(cluster, key);
      kill(cluster, owners.get(2));
      assertNull(cluster.set(owners.get(0), key, "v0").failure());
      cluster.await(() -> !hints(cluster).isEmpty(), "hint");
      NodeName gone = new NodeName("n" + owners.get(2));
      long dropped = 0;
      for (int m = 0; m < cluster.size(); m++) {
        if (cluster.machine(m).isRunning()) {
          Node node = cluster.machine(m).node;
          dropped +=
              cluster.<Long>call(done -> NodeProbe.handoff(node).drop(gone, done::accept), "drop");
        }
      }
      assertEquals(1, dropped);
      awaitNoHints(cluster);
      for (int m = 0; m < cluster.size(); m++) {
        boolean holds = cluster.machine(m).storedKeys().contains(key);
        assertEquals(owners.indexOf(m) == 0 || owners.indexOf(m) == 1, holds, "n" + m);
      }
    }
  }

  @Test
  void heartbeatsTellOfWhichPartitionsHintsAreHeld() {
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.startAll();
      cluster.time.advanceMillis(2_000);
      assertEquals(0, NodeProbe.handoff(cluster.machine(0).node).handingOn().length);
      kill(cluster, 2);
      String key = key(0);
      assertNull(cluster.set(owners(cluster, key).get(0), key, "v").failure());
      int partition = TestUpdates.key(key).partition(SimulatedCluster.PARTITIONS);
      int told = 0;
      for (int i = 0; i < 2; i++) {
        byte[] hints = NodeProbe.handoff(cluster.machine(i).node).hintsFor(new NodeName("n2"));
        told +=
            partition >> 3 < hints.length && (hints[partition >> 3] & 1 << (partition & 7)) != 0
                ? 1
                : 0;
        assertEquals(
            0, NodeProbe.handoff(cluster.machine(i).node).hintsFor(new NodeName("n0")).length);
      }
      assertEquals(1, told);
    }
  }

  @Test
  void manyHints_areDeliveredWithinSeconds() {
    int count = Integer.getInteger("cartwheel.hints", 5_000);
    try (SimulatedCluster cluster = cluster(3)) {
      cluster.startAll();
      kill(cluster, 2);
      write(cluster, 0, count, "v");
      long begun = cluster.time.monotonicNanos();
      restart(cluster, 2);
      cluster.awaitLasting(() -> cluster.machine(2).storedKeys().size() == count, "delivery");
      long millis = (cluster.time.monotonicNanos() - begun) / 1_000_000;
      assertTrue(millis < 3_000, millis + " ms");
    }
  }
}

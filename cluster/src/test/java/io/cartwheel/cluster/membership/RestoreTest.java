package io.cartwheel.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.membership.SimulatedMember.MapMemory;
import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.ring.Member;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which cluster a node belongs to, above all if it is started on a checkpoint. */
class RestoreTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  private SimulatedTime time;
  private VirtualNetwork network;
  private List<SimulatedMember> original;
  private List<MapMemory> checkpoints;

  @BeforeEach
  void startOriginal() {
    startOriginal(1);
  }

  private void startOriginal(long seed) {
    time = new SimulatedTime(seed);
    network = new VirtualNetwork(time, message -> Wire.message(Wire.bytes(message)));
    original = machines(0);
    start(original);
    checkpoints = original.stream().map(SimulatedMember::checkpoint).toList();
  }

  /** Three nodes with empty disks in a subnet, each with all three as seeds. */
  private List<SimulatedMember> machines(int subnet) {
    List<String> addresses =
        IntStream.range(0, 3).mapToObj(i -> "10.0." + subnet + "." + i + ":1").toList();
    return IntStream.range(0, 3)
        .mapToObj(
            i -> new SimulatedMember(time, network, NAMES.get(i), addresses.get(i), addresses))
        .toList();
  }

  private List<SimulatedMember> copies(int subnet) {
    List<SimulatedMember> copies = machines(subnet);
    IntStream.range(0, 3).forEach(i -> copies.get(i).memory = checkpoints.get(i).copy());
    return copies;
  }

  private void start(List<SimulatedMember> nodes) {
    nodes.forEach(SimulatedMember::start);
    time.advanceMillis(3_000);
  }

  private void restart(SimulatedMember node) {
    node.kill();
    start(List.of(node));
  }

  /** They share an id, reach each other and nobody else, and know each other's addresses. */
  private static void assertCluster(List<SimulatedMember> nodes) {
    for (SimulatedMember node : nodes) {
      assertNotNull(node.table(), node.name + ": " + node.reason());
      assertEquals(nodes.get(0).clusterId(), node.clusterId());
      assertEquals(
          nodes.stream().filter(n -> n != node).map(n -> n.name).toList(), node.reachable());
      assertTrue(addressesAt(node).containsAll(nodes.stream().map(n -> n.address).toList()));
    }
  }

  private static List<String> addressesAt(SimulatedMember node) {
    return node.membership.view().members().stream().map(Member::peerAddress).toList();
  }

  private static void assertRefused(SimulatedMember node, String reason) {
    assertEquals(List.of(), node.reachable());
    List<String> refusals = node.membership.refusals();
    assertTrue(refusals.stream().anyMatch(line -> line.contains(reason)), refusals.toString());
  }

  @Test
  void copies_formANewClusterOfAnotherName_whileAnOriginalNodeIsDown() {
    original.get(2).kill();
    List<SimulatedMember> drill = copies(1);
    drill.forEach(copy -> copy.clusterName = "drill");
    start(drill.subList(2, 3));
    assertNull(drill.get(2).table());
    assertEquals(List.of(), drill.get(2).membership.refusals(), "it does not dial the original");

    start(drill.subList(0, 2));
    assertCluster(drill);
    assertCluster(original.subList(0, 2));
    assertNotEquals(original.get(0).clusterId(), drill.get(0).clusterId());
    assertEquals(original.get(0).table(), drill.get(0).table());

    drill.forEach(this::restart);
    assertCluster(drill);
    drill.get(0).kill();
    drill.get(0).clusterName = "third";
    assertThrows(StartRefusedException.class, drill.get(0)::start);
  }

  @Test
  void twoRestoresOfTheSameCheckpoints_areTwoClusters() {
    List<SimulatedMember> first = copies(1);
    List<SimulatedMember> second = copies(2);
    start(first);
    start(second);
    assertNotEquals(first.get(0).clusterId(), second.get(0).clusterId());
  }

  @Test
  void clustersOfTheSameNames_refuseEachOther() {
    List<SimulatedMember> other = machines(1);
    start(other);
    other.forEach(SimulatedMember::kill);
    original.get(2).kill();
    other.get(2).seeds = original.get(0).seeds;
    start(other.subList(2, 3));
    assertRefused(other.get(2), "the cluster id is ");
    assertCluster(original.subList(0, 2));
  }

  @Test
  void copiesInPlace_needNoSeeds() {
    original.forEach(SimulatedMember::kill);
    List<SimulatedMember> restored = copies(0);
    restored.forEach(copy -> copy.seeds = List.of());
    start(restored);
    assertCluster(restored);
  }

  @Test
  void copiesWithOneSeedInCommon_formOneCluster() {
    for (int common = 0; common < 3; common++) {
      List<SimulatedMember> drill = copies(1 + common);
      List<String> seed = List.of(drill.get(common).address);
      drill.forEach(copy -> copy.seeds = seed);
      start(drill);
      time.advanceMillis(3_000);
      assertCluster(drill);
    }
  }

  @Test
  void lostCopy_isReplacedByAnEmptyDirectory() {
    List<SimulatedMember> drill = copies(1);
    drill.get(0).loseDisk();
    start(drill);
    assertCluster(drill);
    assertEquals(original.get(0).table(), drill.get(0).table());
  }

  @Test
  void copyThatIsNoSeed_mayComeLate_butOnlyOnce() {
    List<SimulatedMember> drill = copies(1);
    drill.forEach(copy -> copy.seeds = copy.seeds.subList(0, 2));
    start(drill.subList(0, 2));
    assertEquals(
        List.of(drill.get(0).address, drill.get(1).address, ":0"), addressesAt(drill.get(0)));
    start(drill.subList(2, 3));
    assertCluster(drill);

    drill.get(2).memory = checkpoints.get(2).copy();
    restart(drill.get(2));
    assertRefused(drill.get(2), "has had another c since");
  }

  @Test
  void killsAndLostMessagesDuringARestore_endInOneCluster() {
    for (long seed = 0; seed < 30; seed++) {
      startOriginal(seed);
      SplittableRandom random = new SplittableRandom(seed);
      List<SimulatedMember> drill = copies(1);
      network.worsen(0.2, 0.2, 50);
      for (int step = 0; step < 20; step++) {
        SimulatedMember node = drill.get(random.nextInt(3));
        if (!node.isRunning()) {
          node.start();
        } else if (random.nextInt(3) == 0) {
          node.kill();
        }
        time.advanceMillis(random.nextInt(300));
      }
      network.heal();
      start(drill.stream().filter(node -> !node.isRunning()).toList());
      assertCluster(drill);
    }
  }

  @Test
  void singleCopy_rejoinsOnlyIfAskedTo() {
    SimulatedMember c = original.get(2);
    c.memory = checkpoints.get(2);
    restart(c);
    assertNull(c.table());
    assertRefused(c, "cluster.rejoin is not set");

    c.rejoin = true;
    restart(c);
    assertCluster(original);

    c.rejoin = false;
    time.advanceMillis(SimulatedMember.GRACE_MILLIS);
    restart(c);
    assertCluster(original);
  }

  @Test
  void copyOlderThanTheGrace_mayNotRejoin_butStillFormsANewCluster() {
    time.advanceMillis(SimulatedMember.GRACE_MILLIS + 1);
    List<SimulatedMember> drill = copies(1);
    drill.get(0).rejoin = true;
    String refusal = assertThrows(StartRefusedException.class, drill.get(0)::start).getMessage();
    assertTrue(refusal.contains("older than tombstone.grace"), refusal);

    drill.get(0).rejoin = false;
    start(drill);
    assertCluster(drill);
  }

  @Test
  void copyThatPassesTheGraceWhileItsOriginalRuns_mayNotRejoin() {
    SimulatedMember copy = copies(1).get(2);
    copy.rejoin = true;
    copy.seeds = List.of();
    start(List.of(copy));
    time.advanceMillis(SimulatedMember.GRACE_MILLIS);
    original.get(2).kill();
    time.advanceMillis(1_000);
    assertRefused(copy, "older than tombstone.grace");
  }

  @Test
  void copyOlderThanTheGrace_mayNotRejoin_thoughItsClockIsBehind() {
    time.advanceMillis(2 * SimulatedMember.GRACE_MILLIS);
    SimulatedMember c = original.get(2);
    c.memory = checkpoints.get(2);
    c.rejoin = true;
    c.clock.jumpTo(-2 * SimulatedMember.GRACE_MILLIS);

    restart(c);

    assertRefused(c, "older than tombstone.grace");
  }

  @Test
  void emptyNodeBetweenTwoClusters_staysWithOne() {
    List<SimulatedMember> other = machines(1);
    start(other);
    other.subList(1, 3).forEach(SimulatedMember::kill);
    original.get(0).kill();
    SimulatedMember c = original.get(2);
    c.loseDisk();
    c.seeds = List.of(other.get(0).address, original.get(1).address);
    restart(c);
    assertEquals(List.of(c.clusterId() == other.get(0).clusterId() ? "a" : "b"), c.reachable());
  }

  @Test
  void founderWithoutSeeds_thatLosesItsDisk_getsTheSameId() {
    SimulatedMember alone = machines(1).get(0);
    alone.seeds = List.of();
    start(List.of(alone));
    long id = alone.clusterId();
    alone.loseDisk();
    restart(alone);
    assertEquals(id, alone.clusterId());
  }
}

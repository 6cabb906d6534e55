package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.MemberState;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node comes back although the operator has removed it. */
class RemovedNodeTest {
  @TempDir Path directory;

  /** Tombstones are purged without a removed node, so its rows could bring deleted keys back. */
  @Test
  void removedNodeThatStartsAgain_handsNoRowOff() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 4, 1)) {
      cluster.startAll();
      SimulatedCluster.Machine removed = cluster.preferenceList("k").get(0);
      SimulatedCluster.Machine survivor = cluster.preferenceList("k").get(1);
      assertNull(cluster.set(removed.index, "k", "v").failure());
      removed.kill();
      cluster.time.advanceMillis(2_000);
      RingAdmin admin = survivor.node.ring().admin();
      admin.say(stateOf(removed, survivor).plan(MemberState.Status.GONE, 1), () -> {});
      cluster.time.advanceMillis(500);
      admin.commit(() -> {});
      cluster.awaitLasting(
          () ->
              survivor
                  .node
                  .ring()
                  .ownership()
                  .all()
                  .noneMatch(owners -> owners.include(removed.name())),
          "new owners");

      removed.start();
      cluster.await(
          () -> stateOf(removed, removed).status() == MemberState.Status.GONE,
          "news of its removal");
      cluster.time.advanceMillis(30_000);

      assertEquals(0, removed.count("hints.delivered"));
      assertEquals(List.of("k"), removed.storedKeys());
    }
  }

  @Test
  void emptyNodeThatIsRemovedBeforeItLearnsTheRing_holdsUpNoChangeOfKeyspaces() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 4, 1)) {
      cluster.startAll();
      SimulatedCluster.Machine survivor = cluster.machine(0);
      SimulatedCluster.Machine removed = cluster.machine(3);
      removed.kill();
      removed.loseDisk();
      cluster.network.setWeather((from, to, message, delay) -> {
        boolean isLost = to.equals(removed.address()) && message instanceof Control.TellTable;
        return new VirtualNetwork.Passage(isLost ? List.of() : List.of(delay), false);
      });
      removed.start();
      cluster.time.advanceMillis(2_000);
      RingAdmin admin = survivor.node.ring().admin();
      admin.say(stateOf(removed, survivor).plan(MemberState.Status.GONE, 1), () -> {});
      admin.commit(() -> {});
      cluster.time.advanceMillis(2_000);

      Keyspace added = SimulatedCluster.keyspace("a:", 2, 1, 2);
      assertNull(
          cluster.<String>call(
              done -> admin.keyspaces().change(all -> all.with(added), false, done), "change"));
      cluster.time.advanceMillis(30_000);

      assertEquals(KeyspaceChange.Step.DONE, NodeProbe.keyspaceChange(survivor.node).step());
    }
  }

  private static MemberState stateOf(SimulatedCluster.Machine of, SimulatedCluster.Machine at) {
    return at.node.ring().admin().seats().stream()
        .filter(state -> state.name().equals(of.name()))
        .findFirst()
        .orElseThrow();
  }
}

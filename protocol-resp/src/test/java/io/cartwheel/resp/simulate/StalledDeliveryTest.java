package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member whose engine has stalled still answers heartbeats, but confirms no write. */
@NullMarked
@Tag("slow")
class StalledDeliveryTest extends GatewayFixture {
  private static final int WRITES = 60;

  /** Far below the two request timeouts for which a delivery waits for a needed node. */
  private static final int PROMPT_MILLIS = 100;

  @ParameterizedTest
  @CsvSource({"TRANSACTIONAL, 3", "TRANSACTIONAL, 5", "LINEARIZABLE, 3"})
  void acknowledgedWrites_holdNoMemoryForIt_andReachItLater(Consistency level, int members) {
    prepare(members);
    simulation.nodes.forEach(SimulatedNode::makeDiskFallible);
    simulation.startSteadyAt(level);
    SimulatedNode gateway = newGateway();
    gateway.nodeLimits = RemovalRun.limitsWith(256 << 10);
    gateway.start();
    awaitLease(gateway);
    InlineClient client = at(gateway);
    member(1).setDiskStalled(true);
    // Each shard notices the stall three seconds after its own first write.
    for (int i = 0; i < WRITES; i++) {
      client.expect("SET early" + i + " v", "+OK");
    }
    pass(4_000);

    for (int i = 0; i < WRITES; i++) {
      String write = "SET k" + i + " v";
      long millis = millisOf(() -> client.expect(write, "+OK"));
      assertTrue(millis < PROMPT_MILLIS, write + " has taken " + millis + " ms");
    }
    pass(PROMPT_MILLIS);
    assertNull(NodeProbe.leftovers(gateway.process().node()));

    member(1).setDiskStalled(false);
    simulation.awaitConvergence();
    assertEquals(":" + 2 * WRITES, at(member(1)).send("DBSIZE").reply());
  }
}

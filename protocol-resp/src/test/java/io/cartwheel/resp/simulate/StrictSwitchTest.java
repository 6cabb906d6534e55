package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.admin.UpgradeAdmin.State;
import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactional keys leave their sloppy quorums when the upgrade from version 8 is finalized. */
@Tag("long")
@Tag("simulation")
@Tag("safety")
class StrictSwitchTest extends StrictScenario {
  @Override
  void startNodes() {
    simulation.startUnfinalized(Consistency.TRANSACTIONAL);
  }

  @Test
  void writeAtFallbacks_reachesItsOwners_beforeTheUpgradeCountsAsFinalized() {
    losses.clear();
    kill(a, b);
    simulation.time.advanceMillis(LONG_MILLIS);
    assertEquals("OK", ask(c, "SET", key, "at fallbacks"));
    losses.add(new Loss(REPAIR, simulation.nodes, List.of(a, b)));
    losses.add(new Loss(REPAIR, List.of(a, b), simulation.nodes));
    simulation.nodes.forEach(SimulatedNode::start);
    simulation.await(
        "contact", () -> simulation.nodes.stream().allMatch(SimulatedNode::reachesAll));

    assertEquals("OK", ask(c, "RING", "UPGRADE", "FINALIZE"));
    simulation.time.advanceMillis(5_000);

    assertEquals(State.FINALIZING, state());
    losses.clear();
    simulation.await("strict quorums", () -> state() == State.FINALIZED);
    kill(c);
    assertEquals("at fallbacks", ask(a, "GET", key));
    kill(b);
    assertTrue(ask(a, "SET", key, "in a minority").startsWith("-NOQUORUM"));
  }

  private State state() {
    return c.admin().upgrade().status().state();
  }
}

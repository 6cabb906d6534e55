package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of strict keys at the level linearizable, and the refusals that it adds. */
@Tag("long")
@Tag("simulation")
@Tag("safety")
class LinearizableRulesTest extends StrictRules {
  @Test
  void removalOfTwoOwners_needsForce_andThreeMembersMustStay() {
    kill(a, b);
    simulation.time.advanceMillis(100);
    List.of(a, b).forEach(dead -> assertEquals("OK", ask(c, "RING", "REMOVE", dead)));
    assertTrue(ask(c, "RING", "COMMIT").contains("could lose linearizable writes"));
    assertEquals("OK", ask(c, "RING", "COMMIT", "FORCE"));
    simulation.await("refill", () -> ask(c, "LLEN", key).equals("1"));

    List.of(witness, otherWitness)
        .forEach(node -> assertEquals("OK", ask(c, "RING", "LEAVE", node)));
    assertTrue(ask(c, "RING", "COMMIT", "FORCE").contains("at least 3 members"));
  }

  @Test
  void raisingTheLevel_cannotBeForced() {
    simulation.setLevel("default", Consistency.EVENTUAL);
    kill(a);
    assertEquals("OK", ask(b, "RING", "KEYSPACE", "SET", "default", "CONSISTENCY", "linearizable"));
    assertTrue(ask(b, "RING", "KEYSPACE", "FORCE").contains("cannot be forced"));
  }
}

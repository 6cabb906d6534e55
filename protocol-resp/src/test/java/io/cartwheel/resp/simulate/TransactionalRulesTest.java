package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of strict keys at the level transactional, with {@code fsync = always}. */
@Tag("long")
@Tag("simulation")
@Tag("safety")
class TransactionalRulesTest extends StrictRules {
  @Override
  void startNodes() {
    simulation.startFallible(Consistency.TRANSACTIONAL);
    simulation.setFsyncAlways();
  }

  @Test
  void removalOfTwoOwners_needsForce() {
    kill(a, b);
    simulation.time.advanceMillis(100);
    List.of(a, b).forEach(dead -> assertEquals("OK", ask(c, "RING", "REMOVE", dead)));

    String refusal = ask(c, "RING", "COMMIT");

    assertTrue(refusal.contains("FORCE"), refusal);
    assertEquals("OK", ask(c, "RING", "COMMIT", "FORCE"));
    simulation.await("refill", () -> ask(c, "LLEN", key).equals("1"));
  }
}

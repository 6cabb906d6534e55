package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules by which transactional keys with {@code fsync = everysec} outlast one power loss. */
@Tag("long")
@Tag("simulation")
@Tag("safety")
class UnsyncedRulesTest extends StrictScenario {
  /** Shorter than any recovery. */
  private static final long MOMENT_MILLIS = 20;

  @Override
  void startNodes() {
    simulation.startFallible(Consistency.TRANSACTIONAL);
  }

  @Test
  void ownerThatLostPower_doesNotCount() {
    pushWithout(c);
    kill(a);
    c.start();
    losePower(b);

    assertNextPushSeesIt();
  }

  @Test
  void twoOwnersThatLostPower_serveAgainWithoutTheThird() {
    kill(c);
    losePower(a, b);

    simulation.await("service", () -> ask(a, "SET", key, "x").equals("OK"));

    assertEquals("x", ask(b, "GET", key));
  }

  @Test
  void record_outlastsThePowerLossOfItsOnlyWitness() {
    lose("StoreRecord", otherWitness);
    commitWithoutReaching(a, b, c);
    kill(executor);
    losePower(witness);

    assertNextPushSeesIt();
  }

  @Test
  void witnessThatMergesEarly_keepsItsLock_ifOnlyAQuorumIsLocked() {
    mergeOnlyAtTheFirstOwner("RPUSH", key, "x");
    // Otherwise the read could meet this owner's lock.
    kill(b);

    Call read = begin(a, "LLEN", key);
    simulation.time.advanceMillis(MOMENT_MILLIS);

    assertNull(read.reply, read.toString());
    losses.clear();
    assertEquals("2", replyTo(read));
  }

  @Test
  void valueThatAReadHasShown_outlastsThePowerLossOfItsOnlyHolder() {
    losses.clear();
    assertEquals("OK", ask(executor, "SET", key, "old"));
    simulation.time.advanceMillis(100);
    losses.add(new Loss(REPAIR, simulation.nodes, simulation.nodes));
    Loss lateRead = new Loss("ReadRow", List.of(witness), List.of(a, c));
    losses.add(lateRead);
    Call read = begin(witness, "GET", key);
    awaitSent("RowRead");
    Message late = awaitLost("ReadRow", a);
    mergeOnlyAtTheFirstOwner("SET", key, "new");
    losses.remove(lateRead);
    losses.add(new Loss("ReadRow", List.of(witness), List.of(c)));
    simulation.network.inject(witness.address, a.address, late);
    assertEquals("new", replyTo(read));

    kill(executor);
    losePower(a);
    losses.clear();

    executor.start();
    simulation.awaitConvergence();
    assertEquals("new", ask(b, "GET", key));
  }

  /** The owners a and b are the witnesses. The record reaches only a, and is not synced there. */
  private void mergeOnlyAtTheFirstOwner(Object... command) {
    lose("StoreRecord", b);
    begin(executor, command);
    awaitSent("StoreRecord");
    lose("StoreRecord", a);
    simulation.time.advanceMillis(3);
  }
}

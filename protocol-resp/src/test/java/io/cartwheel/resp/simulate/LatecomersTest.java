package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transactions that arrive while their batch waits for its locks. */
@NullMarked
@Tag("slow")
class LatecomersTest extends GatewayFixture {
  private static final int WITNESSES = 2;

  /** The deliveries of the locks that the network holds back. */
  private final List<Runnable> held = new ArrayList<>();

  private boolean isHolding = true;
  private int storedRecords;

  /** A blind write of an eventual key can pass a lock, and a latecomer would have to see it. */
  @ParameterizedTest
  @CsvSource({"transactional, 1", "eventual, 2"})
  void latecomers_shareTheCommit_onlyIfNoWriteCanPassTheLocks(String level, int commits) {
    SimulatedNode gateway = startSteadyWithGateway(3);
    simulation.setKeyspace("q:", "CONSISTENCY", level, "FORCE");
    pass(3_000);
    holdLocks(gateway);
    List<InlineClient> clients = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      clients.add(at(gateway).send("EVAL \"return redis.call('INCR', KEYS[1])\" 2 q:n q:other"));
      pass(3);
    }

    release();

    assertEquals(
        List.of(":1", ":2", ":3", ":4"), clients.stream().map(InlineClient::reply).toList());
    assertEquals(commits * WITNESSES, storedRecords);
  }

  @Test
  void latecomer_seesAWriteThatHasFollowedABrokenLock() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    InlineClient first = at(gateway).expect("SET k old", "+OK");
    InlineClient late = at(gateway);
    pass(100);
    holdLocks(gateway);
    first.send("SET k other NX");
    pass(3);
    gateway.setPaused(true);
    at(member(0)).expect("SET k new", "+OK");
    assertTrue(
        simulation.nodes.stream().anyMatch(node -> node.count("transaction.broken-locks") > 0));

    late.send("SET k other NX GET");
    gateway.setPaused(false);
    pass(1);
    release();

    assertEquals("$3 new", late.reply());
  }

  private void holdLocks(SimulatedNode gateway) {
    simulation.network.setWeather(
        (from, to, message, nanos) -> {
          storedRecords += FaultInjector.isOfStep(message, "StoreRecord") ? 1 : 0;
          boolean isHeld = isHolding && to.equals(gateway.address) && isLock(message);
          if (isHeld) {
            held.add(() -> simulation.network.inject(from, to, message));
          }
          return new VirtualNetwork.Passage(
              isHeld ? List.of() : List.of(CostMeter.DELAY_NANOS), false);
        });
  }

  private static boolean isLock(Message message) {
    return FaultInjector.isOfStep(message, "LockedAndFetched|Granted");
  }

  private void release() {
    assertFalse(held.isEmpty());
    isHolding = false;
    held.forEach(Runnable::run);
  }
}

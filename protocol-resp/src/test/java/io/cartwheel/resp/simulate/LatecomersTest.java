package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that arrive while their batch waits for its locks. */
@NullMarked
@Tag("slow")
class LatecomersTest extends GatewayFixture {
  private static final int WITNESSES = 2;

  /** An attempt then outlasts a broken lock, as it can behind a slow holder. */
  private static final NodeSettings.Timeouts PATIENT =
      TestSettings.timeouts(30_000, 12_000, 14_000, 200, 1_000);

  /** A reply that is nested too deeply undoes its script; within MULTI, by a rollback. */
  private static final String ROLL_BACK = "local t = {} t[1] = t return t";

  /** The deliveries of the locks that the network holds back. */
  private final List<Runnable> held = new ArrayList<>();

  private boolean isHolding = true;
  private boolean dropsInquiries;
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

  @Test
  void latecomer_getsNoValueFromUnderABrokenLock() {
    assertEquals("$3 new", replyAfterABrokenLock(late -> late.send("SET k other NX GET")));
  }

  @ParameterizedTest
  @CsvSource({"false, :1", "true, *1 :1"})
  void latecomer_getsNoErrorFromUnderABrokenLock(boolean isInMulti, String reply) {
    String script = "if redis.call('GET', KEYS[1]) == 'old' then " + ROLL_BACK + " end return 1";

    assertEquals(
        reply,
        replyAfterABrokenLock(late -> send(late, "EVAL \"" + script + "\" 2 k other", isInMulti)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void latecomersThatRollBack_doNotStarveTheFirstMember(boolean isInMulti) {
    SimulatedNode gateway = startSteadyWithGateway(3);
    String failing = "EVAL \"redis.call('INCR', KEYS[1]) " + ROLL_BACK + "\" 2 n other";
    holdLocks(gateway);
    InlineClient first = at(gateway).send("MSET n 7 other 7");
    pass(3);
    InlineClient looping = at(gateway);
    send(looping, failing, isInMulti);
    pass(50);
    release();

    for (int errors = 0; !first.hasReply(); errors++) {
      assertTrue(errors < 10, "the first member is still waiting");
      assertTrue(looping.reply().contains("nothing was written"));
      send(looping, failing, isInMulti);
    }

    assertEquals("+OK", first.reply());
    at(gateway).expect("GET n", "$1 7");
  }

  private static void send(InlineClient client, String command, boolean isInMulti) {
    if (isInMulti) {
      client.expect("MULTI", "+OK").expect(command, "+QUEUED");
    }
    client.send(isInMulti ? "EXEC" : command);
  }

  /** The command joins a batch whose copy of k is "old", although k has since been set to "new". */
  private String replyAfterABrokenLock(Consumer<InlineClient> command) {
    SimulatedNode gateway = startWithPatientGateway();
    InlineClient first = at(gateway).expect("SET k old", "+OK");
    pass(100);
    holdLocks(gateway);
    first.send("MSETNX k first other first");
    pass(3);
    dropsInquiries = true;
    at(member(0)).expect("SET k new", "+OK");
    dropsInquiries = false;
    InlineClient late = at(gateway);
    command.accept(late);
    pass(50);
    assertFalse(first.hasReply());

    release();
    return late.reply();
  }

  private SimulatedNode startWithPatientGateway() {
    prepare(3);
    simulation.startSteadyAt(Consistency.TRANSACTIONAL);
    SimulatedNode gateway = newGateway();
    gateway.timeouts = PATIENT;
    gateway.start();
    awaitLease(gateway);
    pass(1_000);
    return gateway;
  }

  private void holdLocks(SimulatedNode executor) {
    simulation.network.setWeather((from, to, message, nanos) -> {
      storedRecords += FaultSchedule.isOfStep(message, "StoreRecord") ? 1 : 0;
      boolean isHeld = isHolding && to.equals(executor.address) && isLock(message);
      if (isHeld) {
        held.add(() -> simulation.network.inject(from, to, message));
      }
      boolean isDropped =
          dropsInquiries
              && to.equals(executor.address)
              && FaultSchedule.isOfStep(message, "Inquire|Wound");
      return new VirtualNetwork.Passage(
          isHeld || isDropped ? List.of() : List.of(CostMeter.DELAY_NANOS), false);
    });
  }

  private static boolean isLock(Message message) {
    return FaultSchedule.isOfStep(message, "LockedAndFetched|Granted");
  }

  private void release() {
    assertFalse(held.isEmpty());
    isHolding = false;
    held.forEach(Runnable::run);
  }
}

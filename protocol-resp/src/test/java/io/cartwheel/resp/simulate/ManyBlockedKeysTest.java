package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands that block on thousands of keys, at a gateway, in virtual time. */
@Tag("slow")
class ManyBlockedKeysTest {
  private static final int FEW = 1_250;
  private static final int MANY = 10_000;

  /** A command in each layout of keys, and the write that serves it. */
  enum Command {
    XREAD,
    XREADGROUP,
    BRPOP,
    BZMPOP;

    Call waitingFor(List<String> keys) {
      List<String> ids = Collections.nCopies(keys.size(), this == XREAD ? "$" : ">");
      return switch (this) {
        case XREAD -> new Call(this, "BLOCK", 0, "STREAMS", keys, ids);
        case XREADGROUP -> new Call(this, "GROUP", "g", "c", "BLOCK", 0, "STREAMS", keys, ids);
        case BRPOP -> new Call(this, keys, 0);
        case BZMPOP -> new Call(this, 0, keys.size(), keys, "MIN", "COUNT", 2);
      };
    }

    Call filling(String key) {
      return switch (this) {
        case XREAD, XREADGROUP -> new Call("XADD", key, "1-1", "f", "v");
        case BRPOP -> new Call("RPUSH", key, "v");
        case BZMPOP -> new Call("ZADD", key, 1, "v");
      };
    }
  }

  @TempDir Path directory;
  private Simulation simulation;
  private SimulatedNode gateway;

  private void start(Consistency level) {
    simulation = Simulation.startSteady(3, 1, level, directory);
    gateway = simulation.gateways.addMetered();
    simulation.gateways.startAll();
  }

  @AfterEach
  void stop() {
    simulation.allNodes().forEach(SimulatedNode::close);
  }

  private List<String> keysFor(Command command, String prefix, int count) {
    List<String> keys = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    if (command == Command.XREADGROUP) {
      simulation.query(
          keys.stream().map(key -> new Call("XGROUP", "CREATE", key, "g", 0, "MKSTREAM")).toList());
    }
    return keys;
  }

  private Call begin(Call call) {
    new Connection(simulation, gateway, CostMeter.DELAY_NANOS, 0).send(call, () -> {});
    return call;
  }

  private void assertServedWithinASecond(Command command, Call blocked, String key) {
    assertNull(blocked.reply, () -> blocked.texts().toString());
    simulation.query(List.of(command.filling(key)));
    simulation.time.advanceMillis(1_000);
    assertEquals(List.of(key), blocked.texts().stream().limit(1).toList());
  }

  /** From the command's arrival, through a renewal, until it has given up its places. */
  private Map<Cost, Double> costOf(Command command, int keyCount) {
    List<String> keys = keysFor(command, keyCount + ":", keyCount);
    return simulation.meter.measure(() -> {
      Call blocked = begin(command.waitingFor(keys));
      simulation.time.advanceMillis(BlockingQueues.RENEWAL_MILLIS + 2_000);
      assertServedWithinASecond(command, blocked, keys.get(keyCount - 1));
    });
  }

  @ParameterizedTest
  @EnumSource(Command.class)
  void cost_growsNoFasterThanTheKeys(Command command) {
    start(Consistency.TRANSACTIONAL);

    Map<Cost, Double> few = costOf(command, FEW);
    Map<Cost, Double> many = costOf(command, MANY);

    for (Cost cost : List.of(Cost.MESSAGES, Cost.BYTES, Cost.ALLOCATED)) {
      double growth = many.get(cost) / few.get(cost);
      System.out.printf(
          "%s %s: %.0f per key, %.1f times%n", command, cost, many.get(cost) / MANY, growth);
      assertTrue(growth <= 1.15 * MANY / FEW, cost + " grows " + growth + " times");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"XREAD", "BRPOP"})
  void client_isServedWhileItsPlacesMoveToOtherCoordinators(Command command) {
    start(Consistency.EVENTUAL);
    List<String> keys = keysFor(command, "k", MANY);
    Call blocked = begin(command.waitingFor(keys));
    simulation.time.advanceMillis(1_000);

    simulation.nodes.get(0).kill();
    simulation.time.advanceMillis(100);

    assertServedWithinASecond(command, blocked, keys.get(MANY - 1));
  }

  @Test
  void pop_prefersTheFirstKeyThatHasItems() {
    start(Consistency.EVENTUAL);
    List<String> keys = keysFor(Command.BRPOP, "k", FEW);
    List<String> filled = List.of(keys.get(70), keys.get(700), keys.get(FEW - 1));
    filled.forEach(key -> simulation.query("RPUSH", key, "v"));

    for (String key : filled) {
      assertEquals(List.of(key, "v"), simulation.query("BRPOP", keys, 0).texts());
    }
  }

  @Test
  void quietStreams_doNotShortenTheReply() {
    start(Consistency.EVENTUAL);
    List<String> keys = keysFor(Command.XREAD, "k", MANY);
    Call blocked = begin(Command.XREAD.waitingFor(keys));
    simulation.time.advanceMillis(1_000);

    simulation.query(
        Call.transaction(
            Collections.nCopies(20, "*").stream()
                .map(id -> new Call("XADD", "k7", id, "f", "v"))
                .toList()));

    simulation.await("the entries", () -> blocked.reply != null);
    assertEquals(20, Collections.frequency(blocked.texts(), "v"));
  }

  @Test
  void beyondTheLimit_onlyKeysOfOneSlotAreServed() {
    start(Consistency.EVENTUAL);
    List<String> apart = keysFor(Command.BRPOP, "k", 16_385);
    List<String> together = keysFor(Command.BRPOP, "{k}", 20_000);

    Call refused = begin(Command.BRPOP.waitingFor(apart).orError("ERR"));
    Call blocked = begin(Command.BRPOP.waitingFor(together));

    simulation.time.advanceMillis(1_000);
    assertEquals(
        List.of("-ERR a blocking command takes at most 16384 keys of different slots"),
        refused.texts());
    assertServedWithinASecond(Command.BRPOP, blocked, together.get(19_999));
  }

  @Test
  void beyondTheMembersRoom_manyKeysAreRefused_andOtherClientsAreWoken() {
    start(Consistency.EVENTUAL);
    gateway.config.clientsMaxMemoryBytes = 1 << 30;
    List<String> keys = keysFor(Command.XREAD, "k", MANY);
    List<Call> readers = new ArrayList<>();
    do {
      readers.add(begin(Command.XREAD.waitingFor(keys).orError("ERR")));
      simulation.time.advanceMillis(1_000);
    } while (Call.last(readers).reply == null && readers.size() < 10);

    Call refused = readers.remove(readers.size() - 1);
    assertTrue(refused.texts().toString().contains("larger heap"), refused.texts()::toString);
    Call worker = begin(Command.BRPOP.waitingFor(List.of("jobs")));
    simulation.time.advanceMillis(100);
    assertServedWithinASecond(Command.BRPOP, worker, "jobs");
    assertServedWithinASecond(Command.XREAD, Call.last(readers), keys.get(MANY - 1));
  }

  @Test
  void beyondHalfOfTheClientsMemory_manyKeysAreRefusedUntilOthersHaveLeft() {
    start(Consistency.EVENTUAL);
    gateway.config.clientsMaxMemoryBytes = 5 << 20;
    List<String> keys = keysFor(Command.XREAD, "k", 2 * FEW);
    Call first = begin(Command.XREAD.waitingFor(keys));
    simulation.time.advanceMillis(1_000);

    Call refused = begin(Command.XREAD.waitingFor(keys).orError("ERR"));
    simulation.time.advanceMillis(10);

    assertTrue(refused.texts().get(0).endsWith("clients.max-memory"), refused.texts()::toString);
    assertServedWithinASecond(Command.XREAD, first, "k0");
    Call later = begin(Command.XREAD.waitingFor(keys));
    simulation.time.advanceMillis(1_000);
    assertServedWithinASecond(Command.XREAD, later, "k1");
  }
}

package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.BulkMessages.ApplyAll;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All machines lose power during a change that is stored in several steps. */
@Tag("slow")
class PowerLossRemovalsTest extends RemovalFixture {
  private static final int SIZE = 4_000;
  private static final int KEPT = 750;
  private static final String PADDING = "x".repeat(200);
  private static final List<String> KEPT_ITEMS =
      IntStream.range(SIZE - KEPT, SIZE).mapToObj(i -> i + PADDING).toList();

  private final List<String> witnesses = new ArrayList<>();
  private boolean isSecondSliceSent;

  private void start(int members) {
    start(members, Consistency.TRANSACTIONAL, 4 << 20);
    simulation.observe((from, to, message, arrives) -> {
      if (message instanceof StoreRecord record) {
        witnesses.clear();
        record.attempt().witnesses().forEach(witness -> witnesses.add(witness.value()));
      }
    });
  }

  @Test
  void trim_ofWhichOneDiskHasTheFirstSlice_keepsItsItems() {
    start(3);
    fill("RPUSH", "log", SIZE, i -> List.of(i + PADDING));

    losePowerAfterFirstSlice(new Call("LTRIM", "log", -KEPT, -1));

    assertEquals(KEPT_ITEMS, ask("LRANGE", "log", -KEPT, -1));
  }

  @Test
  void trim_whoseWitnessesLoseTheirDisks_isCompletedByTheOwnerWithTheFirstSlice() {
    start(3);
    fill("RPUSH", "log", SIZE, i -> List.of(i + PADDING));

    SimulatedNode owner = deliverFirstSlice(new Call("LTRIM", "log", -KEPT, -1));
    simulation.nodes.stream().filter(node -> node != owner).forEach(node -> node.disk().erase());
    losePower(node -> node.disk().unsyncedBytes().size());

    assertEquals(KEPT_ITEMS, ask("LRANGE", "log", 0, -1));
  }

  @Test
  void sortIntoItsSource_ofWhichOneDiskHasTheFirstSlice_keepsAllItems() {
    start(3);
    fill("RPUSH", "log", KEPT, i -> List.of(i + PADDING));

    losePowerAfterFirstSlice(new Call("SORT", "log", "ALPHA", "STORE", "log"));

    assertEquals(List.of("" + KEPT), ask("LLEN", "log"));
  }

  @Test
  void moveWithinASlot_ofWhichOneDiskHasTheFirstSlice_keepsAllItems() {
    start(3);
    fill("RPUSH", "{q}a", KEPT, i -> List.of(i + PADDING));
    String moveAll = "while redis.call('LMOVE', KEYS[1], KEYS[2], 'LEFT', 'RIGHT') do end";

    losePowerAfterFirstSlice(new Call("EVAL", moveAll, 2, "{q}a", "{q}b"));

    assertEquals(KEPT, ask("LRANGE", "{q}a", 0, -1).size() + ask("LRANGE", "{q}b", 0, -1).size());
  }

  /** One owner misses all steps but the last, and alone keeps what it has not synced. */
  @Test
  void renameInSteps_ofWhichOneDiskHasTheLast_keepsAllItems() {
    start(3, Consistency.EVENTUAL, SMALL_BYTES);
    int size = 34_000;
    for (int from = 0; from < size; from += 2_000) {
      ask("RPUSH", "{q}a", Collections.nCopies(2_000, "e"));
    }
    syncAll();
    SimulatedNode owner = ownersOf("{q}a").get(2);
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(
            to.equals(owner.address) && isEarlierStep(message)
                ? List.of()
                : List.of(CostMeter.DELAY_NANOS),
            false));

    assertEquals(List.of("OK"), ask("RENAME", "{q}a", "{q}b"));
    pass(5);
    simulation.network.heal();
    losePower(node -> node == owner ? node.disk().unsyncedBytes().size() : 0);

    assertEquals(List.of("0"), ask("EXISTS", "{q}a"));
    assertEquals(List.of("" + size), ask("LLEN", "{q}b"));
  }

  private static boolean isEarlierStep(Message message) {
    if (message instanceof Message.Batch batch) {
      return batch.messages().stream().anyMatch(PowerLossRemovalsTest::isEarlierStep);
    }
    return message instanceof Merge step
        && step.rows().size() > 1
        && step.rows().stream().allMatch(row -> row.entry().key()[3] == 'b');
  }

  /** Only the owner that is no witness keeps what it has not synced, which ends with that slice. */
  private void losePowerAfterFirstSlice(Call change) {
    SimulatedNode owner = deliverFirstSlice(change);
    losePower(node -> node == owner ? node.disk().unsyncedBytes().size() : 0);
  }

  /** Returns the owner that is no witness, which alone has merged a slice. */
  private SimulatedNode deliverFirstSlice(Call change) {
    syncAll();
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(
            isWithheld(to, message) ? List.of() : List.of(CostMeter.DELAY_NANOS), false));
    new Connection(simulation, gateway).send(change, () -> {});
    assertTrue(simulation.time.runUntil(() -> isSecondSliceSent, 10_000));
    Restarts.killAll(simulation);
    simulation.network.heal();
    return simulation.nodes.stream()
        .filter(node -> !witnesses.contains(node.name))
        .findFirst()
        .orElseThrow();
  }

  private boolean isWithheld(String to, Message message) {
    if (message instanceof Message.Batch batch) {
      return batch.messages().stream().anyMatch(one -> isWithheld(to, one));
    }
    if (!(message instanceof Apply apply) || apply.slice().rows().isEmpty()) {
      return false;
    }
    boolean isFirst = apply.slice().rows().get(0).entry() instanceof Key;
    isSecondSliceSent |= !isFirst;
    return !isFirst
        || simulation.nodes.stream()
            .anyMatch(node -> node.address.equals(to) && witnesses.contains(node.name));
  }

  /** The source's owners keep its deletion, and the witnesses that of the record. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rename_whoseDestinationsOwnersLoseTheirLogs_keepsTheKey(boolean isList) {
    start(7);
    ask(isList ? "RPUSH" : "SET", "old", "value");
    String renamed = keyOfOtherOwners("old");
    List<SimulatedNode> losing = ownersOf(renamed);
    syncAll();

    assertEquals(List.of("OK"), ask("RENAME", "old", renamed));
    pass(50);
    losePower(node -> losing.contains(node) ? 0 : node.disk().unsyncedBytes().size());

    assertEquals(List.of("1"), ask("EXISTS", "old", renamed));
  }

  /** One owner of the source keeps its whole log, and all other members only what was synced. */
  @ParameterizedTest
  @CsvSource({"0, 0", "2, 0", "0, 50", "2, 50", "0, 400", "2, 400"})
  void smallMove_ofWhichOneDiskHasTheRemoval_keepsItsElement(int owner, int afterMillis) {
    start(7);
    String destination = keyOfOtherOwners("jobs");
    ask("RPUSH", "jobs", "old", "other");
    SimulatedNode keeping = ownersOf("jobs").get(owner);
    syncAll();

    assertEquals(List.of("old"), ask("LMOVE", "jobs", destination, "LEFT", "RIGHT"));
    pass(5 + afterMillis);
    losePower(node -> node == keeping ? node.disk().unsyncedBytes().size() : 0);

    assertEquals(List.of("other"), ask("LRANGE", "jobs", 0, -1));
    assertEquals(List.of("old"), ask("LRANGE", destination, 0, -1));
  }

  @Test
  void smallMove_isNotSyncedBeforeItsReply_andLeavesNoRecord() {
    start(7);
    String destination = keyOfOtherOwners("set");
    ask("SADD", "set", "old");
    syncAll();

    assertEquals(List.of("1"), ask("SMOVE", "set", destination, "old"));
    ownersOf(destination).forEach(node -> assertFalse(node.disk().unsyncedBytes().isEmpty()));
    pass(400);
    simulation.nodes.forEach(node -> node.disk().sync());
    List<Message> redelivered = new ArrayList<>();
    simulation.observe((from, to, message, arrives) -> {
      if (message instanceof Apply || message instanceof ApplyAll) {
        redelivered.add(message);
      }
    });
    losePower(node -> 0);

    assertEquals(List.of(), redelivered);
  }

  @Test
  void smallMove_whoseRecoveryLosesPowerToo_keepsItsElement() {
    start(7);
    String destination = keyOfOtherOwners("jobs");
    ask("RPUSH", "jobs", "old");
    List<SimulatedNode> sources = ownersOf("jobs");
    ToIntFunction<SimulatedNode> sourcesLogs =
        node -> sources.contains(node) ? node.disk().unsyncedBytes().size() : 0;
    syncAll();
    ask("LMOVE", "jobs", destination, "LEFT", "RIGHT");
    pass(5);

    cutPower(sourcesLogs);
    assertTrue(simulation.time.runUntil(() -> recoveredRecords() == sources.size(), 10_000));
    ownersOf(destination).forEach(node -> assertEquals(List.of(), node.disk().unsyncedBytes()));
    pass(5);
    losePower(sourcesLogs);

    assertEquals(List.of("old"), ask("LRANGE", destination, 0, -1));
  }

  /** Machines do not lose their power at the same instant. */
  @Test
  void smallMove_whoseGatewayFailsFirst_keepsItsElement() {
    start(7);
    String destination = keyOfOtherOwners("jobs");
    ask("RPUSH", "jobs", "old");
    List<SimulatedNode> sources = ownersOf("jobs");

    killGatewayAfterRecord("LMOVE jobs " + destination + " LEFT RIGHT");
    assertTrue(simulation.time.runUntil(() -> recoveredRecords() >= 2, 10_000));
    pass(5);
    losePower(node -> sources.contains(node) ? node.disk().unsyncedBytes().size() : 0);

    assertEquals(List.of("old"), ask("LRANGE", destination, 0, -1));
  }

  /** The witnesses own neither list, and their rows reach only the source's owners. */
  @Test
  void smallMove_whoseWitnessesDeliverOnlyTheRemoval_keepsItsElement() {
    start(9);
    String destination = keyOfOtherOwners("jobs");
    String first = keyOfOtherOwners("jobs", destination);
    ask("RPUSH", "jobs", "old");
    List<SimulatedNode> sources = ownersOf("jobs");
    String script = "EVAL \"redis.call('LMOVE', KEYS[2], KEYS[3], 'LEFT', 'RIGHT')\" 3 %s jobs %s";

    killGatewayAfterRecord(script.formatted(first, destination));
    for (SimulatedNode witness : ownersOf(first)) {
      ownersOf(destination).forEach(to -> simulation.network.mute(witness.address, to.address));
    }
    List<Message> delivered = new ArrayList<>();
    simulation.observe((from, to, message, arrives) -> {
      if (message instanceof Apply || message instanceof ApplyAll) {
        delivered.add(message);
      }
    });
    assertTrue(simulation.time.runUntil(() -> !delivered.isEmpty(), 10_000));
    pass(5);
    simulation.network.heal();
    losePower(node -> sources.contains(node) ? node.disk().unsyncedBytes().size() : 0);

    assertEquals(List.of("old"), ask("LRANGE", destination, 0, -1));
  }

  private void killGatewayAfterRecord(String command) {
    syncAll();
    witnesses.clear();
    at(gateway).send(command);
    assertTrue(simulation.time.runUntil(() -> !witnesses.isEmpty(), 1_000));
    pass(1);
    gateway.kill();
  }

  private long recoveredRecords() {
    return simulation.nodes.stream().mapToLong(node -> node.count("transaction.recovered")).sum();
  }

  private String keyOfOtherOwners(String... keys) {
    List<SimulatedNode> taken = Stream.of(keys).flatMap(key -> ownersOf(key).stream()).toList();
    return IntStream.range(0, 1_000)
        .mapToObj(i -> "new" + i)
        .filter(key -> Collections.disjoint(ownersOf(key), taken))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void restorePosition_outlastsNoKeyBeforeIt() {
    start(7);
    List<String> keys = IntStream.range(0, 50).mapToObj(i -> "k" + i).toList();
    syncAll();
    keys.forEach(key -> ask("SET", key, "restored"));

    at(member(0)).expect("RESTORER PROGRESS position", "+OK");
    losePower(node -> 0);

    assertEquals(List.of("50"), ask("EXISTS", keys));
  }

  private void syncAll() {
    pass(2_000);
    simulation.nodes.forEach(node -> node.disk().sync());
  }

  private void cutPower(ToIntFunction<SimulatedNode> keptBatches) {
    Restarts.killAll(simulation);
    simulation.nodes.forEach(node -> node.disk().losePowerKeeping(keptBatches.applyAsInt(node)));
    simulation.allNodes().forEach(SimulatedNode::start);
  }

  private void losePower(ToIntFunction<SimulatedNode> keptBatches) {
    cutPower(keptBatches);
    Restarts.awaitSync(simulation);
    awaitLease(gateway);
    pass(1_000);
  }
}

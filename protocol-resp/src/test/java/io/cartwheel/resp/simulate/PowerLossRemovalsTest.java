package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All machines lose power during a change that is stored in several steps. */
@Tag("slow")
class PowerLossRemovalsTest extends RemovalFixture {
  private static final int SIZE = 4_000;
  private static final int KEPT = 750;
  private static final String PADDING = "x".repeat(200);
  private static final int SLICE_BYTES = 50_000;

  private final List<String> witnesses = new ArrayList<>();

  private void start(int members) {
    start(members, Consistency.TRANSACTIONAL, 4 << 20);
    simulation.observe(
        (from, to, message, arrives) -> {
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

    assertEquals(
        IntStream.range(SIZE - KEPT, SIZE).mapToObj(i -> i + PADDING).toList(),
        ask("LRANGE", "log", -KEPT, -1));
  }

  @Test
  void sortIntoItsSource_ofWhichOneDiskHasTheFirstSlice_keepsAllItems() {
    start(3);
    fill("RPUSH", "log", KEPT, i -> List.of(i + PADDING));

    losePowerAfterFirstSlice(new Call("SORT", "log", "ALPHA", "STORE", "log"));

    assertEquals(List.of("" + KEPT), ask("LLEN", "log"));
  }

  /** Only the owner that is no witness keeps anything that it has not synced. */
  private void losePowerAfterFirstSlice(Call change) {
    syncAll();
    new Connection(simulation, gateway).send(change, () -> {});
    assertTrue(
        simulation.time.runUntil(
            () -> simulation.nodes.stream().anyMatch(node -> batchesUpToFirstSlice(node) > 0),
            10_000));
    losePower(this::batchesUpToFirstSlice);
  }

  private int batchesUpToFirstSlice(SimulatedNode node) {
    List<Integer> batches = node.disk().unsyncedBytes();
    for (int i = 0; i < batches.size() && !witnesses.contains(node.name); i++) {
      if (batches.get(i) > SLICE_BYTES) {
        return i + 1;
      }
    }
    return 0;
  }

  /** The source's owners keep its deletion, and the witnesses that of the record. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rename_whoseDestinationsOwnersLoseTheirLogs_keepsTheKey(boolean isList) {
    start(7);
    ask(isList ? "RPUSH" : "SET", "old", "value");
    String renamed =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "new" + i)
            .filter(key -> Collections.disjoint(ownersOf(key), ownersOf("old")))
            .findFirst()
            .orElseThrow();
    List<SimulatedNode> losing = ownersOf(renamed);
    syncAll();

    assertEquals(List.of("OK"), ask("RENAME", "old", renamed));
    pass(50);
    losePower(node -> losing.contains(node) ? 0 : node.disk().unsyncedBytes().size());

    assertEquals(List.of("1"), ask("EXISTS", "old", renamed));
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

  private void losePower(ToIntFunction<SimulatedNode> keptBatches) {
    Restarts.killAll(simulation);
    simulation.nodes.forEach(node -> node.disk().losePowerKeeping(keptBatches.applyAsInt(node)));
    simulation.allNodes().forEach(SimulatedNode::start);
    Restarts.awaitSync(simulation);
    awaitLease(gateway);
    pass(1_000);
  }
}

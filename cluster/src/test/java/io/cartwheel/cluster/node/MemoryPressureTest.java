package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.environment.Footprint;
import io.cartwheel.cluster.kit.TestLists;
import io.cartwheel.cluster.kit.TestLists.Step;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.ValueNeed;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole nodes whose budgets and caches compete for a small total. */
class MemoryPressureTest extends TransactionCluster {
  private static final int TOTAL_BYTES = 4 << 20;
  private static final int TRANSACTION_BYTES = 2 << 20;

  private void start(int size, long seed) {
    SimulatedCluster small = new SimulatedCluster(directory, seed, size, 2);
    small.limits =
        TestSettings.limits(
            1 << 20, 10, 100, 86_400_000L, 5_000, 512 << 10, 0, 64 << 20, TRANSACTION_BYTES);
    small.newMemory = () -> new NodeMemory(TOTAL_BYTES, TOTAL_BYTES, Footprint.NO_WASTE);
    start(small);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void largeTransactionsAtAllNodes_commit_thoughClientsHoldEveryTotal(long seed) {
    start(4, seed);
    AtomicLong clients = new AtomicLong(TOTAL_BYTES);
    running().forEach(machine -> machine.memory.register(MemoryUse.CLIENTS, clients::get));
    String value = "v".repeat(1_000);

    List<List<Result<List<String>>>> answers = new ArrayList<>();
    for (int t = 0; t < 6; t++) {
      String prefix = t + ":";
      answers.add(
          begin(
              t % 4,
              multi(
                  IntStream.range(0, 500)
                      .mapToObj(k -> set(prefix + k, value))
                      .toArray(Step[]::new))));
    }

    answers.forEach(this::valueOf);
    assertTrue(count("transaction.wounds") > 0, "they share no key, only memory");
    assertEquals(0, count("transaction.faults"));
    clients.set(0);
    awaitQuiet();
  }

  @Test
  void secondBodyThatNeedsMuchMemory_waitsWithoutItsLocks_andTakesEffectOnce() {
    start(3, 1);
    List<TransactionRun<List<String>>> runs = new ArrayList<>();
    List<Result<List<String>>> first = beginAndHold(0, runs, push("a", "x"));
    runs.get(0).reserve(TRANSACTION_BYTES);

    List<Result<List<String>>> second =
        begin(
            0,
            new TransactionRequest<>(
                keys("b"),
                0,
                run ->
                    TestLists.execute(
                        run,
                        List.of(push("b", "y")),
                        new ArrayList<>(),
                        results -> {
                          run.reserve(TRANSACTION_BYTES);
                          run.commit(results);
                        }),
                ValueNeed.ALL));
    cluster.time.advanceMillis(3_000);
    assertEquals("", list(1, "b"));
    run(0, push("small", "z"));
    runs.get(0).commit(List.of());

    valueOf(first);
    valueOf(second);
    assertEquals("y", list(1, "b"));
    awaitQuiet();
  }

  @Test
  void absentKeys_costLittle_atExecutorAndCoordinator() {
    start(1, 1);
    List<TransactionRun<List<String>>> runs = new ArrayList<>();

    List<Result<List<String>>> answer =
        beginAndHold(
            0,
            runs,
            IntStream.range(0, 1_000).mapToObj(k -> read("absent:" + k)).toArray(Step[]::new));

    assertTrue(runs.get(0).sizeBytes() < 600_000, runs.get(0).sizeBytes() + " bytes");
    assertTrue(cluster.machine(0).memory.usedBytes(MemoryUse.LOCKS) < 800_000);
    runs.get(0).commit(List.of());
    valueOf(answer);
    awaitQuiet();
  }

  @Test
  void rowCache_growsIntoSpareMemory_andGivesItBackToABurst() {
    start(1, 1);
    writeRows("a");
    assertTrue(gauge("cache.rows.size") > TOTAL_BYTES / 2);
    long hits = gauge("cache.rows.hits");
    assertRows("a");
    assertTrue(gauge("cache.rows.hits") >= hits + 300);

    ByteBudget burst = cluster.machine(0).memory.newBudget(MemoryUse.WRITES, TOTAL_BYTES);
    assertTrue(burst.take(3 << 20));
    cluster.await(() -> gauge("cache.rows.size") < TOTAL_BYTES / 8, "eviction");
    long misses = gauge("cache.rows.misses");
    assertRows("a");
    assertTrue(gauge("cache.rows.misses") > misses + 200);

    burst.giveBack(3 << 20);
    writeRows("b");
    assertTrue(gauge("cache.rows.size") > TOTAL_BYTES / 2);
    assertRows("b");
  }

  private void writeRows(String letter) {
    IntStream.range(0, 300).forEach(k -> cluster.set(0, "row:" + k, letter.repeat(7_500)));
  }

  private void assertRows(String letter) {
    IntStream.range(0, 300)
        .forEach(k -> assertEquals(List.of(letter.repeat(7_500)), cluster.values(0, "row:" + k)));
  }

  private long gauge(String name) {
    return (Long) cluster.machine(0).metrics.getGauges().get(name).getValue();
  }
}

package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.kit.TestLists.Step;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What one transaction must manage with the limit of a 512 MB heap. */
@Tag("long")
@Tag("simulation")
class LargeTransactionsTest extends TransactionCluster {
  @BeforeEach
  void start() {
    SimulatedCluster unstarted = new SimulatedCluster(directory, 1, 3, 2);
    unstarted.limits =
        TestSettings.limits(
            1 << 20, 10, 100, 86_400_000L, 5_000, 16 << 20, 0, 128 << 20, (512 << 20) / 5);
    start(unstarted);
  }

  @Test
  void tenThousandKeys() {
    run(0, IntStream.range(0, 10_000).mapToObj(i -> set("key" + i, "v")).toArray(Step[]::new));

    assertEquals(List.of("v"), cluster.values(1, "key9999"));
    awaitQuiet();
    assertEquals(10_000, cluster.machine(2).storedKeys().size());
    assertEquals(0, count("transaction.broken-locks") + count("transaction.faults"));
  }

  @Test
  void executorIsHeldUpInMidRecord_theTransactionRunsAgain_andTakesEffectOnce() {
    Step[] steps =
        IntStream.range(0, 8)
            .mapToObj(i -> set("key" + i, "v".repeat(200_000)))
            .toArray(Step[]::new);
    steps[0] = push("list", "x");
    var answer = begin(0, multi(steps));
    lose((from, to, message) -> message instanceof StoreRecord chunk && chunk.index() > 0);
    cluster.await(() -> hasRecord(cluster.machine(1)), "first chunk");

    cluster.machine(0).pause();
    cluster.await(() -> running().stream().noneMatch(TransactionCluster::hasRecord), "fences");
    cluster.network.heal();
    cluster.machine(0).resume();

    valueOf(answer);
    awaitQuiet();
    assertEquals("x", list(1, "list"));
    assertEquals(8, cluster.machine(2).storedKeys().size());
  }

  @Test
  void hundredThousandElementsInOneCommand_whichIsTooLargeForALoop() {
    run(0, push("list", TransactionExecutionTest.numbers(100_000)), push("other", "x"));
    Step removeAll =
        new Step(
            keys("list"),
            drafts -> {
              Elements items = drafts.get(0).elements(ElementKind.ITEM);
              List<Element> all = items.byName().range(0, items.size());
              all.forEach(item -> items.remove(item.name()));
              return "" + all.size();
            });

    assertEquals(List.of("100000"), run(1, removeAll));

    assertEquals("", list(2, "list"));
    assertEquals(0, count("transaction.broken-locks") + count("transaction.faults"));
  }
}

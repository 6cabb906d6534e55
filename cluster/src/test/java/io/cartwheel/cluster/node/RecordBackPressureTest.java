package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.cartwheel.cluster.kit.TestLists.Step;
import io.cartwheel.cluster.message.BulkMessages.ApplyAll;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A large commit record waits while undelivered ones fill its witnesses. */
class RecordBackPressureTest extends TransactionCluster {
  private static final int LIMIT_BYTES = 2 << 20;
  private static final String VALUE = "v".repeat(100_000);

  /** Longer than a busy cluster tolerates silence, for a record or for its delivery. */
  private static final int WAIT_MILLIS = 20_000;

  private String prefix;
  private List<Result<List<String>>> waiting;

  @BeforeEach
  void beginBehindUndeliveredRecords() {
    SimulatedCluster unstarted = new SimulatedCluster(directory, 1, 3, 2);
    unstarted.limits =
        new NodeSettings.Limits(
            1 << 20, 10, 100, 86_400_000L, 5_000, 16 << 20, 0, 128 << 20, LIMIT_BYTES);
    start(unstarted);
    lose((from, to, message) -> message instanceof Apply || message instanceof ApplyAll);
    // The first ones take the shared budgets and the overdrafts, and fail in their delivery.
    int begun = 0;
    do {
      prefix = "p" + begun + ":";
      waiting = beginLarge();
      cluster.time.advanceMillis(WAIT_MILLIS);
    } while (!waiting.isEmpty() && ++begun < 5);
    assertEquals(List.of(), waiting);
  }

  private List<Result<List<String>>> beginLarge() {
    return begin(
        0, multi(IntStream.range(0, 8).mapToObj(i -> set(prefix + i, VALUE)).toArray(Step[]::new)));
  }

  @Test
  void record_commitsOnceThereIsRoom() {
    lose((from, to, message) -> false);

    valueOf(waiting);
    assertEquals(List.of(VALUE), cluster.values(1, prefix + 7));
    awaitQuiet();
  }

  @Test
  void record_waitsNoLongerThanForALock() {
    cluster.time.advanceMillis(75_000 - WAIT_MILLIS);

    assertEquals(1, waiting.size());
    assertInstanceOf(Failure.NoQuorum.class, waiting.get(0).failure());
  }
}

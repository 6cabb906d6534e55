package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestLists.Step;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.message.BulkMessages.ApplyAll;
import io.cartwheel.cluster.message.Message.Overloaded;
import io.cartwheel.cluster.message.TransactionMessages.Apply;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A commit record waits while its witnesses are full, and avoids fallbacks that are. */
@Tag("slow")
class RecordBackPressureTest extends TransactionCluster {
  /** Longer than a busy cluster tolerates silence, for a record or for its delivery. */
  private static final int WAIT_MILLIS = 20_000;

  private String prefix;
  private String value;
  private int committedByPeers;
  private List<Result<List<String>>> waiting;

  private void startWithRoomFor(int values, int valueBytes) {
    value = "v".repeat(valueBytes);
    long limitBytes = 5L * values * valueBytes / 2;
    SimulatedCluster unstarted = new SimulatedCluster(directory, 1, 3, 2);
    unstarted.limits =
        TestSettings.limits(
            16 << 20, 10, 100, 86_400_000L, 5_000, 16 << 20, 0, 128 << 20, limitBytes);
    start(unstarted);
  }

  private void beginBehindUndeliveredRecords(int values, int valueBytes, int waitMillis) {
    startWithRoomFor(values, valueBytes);
    lose((from, to, message) -> message instanceof Apply || message instanceof ApplyAll);
    // The first ones take the shared budgets and the overdrafts, and fail in their delivery.
    int begun = 0;
    do {
      prefix = "p" + begun + ":";
      waiting = beginLarge(values);
      cluster.time.advanceMillis(waitMillis);
    } while (!waiting.isEmpty() && ++begun < 5);
    assertEquals(List.of(), waiting);
  }

  private List<Result<List<String>>> beginLarge(int values) {
    return begin(0, large(prefix, values));
  }

  private TransactionRequest<List<String>> large(String keyPrefix, int values) {
    return multi(
        IntStream.range(0, values).mapToObj(i -> set(keyPrefix + i, value)).toArray(Step[]::new));
  }

  @Test
  void record_doesNotStarveBehindPeersThatKeepSending() {
    startWithRoomFor(8, 100_000);
    Map<RequestId, Long> dueNanos = new HashMap<>();
    // The first record fills its witnesses' shared budgets for good. Each other one takes a second.
    lose((from, to, message) -> {
      RequestId id =
          message instanceof Apply one
              ? one.attemptId()
              : message instanceof ApplyAll all ? all.attemptId() : null;
      long now = cluster.time.monotonicNanos();
      long due = dueNanos.isEmpty() ? Long.MAX_VALUE : now + 1_000_000_000;
      return id != null && now < dueNanos.computeIfAbsent(id, any -> due);
    });
    await(begin(0, large("undelivered:", 8)));
    int clients = 6;
    for (int client = 0; client < clients; client++) {
      keepSending(1 + client % 2, "client" + client + ":");
    }
    cluster.await(() -> committedByPeers >= 2, "the peers' transactions");

    for (int round = 0; round < 5; round++) {
      committedByPeers = 0;
      valueOf(begin(0, large(round + ":", 8)));
      assertTrue(committedByPeers <= clients, committedByPeers + " have gone ahead");
    }
  }

  private void keepSending(int at, String keyPrefix) {
    cluster
        .machine(at)
        .node
        .coordinator()
        .transact(
            large(keyPrefix, 8),
            result -> {
              if (result.failure() == null) {
                committedByPeers++;
                keepSending(at, keyPrefix + "+");
              }
            });
  }

  @Test
  void record_commitsOnceThereIsRoom() {
    beginBehindUndeliveredRecords(8, 100_000, WAIT_MILLIS);
    assertCommitsOnceDelivered(7);
  }

  /** Exponential backoff for such a chunk would last longer than a witness may be silent. */
  @Test
  void recordWithHugeChunks_waitsToo() {
    beginBehindUndeliveredRecords(2, 9_000_000, 55_000);
    assertCommitsOnceDelivered(1);
  }

  @Test
  void recordOfOneLargeValue_waitsToo() {
    beginBehindUndeliveredRecords(8, 100_000, WAIT_MILLIS);
    cluster.time.advanceMillis(75_000);
    prefix = "single:";
    value = value.repeat(8);

    waiting = beginLarge(1);
    cluster.time.advanceMillis(WAIT_MILLIS);

    assertEquals(List.of(), waiting);
    assertCommitsOnceDelivered(0);
  }

  private void assertCommitsOnceDelivered(int lastKey) {
    lose((from, to, message) -> false);

    valueOf(waiting);
    assertEquals(List.of(value), cluster.values(1, prefix + lastKey));
    awaitQuiet();
  }

  @Test
  void fallbacksHaveNoRoomForHints_anOwnerThatReturnsGetsTheRows() {
    start(5);
    List<Machine> nodes = cluster.preferenceList("a");
    nodes.get(0).kill();
    nodes.get(1).kill();
    cluster.time.advanceMillis(100);
    List<Apply> refused = new ArrayList<>();
    lose((from, to, message) -> {
      if (message instanceof Apply apply && nodes.indexOf(to) > 2 && apply.hintFor() != null) {
        cluster.network.inject(to.address(), from.address(), new Overloaded(apply.id()));
        return refused.add(apply);
      }
      return false;
    });
    List<Result<List<String>>> answer = begin(nodes.get(2).index, multi(push("a", "t")));
    cluster.await(() -> !refused.isEmpty(), "refusal of a fallback");

    nodes.get(0).start();
    nodes.get(1).start();
    cluster.time.advanceMillis(1_000);

    assertEquals(1, answer.size());
    valueOf(answer);
    awaitQuiet();
    assertEquals("t", list(nodes.get(0).index, "a"));
  }

  @Test
  void record_waitsNoLongerThanForALock() {
    beginBehindUndeliveredRecords(8, 100_000, WAIT_MILLIS);
    cluster.time.advanceMillis(75_000 - WAIT_MILLIS);

    assertEquals(1, waiting.size());
    assertInstanceOf(Failure.NoQuorum.class, waiting.get(0).failure());
  }
}

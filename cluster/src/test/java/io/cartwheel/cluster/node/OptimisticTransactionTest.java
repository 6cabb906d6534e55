package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestLists;
import io.cartwheel.cluster.kit.TestLists.Step;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that read their node's own replica, and validate afterwards. */
@Tag("slow")
class OptimisticTransactionTest extends TransactionCluster {
  private final List<List<String>> seenByRun = new ArrayList<>();
  private Runnable endFirstRun;

  @BeforeEach
  void startInSync() {
    start(3);
    cluster.time.advanceMillis(3_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void largeTransaction_waitsForAReplicaThatHasStoodStill_insteadOfLockingFirst(int heldUp) {
    Step[] steps = IntStream.range(0, 8_000).mapToObj(i -> read("k" + i)).toArray(Step[]::new);
    List<Result<List<String>>> answer = beginUnvalidated(0, true, steps);
    cluster.machine(heldUp).holdShards(350);
    cluster.time.advanceMillis(1);

    endFirstRun.run();

    assertEquals(steps.length, valueOf(answer).size());
    assertEquals(1, seenByRun.size());
    awaitQuiet();
  }

  @Test
  void largeTransaction_locksFirstIfAReplicaStaysSilent() {
    Step[] steps = IntStream.range(0, 3_000).mapToObj(i -> read("k" + i)).toArray(Step[]::new);
    lose(BulkMessages.LockAll.class::isInstance);

    assertEquals(steps.length, run(0, steps).size());
    assertEquals(1, count("transaction.stale-reads"));
  }

  private int owner(int place) {
    return cluster.preferenceList("a").get(place).index;
  }

  /** The first run waits before its end, without a lock. The others end at once. */
  private List<Result<List<String>>> beginUnvalidated(int at, boolean commits, Step... steps) {
    Consumer<TransactionRun<List<String>>> body =
        run ->
            TestLists.execute(
                run,
                List.of(steps),
                new ArrayList<>(),
                results -> {
                  Runnable end = commits ? () -> run.commit(results) : () -> run.rollback(results);
                  seenByRun.add(results);
                  if (endFirstRun == null) {
                    endFirstRun = end;
                  } else {
                    end.run();
                  }
                });
    List<Result<List<String>>> answer =
        begin(at, new TransactionRequest<>(List.of(), 0, body, ValueNeed.ALL));
    cluster.await(() -> endFirstRun != null, "first run");
    return answer;
  }

  /** From now on such messages are lost, with their batches. */
  private void lose(Predicate<Message> isLost) {
    cluster.network.setWeather((from, to, message, delayNanos) -> {
      List<Message> all =
          message instanceof Message.Batch batch ? batch.messages() : List.of(message);
      return new VirtualNetwork.Passage(
          all.stream().anyMatch(isLost) ? List.of() : List.of(delayNanos), false);
    });
  }

  @Test
  void undeclaredKeys_smallLargeAndAbsent_takeOneRound() {
    valueOf(
        beginWrite(
            0, push("long", IntStream.range(0, 500).mapToObj(i -> "" + i).toArray(String[]::new))));
    awaitQuiet();
    List<Step> steps = IntStream.range(0, 200).mapToObj(i -> move("long", "job" + i % 50)).toList();

    valueOf(begin(1, TestLists.transaction(List.of(), steps)));

    assertEquals(1, count("transaction.rounds"));
    assertEquals("7 57 107 157", list(2, "job7"));
    awaitQuiet();
  }

  @Test
  void keyThatWasAbsent_andIsWrittenMeanwhile_isReadAgain() {
    List<Result<List<String>>> answer = beginUnvalidated(owner(1), true, read("a"), push("b", "t"));
    valueOf(beginWrite(0, push("a", "new")));

    endFirstRun.run();

    assertEquals(List.of("new", ""), valueOf(answer));
    assertEquals("t", list(2, "b"));
    assertEquals(1, count("transaction.stale-reads"));
    awaitQuiet();
  }

  @Test
  void rollbackOnAStaleRead_isNotAnswered() {
    run(0, push("a", "old"));
    awaitQuiet();
    List<Result<List<String>>> answer = beginUnvalidated(owner(1), false, read("a"));
    valueOf(beginWrite(0, push("a", "new")));

    endFirstRun.run();

    assertEquals(List.of("old new"), valueOf(answer));
  }

  @Test
  void writeThatOnlyTheCoordinatorHas_isSeen() {
    lose(Wire::bringsRows);
    beginWrite(owner(0), push("a", "first"));
    cluster.await(() -> cluster.machine(owner(0)).storedKeys().contains("a"), "write");

    assertEquals(List.of("first"), run(owner(1), read("a")));
  }

  @Test
  void dotThatAnAttemptInDoubtHasUsed_isNotUsedAgain() {
    Machine executor = cluster.machine(owner(1));
    run(executor.index, push("a", "1"));
    awaitQuiet();
    long actor = executor.row("a").sibling(0).actor();
    List<Result<List<String>>> answer = beginUnvalidated(executor.index, true, push("a", "2"));
    lose(TransactionMessages.StoreRecord.class::isInstance);
    assertNotNull(await(begin(executor.index, multi(push("a", "in doubt")))).failure());
    cluster.network.heal();
    cluster.time.advanceMillis(10_000);

    endFirstRun.run();

    valueOf(answer);
    awaitQuiet();
    assertNotEquals(actor, executor.row("a").sibling(0).actor());
    assertEquals("1 2", list(0, "a"));
  }

  @Test
  void validationIsLost_theNextAttemptLocksFirst() {
    List<Result<List<String>>> answer = beginUnvalidated(owner(1), true, push("a", "once"));
    lose(BulkMessages.LockedAll.class::isInstance);

    endFirstRun.run();

    valueOf(answer);
    assertEquals(2, seenByRun.size());
    assertEquals("once", list(0, "a"));
    awaitQuiet();
  }

  @Test
  void busyQueue_servedFromAllNodes_keepsItsVersionsAndTombstonesBounded() {
    run(0, push("a", Collections.nCopies(40, "job").toArray(String[]::new)));
    Step rotate = move("a", "b");
    for (int i = 0; i < 900; i++) {
      run(i % 3, rotate, move("b", "a"));
      cluster.time.advanceMillis(5);
    }

    assertEquals(3, cluster.machine(0).row("a").context().size());
    Row head = cluster.machine(0).row("a");
    for (int i = 0; i < 3; i++) {
      long behindMillis =
          HybridClock.millisOf(head.latestTime())
              - HybridClock.millisOf(head.elements().floor().timeOf(head.context().actorAt(i)));
      assertTrue(behindMillis < 3_000, "the floor is " + behindMillis + " ms behind");
    }
  }
}

package io.cartwheel.resp.command.flush;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.fake.InMemoryCoordinator;
import io.cartwheel.resp.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A flush walks several partitions together, and separates them when that goes badly. */
class CommonWalkTest {
  private static final int PARTITIONS = InMemoryCoordinator.PARTITIONS;
  private static final int KEYS = 200;
  private static final Failure NO_QUORUM = new Failure.NoQuorum(1, 2, 1000, false);

  private final Console console = new Console();
  private final SimulatedTime time = new SimulatedTime(1);
  private final Flushes flushes =
      new Flushes(
          console.faults,
          console.ring.flushes()::readKeyspaces,
          console.ring.flushes()::takeCutoff,
          time.newLoop(),
          time,
          console.frontMetrics());

  /** The partitions of each page. */
  private final List<List<Integer>> pages = new ArrayList<>();

  private Function<ScanRequest, Failure> faults = request -> null;

  @BeforeEach
  void fill() {
    for (int i = 0; i < KEYS; i++) {
      console.line("SET key" + i + " v");
    }
    console.faults.onScan =
        request -> {
          pages.add(request.partitions().list(PARTITIONS));
          return faults.apply(request);
        };
  }

  private List<Reply> start(PartitionSet scope) {
    List<Reply> reply = new ArrayList<>();
    flushes.start(
        new Flushes.Request(
            0, PARTITIONS, scope, ReadOnlyKeys.NONE, new WriteLedger(console.faults)),
        reply::add);
    return reply;
  }

  private Reply await(List<Reply> reply) {
    assertTrue(time.runUntil(() -> !reply.isEmpty(), 60_000));
    return reply.get(0);
  }

  private List<Integer> partitionsWithKeys() {
    console.faults.onScan = request -> null;
    return console.bulks("KEYS *").stream()
        .map(name -> new Key(name.getBytes(StandardCharsets.UTF_8)).partition(PARTITIONS))
        .distinct()
        .sorted()
        .toList();
  }

  private List<Integer> walkedAlone() {
    return pages.stream()
        .filter(page -> page.size() == 1)
        .map(page -> page.get(0))
        .distinct()
        .sorted()
        .toList();
  }

  @Test
  void smallFlush_readsEachQuarterOfTheRingTwice() {
    assertEquals(Reply.OK, await(start(PartitionSet.ALL)));

    assertEquals(2 * PageQueue.AT_ONCE, pages.size(), pages::toString);
    assertEquals(List.of(), partitionsWithKeys());
  }

  @Test
  void flushOfSomePartitions_sparesThoseBetweenThem() {
    assertEquals(Reply.OK, await(start(PartitionSet.of(PARTITIONS, one -> one % 2 == 1))));

    assertEquals(List.of(), walkedAlone());
    assertEquals(List.of(0, 2, 4, 6, 8, 10, 12, 14), partitionsWithKeys());
  }

  @ParameterizedTest(name = "it is busy: {0}")
  @ValueSource(booleans = {false, true})
  void partitionThatFails_failsNoNeighbour(boolean isBusy) {
    Failure failure = isBusy ? new Failure.Busy("hints") : NO_QUORUM;
    faults = request -> request.partitions().contains(5) ? failure : null;

    String error = ((Reply.Error) await(start(PartitionSet.ALL))).text();

    assertTrue(error.startsWith("NOQUORUM 1 of 16 partitions"), error);
    assertEquals(List.of(4, 5, 6, 7), walkedAlone());
    assertEquals(List.of(5), partitionsWithKeys());
    assertTrue(console.line("INFO stats").contains("flush_partitions_left:0\r\n"));
  }

  @Test
  void deletionThatFailsInACommonWalk_isTriedAgain() {
    console.faults.fail("key1", NO_QUORUM, 1);

    assertEquals(Reply.OK, await(start(PartitionSet.ALL)));

    assertEquals(4, walkedAlone().size());
    assertEquals(List.of(), partitionsWithKeys());
  }

  @Test
  void longWalk_isSeparated_andDeletesEachKeyOnce() {
    console.faults.maxPageKeys = 2;

    assertEquals(Reply.OK, await(start(PartitionSet.ALL)));

    assertEquals(8 * PageQueue.AT_ONCE, pages.stream().filter(page -> page.size() > 1).count());
    assertEquals(PARTITIONS, walkedAlone().size());
    assertEquals(List.of(), partitionsWithKeys());
    assertTrue(console.line("INFO stats").contains("flushed_keys:" + KEYS + "\r\n"));
  }

  @Test
  void flushesThatShareAWalk_bothSeparateIt() {
    console.faults.maxPageKeys = 2;
    List<List<Reply>> replies =
        List.of(start(PartitionSet.ALL), start(PartitionSet.ALL), start(PartitionSet.ALL));
    faults = request -> request.partitions().contains(5) ? NO_QUORUM : null;

    for (List<Reply> reply : replies) {
      assertTrue(await(reply).toString().contains("NOQUORUM 1 of 16"), reply::toString);
    }

    assertEquals(List.of(5), partitionsWithKeys());
  }

  @Test
  void commonWalkThatIsStopped_isNotSeparated() {
    console.faults.answers = answer -> time.afterMillis(100, answer);
    List<Reply> reply = start(PartitionSet.ALL);
    time.advanceMillis(50);

    flushes.stop(() -> {});

    assertTrue(await(reply).toString().contains("RING FLUSH STOP"), reply::toString);
    assertEquals(List.of(), walkedAlone());
  }
}

package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspaces;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes of several keys reach each node as a whole, and are read as a whole. */
@Tag("slow")
class SeveralKeysTest {
  private static final List<String> KEYS = List.of("{t}a", "{t}b", "{t}c");

  /** More than nodes say to each other about one write. */
  private static final int MESSAGES = 16;

  @TempDir Path directory;
  private SimulatedCluster cluster;
  private SimulatedCluster.Machine lowOnSpace;

  /** The owners of the keys, then the fallbacks. */
  private List<SimulatedCluster.Machine> nodes;

  private void start(int size) {
    stop();
    Keyspaces keyspaces =
        new Keyspaces(
            List.of(
                SimulatedCluster.keyspace("", 3, 2, 2),
                SimulatedCluster.keyspace("two:", 2, 1, 2)));
    cluster = new SimulatedCluster(directory, 1, size, 1, keyspaces);
    // Without a cache of rows.
    cluster.limits = TestSettings.limits(1 << 20, 10, 100, 86_400_000, 5_000, 0);
    for (int i = 0; i < size; i++) {
      SimulatedCluster.Machine machine = cluster.machine(i);
      machine.space = () -> new DiskSpace.Reading(machine == lowOnSpace ? 0 : 1_000, 100);
    }
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
    nodes = cluster.preferenceList("{t}");
  }

  @AfterEach
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private void begin(
      int place, List<String> keys, TestUpdate update, Consumer<Result<byte[]>> done) {
    List<Key> named = keys.stream().map(TestUpdates::key).toList();
    nodes.get(place).node.coordinator().write(WriteRequest.readModifyWrite(named, update, 0), done);
  }

  private Result<byte[]> write(int place, List<String> keys, TestUpdate update) {
    return cluster.call(done -> begin(place, keys, update, done), "a write");
  }

  private long stored(int place, List<String> keys) {
    return keys.stream().filter(key -> !nodes.get(place).row(key).isEmpty()).count();
  }

  /** Messages are numbered from now on, except heartbeats, and some are lost. */
  private void lose(IntPredicate isLost) {
    AtomicInteger sent = new AtomicInteger();
    cluster.network.setWeather((from, to, message, delayNanos) -> {
      boolean lost = !(message instanceof Control) && isLost.test(sent.getAndIncrement());
      return new VirtualNetwork.Passage(lost ? List.of() : List.of(delayNanos), false);
    });
  }

  /** Looks at all disks after every event. */
  private void assertNoDiskHasAPart(long millis, int point) {
    BooleanSupplier isTorn =
        () ->
            IntStream.range(0, nodes.size())
                .anyMatch(place -> stored(place, KEYS) % KEYS.size() != 0);
    assertFalse(cluster.time.runUntil(isTorn, millis), "a part is stored; message " + point);
  }

  @Test
  void coordinatorThatDiesAfterAnyMessage_leavesAllKeysOrNone() {
    Set<Long> outcomes = new HashSet<>();
    for (int point = 0; point < MESSAGES; point++) {
      start(3);
      int firstLost = point;
      lose(number -> number >= firstLost);
      begin(0, KEYS, TestUpdates.set("v"), result -> {});
      assertNoDiskHasAPart(20, point);

      nodes.get(0).kill();
      cluster.network.heal();
      cluster.time.advanceMillis(2_000);

      assertEquals(stored(1, KEYS), stored(2, KEYS));
      outcomes.add(stored(1, KEYS));
    }
    assertEquals(Set.of(0L, 3L), outcomes);
  }

  @Test
  void anyLostMessage_leavesNoPartAtAnOwnerOrAStandIn() {
    long atStandIn = 0;
    for (int point = 0; point < MESSAGES; point++) {
      start(4);
      nodes.get(2).kill();
      cluster.time.advanceMillis(1_000);
      int lost = point;
      lose(number -> number == lost);

      begin(0, KEYS, TestUpdates.set("v".repeat(100_000)), result -> {});

      assertNoDiskHasAPart(900, point);
      assertEquals(3, stored(1, KEYS));
      atStandIn += stored(3, KEYS);
    }
    assertTrue(atStandIn > 0);
  }

  @Test
  void keysWithFewerCopies_goAlongToTheirOwnersOnly() {
    start(3);
    List<String> keys = List.of("{t}a", "two:{t}b");

    begin(0, keys, TestUpdates.set("v"), result -> {});

    assertFalse(cluster.time.runUntil(() -> stored(1, keys) == 1, 100));
    assertEquals(2, stored(1, keys));
    assertEquals(List.of("{t}a"), nodes.get(2).storedKeys());
  }

  @Test
  void ownerOfOneKey_standsInForAnother() {
    start(3);
    nodes.get(0).kill();
    cluster.time.advanceMillis(1_000);
    List<String> keys = List.of("{t}a", "two:{t}b");

    assertNull(write(1, keys, TestUpdates.set("v")).failure());

    assertEquals(2, stored(2, keys));
  }

  @Test
  void writeThatArrivesBetweenTheReadsOfAnother_isSeenWholeOrNotAtAll() {
    Set<String> seen = new HashSet<>();
    for (long lateMillis = 5; lateMillis < 80; lateMillis += 10) {
      start(3);
      cluster.network.cut(nodes.get(0).address(), nodes.get(1).address());
      cluster.time.advanceMillis(2_000);
      spreadReadsOfSecondOwner();
      cluster.time.afterMillis(
          lateMillis, () -> begin(0, KEYS, TestUpdates.set("v"), result -> {}));

      seen.add(TestUpdates.text(write(1, KEYS, TestUpdates.delete()).value()));
    }
    assertEquals(Set.of("0", "3"), seen);
  }

  @Test
  void rowsThatFitNoMessage_areRefusedAndNothingIsStored() {
    start(3);
    TestUpdate large = TestUpdates.set("v".repeat(1 << 20));
    List<String> keys = IntStream.range(0, 6).mapToObj(i -> "{t}" + i).toList();

    assertEquals(new Failure.TooLarge(), write(1, keys, large).failure());
    assertEquals(0, stored(0, keys));
    assertNull(write(1, keys.subList(0, 4), large).failure());
  }

  @Test
  void ownerWhoseDiskIsLow_takesNoDeletionWithoutTheValueBesideIt() {
    start(3);
    write(0, KEYS.subList(0, 1), TestUpdates.set("v"));
    // Its heartbeats are lost, so the coordinator does not know.
    cluster.network.setWeather((from, to, message, delayNanos) ->
        new VirtualNetwork.Passage(
            message instanceof Control.Heartbeat beat && beat.diskLow()
                ? List.of()
                : List.of(delayNanos),
            false));
    lowOnSpace = nodes.get(2);
    cluster.await(
        () -> lowOnSpace.node.ring().members().stream().anyMatch(RingView.Peer::diskLow),
        "low disk");

    begin(0, KEYS.subList(0, 2), TestUpdates.of("RENAME"), result -> {});
    cluster.await(() -> lowOnSpace.count("storage.disk.refused") > 0, "refusal");

    assertEquals(List.of("{t}a"), lowOnSpace.storedKeys());
    assertEquals(1, lowOnSpace.row("{t}a").liveCount(0));
  }

  private void spreadReadsOfSecondOwner() {
    cluster.network.setWeather((from, to, message, delayNanos) -> {
      long place =
          from.equals(nodes.get(1).address()) && message instanceof ReadMessages.ReadRow read
              ? KEYS.indexOf(read.entry().toString())
              : 0;
      return new VirtualNetwork.Passage(List.of(delayNanos + place * 20_000_000), true);
    });
  }
}

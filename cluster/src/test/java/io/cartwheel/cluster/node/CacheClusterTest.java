package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import io.cartwheel.cluster.kit.CacheWrite;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.message.CacheMessage;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cache keyspace beside a durable one, under virtual time. */
@Tag("slow")
class CacheClusterTest {
  private static final int KEYS = 100;
  private static final int KEY_BYTES = 1_000;
  private static final long LIMIT = (long) KEYS * KEY_BYTES;

  /** With a name of 8 bytes, it counts {@link #KEY_BYTES}. */
  private static final CacheWrite STRING = new CacheWrite(0, KEY_BYTES - 64 - 8);

  @TempDir private Path directory;
  private SimulatedCluster cluster;
  private int written;
  private long peakBytes;
  private long floorMillis = 2_000;

  private void start(int nodes) {
    cluster = new SimulatedCluster(directory, 1, nodes, 2);
    cluster.decoder = CacheWrite.besides(new TestUpdates());
    // Most rows are in memory without their values.
    cluster.limits = TestSettings.limits(1 << 20, 10, 100, 86_400_000, 500, 128 << 10);
    cluster.repair = TestSettings.repair(64 << 20, 60_000, 2_000, floorMillis);
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
    limit("c:", LIMIT);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void limit(String prefix, long bytes) {
    Keyspace wanted =
        SimulatedCluster.keyspace(prefix, 3, 2, 2)
            .with(KeyspaceOptions.DEFAULTS.with(Map.of("max-size", "" + bytes)));
    KeyspaceAdmin admin = cluster.machine(0).node.ring().admin().keyspaces();
    assertNull(
        cluster.<String>call(done -> admin.change(all -> all.with(wanted), false, done), "change"));
    cluster.time.advanceMillis(500);
  }

  private static String name(int number) {
    return "c:" + (100_000 + number);
  }

  private Stream<Machine> running() {
    return IntStream.range(0, cluster.size()).mapToObj(cluster::machine).filter(Machine::isRunning);
  }

  private static long size(Machine at) {
    return at.metrics.getMetrics().get("eviction.c:.size") instanceof Gauge<?> size
        ? (Long) size.getValue()
        : 0;
  }

  private void write(String key, CacheWrite value) {
    Result<byte[]> result =
        cluster.call(
            done ->
                cluster.machine(0).node.coordinator().write(value.to(TestUpdates.key(key)), done),
            key);
    assertNull(result.failure());
    running().forEach(at -> peakBytes = Math.max(peakBytes, size(at)));
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      write(name(written++), STRING);
    }
  }

  /** Looks at the disks, since a read would count as a use. */
  private long live(int from, int to) {
    return IntStream.range(from, to)
        .filter(i -> running().anyMatch(at -> at.row(name(i)).liveCount(0) > 0))
        .count();
  }

  private static long sum(Machine at, Table table, ToLongBiFunction<byte[], byte[]> bytesOf) {
    long bytes = 0;
    try (StorageIterator all = at.disk.iterate(table, null, null)) {
      while (all.next()) {
        bytes += bytesOf.applyAsLong(all.key(), all.value());
      }
    }
    return bytes;
  }

  private static long storedBytes(Machine at) {
    return sum(
        at,
        NodeStore.ROWS,
        (key, record) ->
            TestUpdates.text(RowProbe.key(key)).startsWith("c:1")
                ? CacheWrite.countedBytes(key, record)
                : 0);
  }

  private static long queueBytes(Machine at) {
    return sum(at, NodeStore.EXPIRIES, (key, record) -> record.length);
  }

  private void awaitWithin(long limitBytes) {
    cluster.awaitLasting(
        () -> running().allMatch(at -> size(at) <= limitBytes && size(at) == storedBytes(at)),
        "exact size within the limit");
  }

  private void awaitNoTombstones() {
    cluster.awaitLasting(
        () ->
            running()
                .allMatch(at ->
                    at.storedKeys().stream()
                        .allMatch(key -> key.equals("deleted") || at.row(key).liveCount(0) > 0)),
        "purge");
  }

  @Test
  void tenTimesTheLimit_throughAKillAndAJoin_losesNoDurableKey() {
    start(3);
    limit("c:jobs:", 0);
    List<String> durable =
        IntStream.range(0, 20).mapToObj(i -> (i % 2 == 0 ? "c:jobs:" : "d") + i).toList();
    durable.forEach(key -> write(key, STRING));
    fill(3 * KEYS);
    cluster.machine(2).kill();
    fill(3 * KEYS);
    cluster.machine(2).start();
    cluster.awaitLasting(() -> live(0, 5 * KEYS) == 0, "repair");
    assertTrue(live(0, written) >= 0.95 * KEYS, "the stale replica has evicted newer keys");

    cluster.add().start();
    RingAdmin admin = cluster.machine(0).node.ring().admin();
    cluster.awaitLasting(() -> admin.seats().size() == 4, "newcomer");
    admin.say(
        admin.seats().get(3).plan(MemberState.Status.MEMBER, 1), () -> admin.commit(() -> {}));
    fill(2 * KEYS);
    cluster.awaitLasting(() -> admin.progress().left() == 0, "join");
    fill(2 * KEYS);

    awaitWithin(LIMIT);
    assertTrue(peakBytes <= 1.25 * LIMIT, "peak " + peakBytes);
    assertTrue(live(0, written) > KEYS, "four nodes hold more than three");
    assertEquals(0, live(0, 6 * KEYS));
    durable.forEach(key -> assertEquals(1, cluster.values(3, key).size(), key));
  }

  @Test
  void keysThatAreReadAtOneReplicaOrWritten_stay() {
    start(3);
    fill(KEYS);
    for (int i = 0; i < 10; i++) {
      assertTrue(cluster.get(1, name(i), 1).value().exists());
      write(name(10 + i), STRING);
    }
    cluster.time.advanceMillis(50);
    fill(40);
    awaitWithin(LIMIT);

    assertEquals(List.of(20L, 0L, 75L), List.of(live(0, 20), live(20, 58), live(65, 140)));
  }

  @Test
  void tombstonesOfTheCache_goAfterTheFloor_andACheckpointBringsNoKeyBack() {
    start(3);
    write("deleted", STRING);
    assertNull(
        cluster
            .write(
                0,
                "deleted",
                ForwardMessages.Write.Kind.PLAIN,
                TestUpdates.delete(),
                VersionVector.EMPTY)
            .failure());
    fill(KEYS);
    Machine old = cluster.machine(2);
    byte[] rowKey = RowProbe.rowKey(TestUpdates.key(name(0)));
    byte[] checkpointed = old.disk.get(NodeStore.ROWS, rowKey);
    fill(KEYS);
    write(name(written), new CacheWrite(200, 1));
    awaitWithin(LIMIT);
    awaitNoTombstones();
    assertFalse(old.row("deleted").isEmpty(), "other tombstones keep their grace");

    limit("c:", 2 * LIMIT);
    old.kill();
    try (WriteBatch batch = old.disk.newBatch()) {
      batch.put(NodeStore.ROWS, rowKey, checkpointed);
      old.disk.write(batch, Durability.SYNCED);
    }
    old.restore = new Restore.Settings(OptionalLong.of(cluster.time.wallMillis()), true);
    old.start();
    assertEquals(0, sum(old, NodeStore.PAGES, (key, page) -> 1));
    cluster.awaitLasting(() -> size(old) == size(cluster.machine(0)), "refill");
    assertEquals(0, live(0, KEYS));
  }

  @Test
  void tombstones_goWithinFloors_amongRowsThatTakeLongToWalk_alsoAfterARestart() {
    floorMillis = 80;
    start(1);
    // The walk pauses for 50 ms after each of these.
    for (int i = 0; i < 120; i++) {
      write("durable" + i, new CacheWrite(0, 512 << 10));
    }
    Machine node = cluster.machine(0);
    for (boolean restarts : List.of(false, true)) {
      fill(3 * KEYS);
      if (restarts) {
        node.kill();
        node.start();
      }
      cluster.time.advanceMillis(10 * floorMillis);
      assertEquals(120 + live(0, written), node.storedKeys().size());
    }
  }

  @Test
  void collections_countWithTheirElements_andGoAsAWhole() {
    start(1);
    for (; written < 60; written++) {
      write(name(written), new CacheWrite(written % 4 == 0 ? 60 : 5, 100));
    }
    awaitWithin(LIMIT);
    awaitNoTombstones();

    assertEquals(List.of(0L, 20L), List.of(live(0, 25), live(40, 60)));
  }

  @Test
  void limitOnStoredKeys_evictsTheOldest() {
    start(1);
    limit("c:", 0);
    fill(2 * KEYS);
    cluster.time.advanceMillis(5_000);
    fill(KEYS / 2);
    assertEquals(written, live(0, written));

    limit("c:", LIMIT);
    awaitWithin(LIMIT);
    assertEquals(KEYS / 2, live(2 * KEYS, written));
    assertEquals(written - live(0, written), cluster.machine(0).count("evicted"));
  }

  @Test
  void overwrites_evictNothing_andLeaveNoLongQueue() {
    start(1);
    fill(2);
    for (int i = 0; i < 12_000; i++) {
      write(name(2 + i % 150), new CacheWrite(0, i % 401));
    }
    awaitWithin(LIMIT);
    Machine node = cluster.machine(0);
    assertEquals(152, live(0, 152));
    cluster.awaitLasting(() -> queueBytes(node) < 128 << 10, "compaction");

    limit("c:", size(node) - 1);
    assertEquals(0, live(0, 1), "compaction keeps the order");
    node.kill();
    node.start();
    limit("c:", 0);
    assertEquals(0, queueBytes(node));
  }

  private void delayEvictions(long millis) {
    cluster.network.setWeather((from, to, message, delay) -> {
      List<Message> all =
          message instanceof Message.Batch batch ? batch.messages() : List.of(message);
      boolean isLate = all.stream().anyMatch(CacheMessage.Evict.class::isInstance);
      return new VirtualNetwork.Passage(List.of(isLate ? millis * 1_000_000 : delay), true);
    });
  }

  @Test
  void writersThatOutrunEviction_areSlowed() {
    start(3);
    delayEvictions(150);
    fill(4 * KEYS);

    assertTrue(peakBytes <= 1.25 * LIMIT, "peak " + peakBytes);
    assertTrue(cluster.machine(0).count("eviction-delayed-writes") > 0);
  }

  @Test
  void lateRequest_sparesAKeyThatWasWrittenOrMadeDurable() {
    start(1);
    fill(3);
    Machine node = cluster.machine(0);
    List<CacheMessage.Victim> victims =
        IntStream.range(0, 3)
            .mapToObj(i ->
                new CacheMessage.Victim(TestUpdates.key(name(i)), node.row(name(i)).latestTime()))
            .toList();
    write(name(0), STRING);
    limit(name(1), 0);
    // After a restart, the rows are not in memory when the request arrives.
    node.kill();
    node.start();
    cluster.time.advanceMillis(1_000);

    NodeProbe.send(node.node, 0, node.name(), new CacheMessage.Evict(1, victims));
    cluster.time.advanceMillis(100);

    assertEquals(List.of(2L, 0L), List.of(live(0, 2), live(2, 3)));
  }
}

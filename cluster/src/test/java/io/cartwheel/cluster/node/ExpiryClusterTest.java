package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Strings expire on time without a walk over the rows; whole nodes under virtual time. */
class ExpiryClusterTest {
  private static final long TOLERANCE_MILLIS = 1_000;
  private static final long DAY_MILLIS = 86_400_000;

  @TempDir Path directory;
  private SimulatedCluster cluster;
  private Machine node;
  private final List<String> expired = new ArrayList<>();

  private void start(int size, long rowCacheBytes) {
    cluster = new SimulatedCluster(directory, 1, size, 2);
    cluster.limits =
        TestSettings.limits(1 << 20, 10, 100, DAY_MILLIS, TOLERANCE_MILLIS, rowCacheBytes);
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
    node = cluster.machine(0);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void keysThatAreNotCached_areAnnouncedOnce_andRemovedAfterTheTolerance() {
    start(1, 0);
    long dueMillis = now() + 3_000;
    writeMany("later:", 1_000, TestUpdates.setUntil(dueMillis + DAY_MILLIS, "v"));
    writeMany("due:", 1_500, TestUpdates.setUntil(dueMillis, "v"));
    subscribe();

    advanceTo(dueMillis - 1);
    assertEquals(List.of(), expired);
    advanceTo(dueMillis + 500);
    assertEquals(1_500, expired.size());
    assertEquals(2_500, node.storedKeys().size());

    advanceTo(dueMillis + TOLERANCE_MILLIS + 500);
    assertEquals(1_000, node.storedKeys().size());
    assertEquals(1_500, expired.size());
    assertEquals(1_500, node.count("expired"));
  }

  @Test
  void aRefreshedKey_addsFewEntries_andExpiresAtItsLastTime() {
    start(1, 1 << 20);
    subscribe();
    long dueMillis = 0;
    for (int i = 0; i < 200; i++) {
      dueMillis = now() + 20_000;
      write("session", TestUpdates.setUntil(dueMillis, "v"));
      cluster.time.advanceMillis(100);
    }
    assertTrue(indexBytes() < 100, indexBytes() + " bytes");

    advanceTo(dueMillis - 1);
    assertEquals(List.of(), expired);
    advanceTo(dueMillis + 200);
    assertEquals(List.of("session"), expired);
  }

  @Test
  void aShortenedLife_endsOnTime_andAPersistedKeyStays() {
    start(1, 1 << 20);
    subscribe();
    write("shortened", TestUpdates.setUntil(now() + DAY_MILLIS, "v"));
    write("shortened", TestUpdates.setUntil(now() + 500, "v"));
    write("persisted", TestUpdates.setUntil(now() + 500, "v"));
    write("persisted", TestUpdates.set("v"));

    cluster.time.advanceMillis(3_000);

    assertEquals(List.of("shortened"), expired);
    assertEquals(List.of("v"), cluster.values(0, "persisted"));
  }

  @Test
  void aKeyOverwrittenAfterItsExpiry_isCountedAndAnnouncedOnce() {
    start(1, 1 << 20);
    subscribe();
    write("k", TestUpdates.setUntil(now() + 100, "old"));
    cluster.time.advanceMillis(400);
    write("k", TestUpdates.set("new"));

    cluster.time.advanceMillis(3_000);

    assertEquals(List.of("k"), expired);
    assertEquals(1, node.count("expired"));
    assertEquals(List.of("new"), cluster.values(0, "k"));
  }

  @Test
  void keysFromBeforeARestart_expireOnTime_withFewerShards() {
    assertExpireAfterRestart(() -> node.loopCount = 1);
  }

  @Test
  void keysOfADirectoryWithoutAnIndex_expireOnTime() {
    assertExpireAfterRestart(this::deleteIndex);
  }

  private void assertExpireAfterRestart(Runnable whileDown) {
    start(1, 1 << 20);
    long dueMillis = now() + 5_000;
    writeMany("k", 100, TestUpdates.setUntil(dueMillis, "v"));
    cluster.time.advanceMillis(1_000);
    node.kill();
    whileDown.run();
    node.start();
    cluster.await(cluster::allSeeEachOther, "restart");
    subscribe();

    advanceTo(dueMillis + 200);
    assertEquals(100, expired.size());
    advanceTo(dueMillis + TOLERANCE_MILLIS + 200);
    assertEquals(List.of(), node.storedKeys());
    assertEquals(100, expired.size());
    assertEquals(0, indexBytes());
  }

  @Test
  void entriesOfDeletedKeys_leaveTheIndexLongBeforeTheirTime() {
    start(1, 1 << 20);
    String prefix = "k".repeat(2_000);
    write("kept", TestUpdates.setUntil(now() + 10_000, "v"));
    writeMany(prefix, 400, TestUpdates.setUntil(now() + DAY_MILLIS, "v"));
    cluster.time.advanceMillis(1_000);
    assertTrue(indexBytes() > 800_000);

    writeMany(prefix, 400, TestUpdates.delete());
    cluster.time.advanceMillis(2_000);

    assertTrue(indexBytes() < 400_000, indexBytes() + " bytes");
    subscribe();
    cluster.time.advanceMillis(8_000);
    assertEquals(List.of("kept"), expired);
  }

  @Test
  void aNodeThatRestartsWithItsClockFarAhead_removesNothing() {
    start(3, 1 << 20);
    write("k", TestUpdates.setUntil(now() + 3_600_000, "v"));
    cluster.time.advanceMillis(1_000);
    node.kill();
    node.aheadMillis = DAY_MILLIS;

    node.start();
    cluster.time.advanceMillis(20_000);

    assertEquals(0, node.count("dropped") + node.count("stripped"));
    assertEquals(List.of("k"), node.storedKeys());
  }

  @Test
  void keysThatExpire_areCountedOnceInTheCluster() {
    start(3, 1 << 20);
    writeMany("lasting", 10, TestUpdates.set("v"));
    writeMany("soon", 20, TestUpdates.setUntil(now() + 2_000, "v"));
    writeMany("later", 30, TestUpdates.setUntil(now() + DAY_MILLIS, "v"));
    write("later0", TestUpdates.set("persisted"));
    cluster.time.advanceMillis(100);
    assertEquals(List.of(new KeyCount(0, 60, 49)), countKeys());

    cluster.time.advanceMillis(3_000);
    assertEquals(List.of(new KeyCount(0, 40, 29)), countKeys());
  }

  private List<KeyCount> countKeys() {
    return cluster
        .<Result<List<KeyCount>>>call(
            done -> node.node.coordinator().countKeys(PartitionSet.ALL, done), "count")
        .value();
  }

  /** Such rows hide an older value, so they go through the reaper, which waits a minute. */
  @Test
  @Tag("long")
  @Tag("simulation")
  void manyOverwrittenKeysThatExpire_areReapedTogether() {
    start(1, 1 << 20);
    writeMany("k", 150_000, TestUpdates.set("v"));
    writeMany("k", 150_000, TestUpdates.setUntil(now() + 30_000, "v"));

    long floorMillis = TestSettings.REPAIR.reapFloorMillis();

    cluster.time.advanceMillis(30_000 + 3 * floorMillis);
    assertTrue(node.storedKeys().size() < 15_000, node.storedKeys().size() + " rows");
    cluster.time.advanceMillis(2 * floorMillis);
    assertEquals(0, node.storedKeys().size());
  }

  private long now() {
    return cluster.time.wallMillis();
  }

  private void advanceTo(long millis) {
    assertTrue(millis >= now(), "the writes took too long");
    cluster.time.advanceMillis(millis - now());
  }

  private void write(String key, TestUpdate update) {
    assertNull(cluster.write(0, key, Kind.PLAIN, update, VersionVector.EMPTY).failure());
  }

  private void writeMany(String prefix, int count, TestUpdate update) {
    int[] done = {0};
    for (int i = 0; i < count; i++) {
      node.node
          .coordinator()
          .write(
              WriteRequest.plain(List.of(TestUpdates.key(prefix + i)), update, 0),
              result -> done[0] += result.failure() == null ? 1 : 0);
      int begun = i + 1;
      if (begun % 250 == 0 || begun == count) {
        cluster.await(() -> done[0] == begun, "writes");
      }
    }
  }

  private void subscribe() {
    ClusterBus notices = node.node.notices();
    notices.listen(
        new ClusterBus.Listener() {
          @Override
          public int onPublished(byte[] channel, byte[] payload, boolean sharded) {
            return 0;
          }

          @Override
          public void onEvent(EntryId key, int event, boolean isOwn) {
            expired.add(key.toString());
          }

          @Override
          public void onChanged(EntryId key, RequestId writer) {}
        });
    cluster.call(
        done -> notices.want(1L << ClusterBus.EXPIRED, List.of(), () -> done.accept(true)),
        "interest");
  }

  private long indexBytes() {
    long bytes = 0;
    try (StorageIterator records = node.disk.iterate(NodeStore.EXPIRIES, null, null)) {
      while (records.next()) {
        bytes += records.value().length;
      }
    }
    return bytes;
  }

  private void deleteIndex() {
    try (StorageIterator records = node.disk.iterate(NodeStore.EXPIRIES, null, null);
        WriteBatch batch = node.disk.newBatch()) {
      while (records.next()) {
        batch.delete(NodeStore.EXPIRIES, records.key());
      }
      node.disk.write(batch, Durability.SYNCED);
    }
  }
}

package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.kit.CacheWrite;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with rows of all kinds: strings, expiries, tombstones, collections and a cache. */
abstract class ClusterWithRows {
  static final int EACH = 24;
  static final long TTL_MILLIS = 8_000;
  static final long CACHE_BYTES = 40_000;
  static final CacheWrite PAGE = new CacheWrite(0, 1_000);

  @TempDir Path directory;
  SimulatedCluster cluster;
  Machine first;

  void create() {
    cluster = new SimulatedCluster(directory, 1, 3, 2);
    cluster.decoder = CacheWrite.besides(new TestUpdates());
    cluster.limits = TestSettings.limits(1 << 20, 10, 100, 86_400_000, 500, 1 << 20);
    first = cluster.machine(0);
  }

  void start() {
    if (cluster == null) {
      create();
    }
    cluster.startAll();
    cluster.time.advanceMillis(1_000);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  void fill() {
    Keyspace cache =
        SimulatedCluster.keyspace("c:", 3, 2, 2)
            .with(KeyspaceOptions.DEFAULTS.with(Map.of("max-size", "" + CACHE_BYTES)));
    KeyspaceAdmin admin = first.node.ring().admin().keyspaces();
    assertNull(
        cluster.<String>call(done -> admin.change(all -> all.with(cache), false, done), "change"));
    cluster.time.advanceMillis(500);
    long expiryMillis = first.node.coordinator().nowMillis() + TTL_MILLIS;
    write("large", new CacheWrite(300, 10));
    for (int i = 0; i < EACH; i++) {
      write("string" + i, TestUpdates.set("v"));
      write("deleted" + i, TestUpdates.set("v"));
      write("deleted" + i, TestUpdates.delete());
      write("hash" + i, new CacheWrite(3, 10));
      write("c:" + i, PAGE);
      write("expiring" + i, TestUpdates.setUntil(expiryMillis, "v"));
    }
  }

  void write(String key, TestUpdate update) {
    Kind kind = update.traits().has(Trait.USES_ELEMENTS) ? Kind.ELEMENT_OVERWRITE : Kind.PLAIN;
    assertNull(cluster.write(1, key, kind, update, VersionVector.EMPTY).failure());
  }

  void stopCleanly() {
    cluster.<Boolean>call(done -> first.node.stop(() -> done.accept(true)), "the stop");
    first.kill();
  }

  void startAndAwaitSync() {
    first.start();
    awaitSync();
  }

  void awaitSync() {
    cluster.await(cluster::allSeeEachOther, "connections");
    cluster.awaitLasting(() -> NodeProbe.freshness(first.node).areAllCurrent(), "sync");
  }

  static long gauge(Machine at, String name) {
    return ((Number) at.metrics.getGauges().get(name).getValue()).longValue();
  }

  long walked() {
    return first.count("storage.walked.rows");
  }

  /** Compares the first node's summaries with a fresh scan; returns how many differ. */
  long scrub() {
    long rounds = first.count("scrub.rounds");
    first.node.ring().scrub();
    cluster.awaitLasting(() -> first.count("scrub.rounds") > rounds, "end of the scrub");
    return gauge(first, "scrub.findings");
  }

  /** Changes the first node's disk behind its back. */
  void tamper(Consumer<WriteBatch> change) {
    try (WriteBatch batch = first.disk.newBatch()) {
      change.accept(batch);
      first.disk.write(batch, Durability.SYNCED);
    }
  }

  List<byte[]> storedSummaries() {
    List<byte[]> keys = new ArrayList<>();
    try (StorageIterator all =
        first.disk.iterate(NodeStore.EXPIRIES, new byte[] {(byte) 0xf0}, null)) {
      while (all.next()) {
        keys.add(all.key());
      }
    }
    return keys;
  }
}

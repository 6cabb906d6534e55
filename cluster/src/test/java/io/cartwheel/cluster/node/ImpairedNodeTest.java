package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.eviction.EvictionMetrics;
import io.cartwheel.cluster.kit.CacheWrite;
import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One node stays reachable, but its disk is full or stalled. The others must do its work. */
@NullMarked
class ImpairedNodeTest {
  private static final int KEYS = 60;
  private static final int CACHE_BYTES = 1_000;

  @TempDir Path directory;
  private boolean isFull;

  private SimulatedCluster start(int size) {
    SimulatedCluster cluster = new SimulatedCluster(directory, 1, size, 1);
    cluster.decoder = CacheWrite.besides(new TestUpdates());
    cluster.machine(2).space = () -> new DiskSpace.Reading(isFull ? 0 : 2, 1);
    cluster.startAll();
    cluster.time.advanceMillis(3_000);
    return cluster;
  }

  private static void write(SimulatedCluster cluster, String prefix) {
    for (int i = 0; i < KEYS; i++) {
      assertNull(cluster.set(0, prefix + i, "v").failure());
    }
  }

  /** Impairs n2, and lets the others find out. */
  private void impair(SimulatedCluster cluster, LastingFault fault) {
    isFull = fault == LastingFault.FULL_DISK;
    cluster.machine(2).setDiskStalled(fault == LastingFault.STALLED_DISK);
    write(cluster, "early");
    cluster.time.advanceMillis(4_000);
  }

  private static void limitCache(SimulatedCluster cluster, int bytes) {
    assertNull(
        cluster.<String>call(
            done -> SimulatedSites.setOption(cluster, "cache:", "max-size", "" + bytes, done),
            "limit"));
    cluster.time.advanceMillis(2_000);
  }

  private static void awaitLimit(SimulatedCluster cluster, Machine at) {
    Gauge<Long> size = at.metrics.gauge(EvictionMetrics.name("cache:", "size"));
    cluster.awaitLasting(() -> size.getValue() <= CACHE_BYTES, "eviction");
  }

  @Test
  void writeThatItsCoordinatorHasStaged_succeedsOnce_whenTheEngineStalls() {
    try (SimulatedCluster cluster = start(3)) {
      List<Machine> owners = cluster.preferenceList("key");
      owners.get(0).setDiskStalled(true);

      assertNull(cluster.append(owners.get(1).index, "key", "x").failure());

      owners.get(0).kill();
      assertEquals(List.of("x"), cluster.values(owners.get(2).index, "key"));
    }
  }

  @Test
  void writeThatOnlyItsCoordinatorSyncs_isNotAcknowledgedWithoutIt() {
    Keyspace synced = new Keyspace("", 3, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.ONE);
    try (SimulatedCluster cluster =
        new SimulatedCluster(directory, 1, 3, 1, new Keyspaces(List.of(synced)))) {
      cluster.startAll();
      cluster.time.advanceMillis(3_000);
      List<Machine> owners = cluster.preferenceList("key");
      owners.get(0).setDiskStalled(true);

      assertInstanceOf(
          Failure.NoQuorum.class, cluster.append(owners.get(1).index, "key", "x").failure());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"FULL_DISK", "STALLED_DISK"})
  void cache_keepsItsLimit(LastingFault fault) {
    try (SimulatedCluster cluster = start(4)) {
      limitCache(cluster, CACHE_BYTES);
      impair(cluster, fault);

      write(cluster, "cache:");

      List.of(0, 1, 3).forEach(index -> awaitLimit(cluster, cluster.machine(index)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 200})
  void fallback_evictsHashes_whoseFieldsAFullOwnerRefuses(int fields) {
    try (SimulatedCluster cluster = start(4)) {
      limitCache(cluster, 10 << 20);
      impair(cluster, LastingFault.FULL_DISK);
      for (int i = 0; i < KEYS; i++) {
        CacheWrite hash = new CacheWrite(fields, 100);
        assertNull(
            cluster
                .write(0, "cache:" + i, Kind.ELEMENT_OVERWRITE, hash, VersionVector.EMPTY)
                .failure());
      }
      // The fallbacks offer their hints meanwhile.
      cluster.time.advanceMillis(6_000);

      limitCache(cluster, CACHE_BYTES);

      List<Machine> healthy = Stream.of(0, 1, 3).map(cluster::machine).toList();
      healthy.forEach(machine -> awaitLimit(cluster, machine));
      isFull = false;
      cluster.awaitLasting(
          () ->
              healthy.stream()
                  .allMatch(machine ->
                      cluster.call(machine.node.ring().hints()::held, "hints").isEmpty()),
          "delivery of all hints");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"FULL_DISK", "STALLED_DISK"})
  void everyExpiry_isAnnouncedOnce(LastingFault fault) {
    try (SimulatedCluster cluster = start(3)) {
      List<EntryId> expired = new ArrayList<>();
      ClusterBus bus = cluster.machine(0).node.notices();
      bus.listen(
          new ClusterBus.Listener() {
            @Override
            public void onEvent(EntryId key, int event, boolean isOwn) {
              expired.add(key);
            }
          });
      bus.want(1L << ClusterBus.EXPIRED, List.of(), () -> {});
      impair(cluster, fault);

      for (int i = 0; i < KEYS; i++) {
        TestUpdate set = TestUpdates.setUntil(cluster.time.wallMillis() + 500, "v");
        assertNull(cluster.write(0, "key" + i, Kind.PLAIN, set, VersionVector.EMPTY).failure());
      }
      cluster.time.advanceMillis(1_500);
      assertEquals(KEYS, expired.size());

      isFull = false;
      cluster.machine(2).setDiskStalled(false);
      cluster.time.advanceMillis(10_000);
      assertEquals(KEYS, expired.size());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"FULL_DISK", "STALLED_DISK"})
  void keyCount_includesWhatTheImpairedNodeLacks(LastingFault fault) {
    try (SimulatedCluster cluster = start(3)) {
      impair(cluster, fault);
      write(cluster, "key");

      Result<Long> counted =
          cluster.call(
              done -> cluster.machine(0).node.coordinator().count(0, PartitionSet.ALL, done),
              "count");

      assertEquals(2 * KEYS, counted.value());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"FULL_DISK", "STALLED_DISK"})
  void leavingNode_handsOverWhatGoesToHealthyNodes(LastingFault fault) {
    try (SimulatedCluster cluster = start(5)) {
      impair(cluster, fault);
      RingView ring = cluster.machine(4).node.ring();
      RingAdmin admin = ring.admin();
      NodeName impaired = cluster.machine(2).name();

      admin.say(
          admin.seats().get(4).plan(MemberState.Status.LEAVING, 1), () -> admin.commit(() -> {}));

      cluster.awaitLasting(() -> admin.progress().waitingFor().equals(List.of("n2")), "wait");
      cluster.awaitLasting(
          () ->
              ring.ownership()
                  .all()
                  .allMatch(owners -> owners.ownPlace() < 0 || owners.wanted().contains(impaired)),
          "end of the other moves");
    }
  }

  @Test
  void scans_stopWaitingForAStalledOwner() {
    try (SimulatedCluster cluster = start(3)) {
      write(cluster, "key");
      impair(cluster, LastingFault.STALLED_DISK);
      ScanRequest all = new ScanRequest(0, 0, 0, 1_000, Long.SIZE, true, PartitionSet.ALL);
      Consumer<Consumer<Result<ScanPage>>> scan =
          done -> cluster.machine(0).node.coordinator().scan(all, done);
      // The first ones learn which other owners are in sync.
      for (int i = 0; i < SimulatedCluster.PARTITIONS; i++) {
        cluster.call(scan, "scan");
      }
      long begunMillis = cluster.time.wallMillis();

      assertEquals(2 * KEYS, cluster.call(scan, "scan").value().keys().size());

      long tookMillis = cluster.time.wallMillis() - begunMillis;
      assertTrue(tookMillis < TestSettings.TIMEOUTS.replica(), tookMillis + " ms");
    }
  }

  @Test
  void stalledOwner_keepsNoOtherReplicaOutOfSync() {
    try (SimulatedCluster cluster = start(3)) {
      Machine healthy = cluster.machine(0);
      cluster.machine(2).setDiskStalled(true);
      write(cluster, "key");

      healthy.holdShards(500);
      cluster.await(() -> healthy.node.ring().repair().notCurrent() > 0, "notice of the pause");

      cluster.awaitLasting(() -> healthy.node.ring().repair().notCurrent() == 0, "sync");
      assertEquals(
          List.of("n2 has a storage engine that accepts no writes"),
          healthy.node.ring().admin().drain().obstaclesToStopping(cluster.machine(1).name()));
    }
  }
}

package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RequestId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cache that keeps what it reads until it is told otherwise, in a cluster with random faults. */
@Tag("long")
@Tag("simulation")
class TrackedCacheTest {
  private static final int SEEDS = Integer.getInteger("cartwheel.seeds", Tier.size(10, 75, 300));
  private static final int NODES = 4;
  private static final int KEYS = 40;

  @TempDir Path directory;

  /**
   * Reads again at once what is invalidated, from one replica: so it finds old values if anybody
   * can.
   */
  private static final class Cache implements ClusterBus.Listener {
    private final SimulatedCluster cluster;
    private final Node node;
    private final boolean byPrefix;

    /** Each list stands for one read, and is empty until that is answered. */
    private final Map<String, List<Reading>> kept = new TreeMap<>();

    Cache(SimulatedCluster cluster, boolean byPrefix) {
      this.cluster = cluster;
      this.node = cluster.machine(0).node;
      this.byPrefix = byPrefix;
    }

    @Override
    public void onChanged(EntryId key, RequestId writer) {
      kept.remove(key.toString());
    }

    @Override
    public void onLost() {
      kept.clear();
    }

    void keepFilled() {
      if (kept.size() == KEYS) {
        return;
      }
      IntStream.range(0, KEYS)
          .mapToObj(i -> "k" + i)
          .filter(key -> !kept.containsKey(key))
          .forEach(this::fill);
    }

    private void fill(String name) {
      Key key = TestUpdates.key(name);
      List<Reading> place = new ArrayList<>();
      kept.put(name, place);
      Runnable read =
          () ->
              node.coordinator()
                  .get(
                      new Coordinator.GetRequest(key, 1),
                      result -> {
                        if (result.failure() == null) {
                          place.add(result.value());
                        } else {
                          kept.remove(name);
                        }
                      });
      if (byPrefix) {
        read.run();
      } else {
        node.notices().track(key, Long.MAX_VALUE, read);
      }
    }

    void run(int millis) {
      for (int i = 0; i < millis; i += 2) {
        keepFilled();
        cluster.time.advanceMillis(2);
      }
    }
  }

  @Test
  void whateverFails_nothingOutOfDateStaysInTheCache() {
    for (int seed = Tier.firstSeed(1); seed < Tier.firstSeed(1) + SEEDS; seed++) {
      Keyspaces keyspaces =
          new Keyspaces(
              List.of(
                  SimulatedCluster.keyspace("", 3, 2, 2),
                  SimulatedCluster.keyspace("k1", 1, 1, 1)));
      try (SimulatedCluster cluster = new SimulatedCluster(directory, seed, NODES, 2, keyspaces)) {
        run(cluster, seed);
      }
    }
  }

  private static void run(SimulatedCluster cluster, int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    cluster.startAll();
    Cache cache = new Cache(cluster, seed % 2 == 0);
    cache.node.notices().listen(cache);
    cluster.call(
        done ->
            cache
                .node
                .notices()
                .want(
                    0, cache.byPrefix ? List.of(new byte[0]) : List.of(), () -> done.accept(true)),
        "interest");
    for (int round = 0; round < 4; round++) {
      cache.run(100);
      Runnable mend = fault(cluster, random);
      int pauseMillis = random.nextBoolean() ? 10 : 100;
      for (int i = 0; i < 30; i++) {
        int at = random.nextInt(NODES);
        cluster.beginSet(
            cluster.machine(at).isRunning() ? at : 0, "k" + random.nextInt(KEYS), round + "." + i);
        cache.run(random.nextInt(pauseMillis));
      }
      mend.run();
      cache.run(20_000);
      for (int i = 0; i < KEYS; i++) {
        List<String> kept =
            cache.kept.get("k" + i).get(0).live().stream()
                .map(s -> TestUpdates.text(s.value()))
                .toList();
        assertEquals(
            cluster.values(1, "k" + i),
            kept,
            "k" + i + " in round " + round + "; repeat with -Dcartwheel.seeds=" + seed);
      }
    }
  }

  /** Returns what ends it. */
  private static Runnable fault(SimulatedCluster cluster, SplittableRandom random) {
    SimulatedCluster.Machine other = cluster.machine(1 + random.nextInt(NODES - 1));
    String own = cluster.machine(0).address();
    switch (random.nextInt(7)) {
      case 0 -> {
        other.kill();
        return other::start;
      }
      case 1 -> {
        other.pause();
        return other::resume;
      }
      case 2 -> cluster.network.cut(own, other.address());
      case 3 -> cluster.network.mute(own, other.address());
      case 4 -> cluster.network.mute(other.address(), own);
      case 5 -> cluster.network.worsen(0.05, 0.05, 300);
      default -> {
        RingAdmin admin = other.node.ring().admin();
        admin.say(
            admin.seats().get(other.index).plan(MemberState.Status.MEMBER, 1 + random.nextInt(4)),
            () -> admin.commit(() -> {}));
      }
    }
    return cluster.network::heal;
  }
}

package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.eviction.EvictionMetrics;
import io.cartwheel.cluster.kit.CacheWrite;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Overfills a cache with strings and hashes, beside the seed's other clients. Their oracles ignore
 * its keys, and so judge that no other key is evicted. In the end each node's count must match its
 * disk and keep the limit, and every key that is left must be evictable.
 */
final class CacheWorkload {
  private static final String PREFIX = "~cache:";

  /** The other clients scan and flush database 0. */
  private static final int DATABASE = 1;

  private static final int KEYS = 60;
  private static final long LIMIT_BYTES = 6_000;
  private static final long MAX_GAP_NANOS = 40_000_000;

  private final Run run;
  private final SimulatedTime time;
  private final SplittableRandom random;
  private boolean hasEnded;

  CacheWorkload(Run run, SimulatedTime time) {
    this.run = run;
    this.time = time;
    this.random = new SplittableRandom(run.plan().seed() ^ 0x59f1_11f1_b605_d019L);
  }

  static boolean owns(byte[] key) {
    return History.text(key).startsWith(PREFIX);
  }

  void begin() {
    limit(LIMIT_BYTES);
    act();
  }

  void end() {
    hasEnded = true;
  }

  /** Repeats the command, which is refused until the cluster version is active. */
  private void limit(long bytes) {
    KeyspaceOptions options = KeyspaceOptions.DEFAULTS.with(Map.of("max-size", "" + bytes));
    KeyspaceAdmin admin = run.ring().members().get(0).node.ring().admin().keyspaces();
    run.awaitInSteps(
        () -> {
          admin.change(
              all -> all.with(all.at(Database.ALL, PREFIX).with(options)), false, refusal -> {});
          return !admin.status().change().isUnderWay()
              && admin.status().keyspaces().at(Database.ALL, PREFIX).options().equals(options);
        },
        () -> "no limit of " + bytes);
  }

  private void act() {
    if (hasEnded) {
      return;
    }
    time.after(random.nextLong(MAX_GAP_NANOS), this::act);
    Machine at = run.machines().get(random.nextInt(run.nodes()));
    if (!at.isRunning() || !at.isMember()) {
      return;
    }
    Key key = new Key(DATABASE, History.bytes(PREFIX + random.nextInt(KEYS)));
    if (random.nextInt(4) == 0) {
      at.node.coordinator().get(new Coordinator.GetRequest(key, 0), result -> {});
    } else {
      int fields = random.nextInt(3) == 0 ? random.nextInt(1, 6) : 0;
      at.node
          .coordinator()
          .write(new CacheWrite(fields, random.nextInt(400)).to(key), result -> {});
    }
  }

  /** Once all faults are healed. */
  void judge() {
    run.awaitInSteps(() -> flaw(LIMIT_BYTES) == null, () -> flaw(LIMIT_BYTES));
    limit(1);
    run.awaitInSteps(() -> flaw(1) == null, () -> flaw(1));
  }

  private @Nullable String flaw(long limitBytes) {
    for (Machine at : run.ring().members()) {
      long stored =
          at.disk.rows(RowProbe.ROWS).entrySet().stream()
              .filter(row -> owns(RowProbe.key(row.getKey())))
              .mapToLong(row -> CacheWrite.countedBytes(row.getKey(), row.getValue()))
              .sum();
      long counted = at.gauge(EvictionMetrics.name(PREFIX, "size"));
      if (stored != counted || stored > limitBytes) {
        return "%s stores %d bytes of the cache and counts %d; the limit is %d"
            .formatted(at, stored, counted, limitBytes);
      }
    }
    return null;
  }
}

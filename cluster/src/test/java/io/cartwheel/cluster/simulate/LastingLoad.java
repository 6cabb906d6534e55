package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.eviction.EvictionMetrics;
import io.cartwheel.cluster.kit.CacheWrite;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a {@link LastingPhase}. They ask only healthy nodes, and use keyspaces of their
 * own whose quorums outlast one fault, so that every request must succeed.
 */
@NullMarked
final class LastingLoad {
  static final int COPIES = 3;
  private static final String DURABLE = "~lasting:";
  private static final String CACHE = "~lasting-cache:";
  private static final long CACHE_BYTES = 1_500;
  private static final int CACHED_VALUE_BYTES = 200;
  private static final int TTL_MILLIS = 500;

  private final Run run;
  private final List<Machine> healthy;
  private final SplittableRandom random;
  private final List<Key> kept = new ArrayList<>();
  private final List<Key> deleted = new ArrayList<>();
  private final List<Key> expiring = new ArrayList<>();
  private int keys;
  private int pending;

  LastingLoad(Run run, List<Machine> healthy, SplittableRandom random) {
    this.run = run;
    this.healthy = healthy;
    this.random = random;
  }

  /** Adds its keyspaces, or changes their write quorum; returns once the change has begun. */
  void changeKeyspaces(int w) {
    KeyspaceOptions limit = KeyspaceOptions.DEFAULTS.with(Map.of("max-size", "" + CACHE_BYTES));
    KeyspaceAdmin admin = healthy.get(0).node.ring().admin().keyspaces();
    Keyspace durable = keyspace(DURABLE, w);
    Keyspace cache = keyspace(CACHE, w).with(limit);
    List<@Nullable String> answer = new ArrayList<>();
    admin.change(all -> all.with(durable).with(cache), false, answer::add);
    run.await(() -> !answer.isEmpty(), "answer to a change of keyspaces");
    if (answer.get(0) != null) {
      throw new Violation("a change of keyspaces is refused: " + answer.get(0));
    }
  }

  private static Keyspace keyspace(String prefix, int w) {
    return new Keyspace(
        prefix, COPIES, 2, w, Keyspace.Conflicts.NEWEST, 0, Keyspace.Fsync.EVERYSEC);
  }

  /** Begins one request of each kind. */
  void step() {
    Key key = nextKey(DURABLE);
    write(key, TestUpdates.set("kept"), () -> read(key, () -> kept.add(key)));

    Key doomed = nextKey(DURABLE);
    write(
        doomed,
        TestUpdates.set("deleted"),
        () -> write(doomed, TestUpdates.of("DELEX"), () -> deleted.add(doomed)));

    Key brief = nextKey(DURABLE);
    write(
        brief,
        TestUpdates.setUntil(run.nowMillis() + TTL_MILLIS, "expiring"),
        () -> expiring.add(brief));

    write(new CacheWrite(random.nextInt(3), CACHED_VALUE_BYTES).to(nextKey(CACHE)), () -> {});
  }

  /** A write that may fail, because it meets a second fault. */
  void tryWriteAt(Machine machine) {
    machine.node.coordinator().write(plain(nextKey(DURABLE), TestUpdates.set("tried")), any -> {});
  }

  boolean isIdle() {
    return pending == 0;
  }

  private Key nextKey(String prefix) {
    return TestUpdates.key(prefix + keys++);
  }

  private static WriteRequest<byte[]> plain(Key key, TestUpdate update) {
    return new WriteRequest<>(List.of(key), Kind.PLAIN, update, VersionVector.EMPTY, 0);
  }

  private void write(Key key, TestUpdate update, Runnable then) {
    write(plain(key, update), then);
  }

  private void write(WriteRequest<byte[]> request, Runnable then) {
    Machine at = healthy.get(random.nextInt(healthy.size()));
    at.node.coordinator().write(request, mustSucceed("a write of " + request.entries(), at, then));
  }

  private void read(Key key, Runnable then) {
    Machine at = healthy.get(random.nextInt(healthy.size()));
    at.node.coordinator().get(new GetRequest(key, 0), mustSucceed("a read of " + key, at, then));
  }

  private <T> Consumer<Result<T>> mustSucceed(String what, Machine at, Runnable then) {
    pending++;
    return result -> {
      if (result.failure() != null) {
        throw new Violation(what + " fails at " + at + ": " + result.failure());
      }
      then.run();
      pending--;
    };
  }

  // Each of these describes one thing that is outstanding at the healthy nodes, or returns null.

  @Nullable String missingValue() {
    return find(kept, row -> !hasValue(row), "lacks");
  }

  @Nullable String expiredValue() {
    return find(expiring, LastingLoad::hasValue, "keeps the expired");
  }

  @Nullable String tombstone() {
    return find(deleted, row -> !row.isEmpty() && !hasValue(row), "keeps the tombstone of");
  }

  @Nullable String overfullCache() {
    for (Machine machine : healthy) {
      long bytes = machine.gauge(EvictionMetrics.name(CACHE, "size"));
      if (bytes > CACHE_BYTES) {
        return machine + " holds " + bytes + " bytes in a cache of " + CACHE_BYTES;
      }
    }
    return null;
  }

  private static boolean hasValue(Row row) {
    return row.siblings().stream().anyMatch(Sibling::hasValue);
  }

  private @Nullable String find(List<Key> among, Predicate<Row> isWrong, String verb) {
    for (Machine machine : healthy) {
      for (Key key : among) {
        int place = NodeProbe.ownersOf(machine.node, key).ownPlace();
        Row row = RowProbe.row(machine.disk.row(RowProbe.ROWS, RowProbe.rowKey(key))).row();
        if (place >= 0 && place < COPIES && isWrong.test(row)) {
          return machine + " " + verb + " " + key;
        }
      }
    }
    return null;
  }
}

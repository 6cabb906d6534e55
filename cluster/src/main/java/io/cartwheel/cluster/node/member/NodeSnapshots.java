package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.antientropy.ReplicaSyncState;
import io.cartwheel.cluster.coordinate.WriteHold;
import io.cartwheel.cluster.coordinate.transaction.Participants;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.replica.HandedOffRows;
import io.cartwheel.cluster.replica.RowSnapshot;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.UnavailableException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link SnapshotAdmin} on the loop of the first shard. */
public final class NodeSnapshots implements SnapshotAdmin {
  /**
   * A snapshot keeps the engine from freeing what has changed since, so a dead backup's must go.
   */
  static final long ABANDONED_MILLIS = 60_000;

  /** A backup that has been silent for this long gives way to a new one. */
  public static final long SUPERSEDED_MILLIS = 10_000;

  private static final long POLL_MILLIS = 1;
  private static final String HOLD_ENDED = "the writes under way did not end within the pause";
  private static final String EXPIRED = "the backup's hold or snapshot has expired";
  private static final Logger log = LoggerFactory.getLogger(NodeSnapshots.class);

  record Parts(
      WriteHold writes,
      GatewayHolds gateways,
      Participants participants,
      HandedOffRows handedOff,
      Disk disk,
      ReplicaSyncState freshness) {}

  /** One attempt at a backup. */
  private static final class Session {
    private final String id;
    private long heardNanos;

    /** Ends the hold; null once that has ended. */
    private EventLoop.@Nullable Timer lease;

    /** The gateways end their holds after this, also if a stall of this loop delays the timer. */
    private long leaseEndNanos;

    private @Nullable RowSnapshot rows;

    Session(String id) {
      this.id = id;
    }
  }

  private final Shard shard;
  private final Executor io;
  private final Parts parts;
  private @Nullable Session current;

  NodeSnapshots(Shard shard, Executor io, Parts parts) {
    this.shard = shard;
    this.io = io;
    this.parts = parts;
  }

  @Override
  public Status status() {
    boolean isFilled = parts.freshness.isFilled();
    return new Status(
        isFilled,
        isFilled ? null : parts.freshness.salvaged(),
        List.copyOf(shard.health().reachable()),
        parts.participants.recoveredRecords());
  }

  @Override
  public List<Integer> uncovered(Collection<NodeName> nodes) {
    Ring ring = shard.ring();
    List<Keyspace> keyspaces = ring.keyspaces().all();
    return IntStream.range(0, ring.requireTable().partitions())
        .filter(p -> !keyspaces.stream().allMatch(k -> covers(nodes, k, ring.owners(p, k.n()))))
        .boxed()
        .toList();
  }

  /** Whether the nodes have an owner in common with every write quorum. */
  private static boolean covers(Collection<NodeName> nodes, Keyspace keyspace, Owners owners) {
    List<NodeName> all = owners.committed();
    return keyspace
        .quorums(owners.copies())
        .overlap()
        .isMetBy(all, i -> nodes.contains(all.get(i)));
  }

  @Override
  public void hold(String id, int millis, Callback<Status> done) {
    shard.loop().execute(() -> begin(new Session(id), Math.min(millis, MAX_HOLD_MILLIS), done));
  }

  private void begin(Session session, int millis, Callback<Status> done) {
    if (!tryMakeWay(done)) {
      return;
    }
    Optional<String> obstacle = parts.gateways.obstacle();
    if (obstacle.isPresent()) {
      done.onFailed(obstacle.get());
      return;
    }
    current = session;
    session.heardNanos = shard.clock().monotonicNanos();
    session.leaseEndNanos = session.heardNanos + TimeUnit.MILLISECONDS.toNanos(millis);
    session.lease = shard.loop().schedule(millis, () -> onLeaseEnded(session, millis));
    parts.writes.hold();
    BooleanSupplier areGatewaysHeld = parts.gateways.hold(millis);
    parts.handedOff.start();
    endWhenAbandoned(session);
    await(session, () -> parts.writes.isDrained() && areGatewaysHeld.getAsBoolean(), done);
  }

  private boolean tryMakeWay(Callback<Status> done) {
    if (current != null) {
      if (silentMillis(current) < SUPERSEDED_MILLIS) {
        done.onFailed("another backup is running");
        return false;
      }
      end(current);
    }
    return true;
  }

  /** Whether a step has failed with this reason because the hold's time was up. */
  static boolean meansEndOfHold(String reason) {
    return reason.equals(HOLD_ENDED) || reason.equals(EXPIRED);
  }

  /** Why a hold for a recovery point would harm a backup, or be in vain; on the loop. */
  Optional<String> obstacle() {
    if (current != null) {
      return Optional.of("a backup is under way");
    } else if (parts.participants.hasOverdueRecords()) {
      return Optional.of("a transaction is being recovered");
    }
    return parts.gateways.obstacle();
  }

  /**
   * In place of {@link #take}: runs what pins the rows, on the loop. A pin lasts too long to keep
   * the {@link HandedOffRows} on the heap beside it, so the step fails if there are any.
   */
  void pin(String id, Runnable pinning, Callback<Status> done) {
    on(
        id,
        done,
        session -> {
          if (session.lease == null) {
            done.onFailed(HOLD_ENDED);
            return;
          }
          try {
            pinning.run();
          } catch (StorageException e) {
            done.onFailed(String.valueOf(e.getMessage()));
            return;
          }
          NavigableMap<byte[], byte[]> handedOff = parts.handedOff.stop();
          if (handedOff == null || !handedOff.isEmpty()) {
            done.onFailed("rows have moved to other nodes during the pause");
          } else {
            done.onDone(status());
          }
        });
  }

  /** Begins a backup whose snapshot is a pin, and which holds no writes; on the loop. */
  void open(String id, Pin pin, Callback<Status> done) {
    if (!tryMakeWay(done)) {
      return;
    }
    Session session = new Session(id);
    try {
      session.rows =
          new RowSnapshot(parts.disk.snapshotAt(pin), new TreeMap<>(Arrays::compareUnsigned));
    } catch (StorageException e) {
      done.onFailed(String.valueOf(e.getMessage()));
      return;
    }
    current = session;
    session.heardNanos = shard.clock().monotonicNanos();
    endWhenAbandoned(session);
    done.onDone(status());
  }

  private void onLeaseEnded(Session session, int millis) {
    log.warn(
        "a backup or recovery point has held writes for {} ms; they continue without it", millis);
    end(session);
  }

  private long silentMillis(Session session) {
    return TimeUnit.NANOSECONDS.toMillis(shard.clock().monotonicNanos() - session.heardNanos);
  }

  private void endWhenAbandoned(Session session) {
    if (session != current) {
      return;
    }
    long leftMillis = ABANDONED_MILLIS - silentMillis(session);
    if (leftMillis > 0) {
      shard.loop().schedule(leftMillis, () -> endWhenAbandoned(session));
    } else {
      log.warn("dropping the snapshot of a backup that has stopped reading");
      end(session);
    }
  }

  /** Polls, which spares every write and every record a notification. */
  private void await(Session session, BooleanSupplier condition, Callback<Status> done) {
    if (session.lease == null || shard.clock().monotonicNanos() - session.leaseEndNanos >= 0) {
      done.onFailed(HOLD_ENDED);
    } else if (condition.getAsBoolean()) {
      done.onDone(status());
    } else {
      shard.loop().schedule(POLL_MILLIS, () -> await(session, condition, done));
    }
  }

  @Override
  public void settle(String id, Callback<Status> done) {
    on(id, done, session -> await(session, () -> !parts.participants.hasRecords(), done));
  }

  @Override
  public void take(String id, Callback<Status> done) {
    on(id, done, session -> take(session, done));
  }

  private void take(Session session, Callback<Status> done) {
    if (session.lease == null || session.rows != null) {
      done.onFailed("a snapshot is taken once, while writes are held");
      return;
    }
    try {
      StorageIterator stored = parts.disk.snapshot(StorageKey.startOf(0), StorageKey.END);
      // After the engine's snapshot, so that a row that is dropped in between is in one of the two.
      NavigableMap<byte[], byte[]> handedOff = parts.handedOff.stop();
      if (handedOff == null) {
        stored.close();
        done.onFailed("too many rows have moved to other nodes during the pause");
        return;
      }
      session.rows = new RowSnapshot(stored, handedOff);
      done.onDone(status());
    } catch (StorageException e) {
      done.onFailed(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void release(String id, Callback<Status> done) {
    on(
        id,
        done,
        session -> {
          endHold(session);
          done.onDone(status());
        });
  }

  @Override
  public void read(String id, Callback<byte[]> done) {
    on(
        id,
        done,
        session -> {
          RowSnapshot rows = session.rows;
          if (rows == null) {
            done.onFailed("no snapshot has been taken");
          } else {
            io.execute(() -> readPage(rows, done));
          }
        });
  }

  private void readPage(RowSnapshot rows, Callback<byte[]> done) {
    byte[] page;
    try {
      page = rows.nextPage();
    } catch (StorageException | IllegalStateException failedOrClosed) {
      done.onFailed("cannot read the snapshot: " + failedOrClosed.getMessage());
      // As after any other read: damage must lead to a salvage, or every backup would fail here.
      if (failedOrClosed instanceof StorageException failure
          && !(failure instanceof UnavailableException)) {
        parts.disk.fail(failure);
      }
      return;
    }
    done.onDone(page);
  }

  @Override
  public void keep(String id, Callback<Status> done) {
    on(id, done, session -> done.onDone(status()));
  }

  @Override
  public void close(String id, Callback<Status> done) {
    on(
        id,
        done,
        session -> {
          end(session);
          done.onDone(status());
        });
  }

  private void on(String id, Callback<?> done, Consumer<Session> step) {
    shard
        .loop()
        .execute(() -> {
          Session session = current;
          if (session == null || !session.id.equals(id)) {
            done.onFailed(EXPIRED);
          } else {
            session.heardNanos = shard.clock().monotonicNanos();
            step.accept(session);
          }
        });
  }

  private void endHold(Session session) {
    if (session.lease != null) {
      session.lease.cancel();
      session.lease = null;
      parts.handedOff.stop();
      parts.writes.release();
      parts.gateways.release();
    }
  }

  private void end(Session session) {
    endHold(session);
    current = null;
    RowSnapshot rows = session.rows;
    if (rows != null) {
      session.rows = null;
      io.execute(rows::close);
    }
  }
}

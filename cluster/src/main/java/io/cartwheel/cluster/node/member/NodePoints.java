package io.cartwheel.cluster.node.member;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.coordinate.operation.TransactionMetrics;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.node.NodePorts;
import io.cartwheel.cluster.node.admin.PointAdmin;
import io.cartwheel.cluster.node.admin.PointMetrics;
import io.cartwheel.cluster.node.admin.RecoveryPoint;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Callback;
import io.cartwheel.cluster.replica.rows.disk.Reclaimer;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.PeerHealth;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageEngine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a member's recovery points are taken and dropped. There is no election: any member
 * whose latest point is due leads a {@link PointRound}, each a second later than the one before it
 * in the ring's list. So a member that has restarted, and has no point, soon brings about a new
 * one. On the first shard's loop, except where noted.
 */
final class NodePoints implements PointAdmin, PointSteps.Host, ShardService {
  /** The pause after a start or an attempt. Each attempt may hold writes, so they are rare. */
  static final long RETRY_MILLIS = 30_000;

  /** So long without a point is worth a warning. */
  static final long OVERDUE_MILLIS = 3 * KeptPoints.INTERVAL_MILLIS;

  private static final long TICK_MILLIS = 1_000;

  private static final Logger log = LoggerFactory.getLogger(NodePoints.class);

  private final Shard shard;
  private final StorageEngine engine;
  private final Reclaimer reclaimer;
  private final NodeSnapshots snapshots;
  private final PointSteps steps;
  private final KeptPoints kept;
  private final Counter blockedKeys;
  private final Counter skipped;
  private NodeState state = NodeState.OK;

  /** 0 while recovery points are off. */
  private volatile int maxPauseMillis;

  /** When the latest point was taken, or else they were turned on. */
  private volatile long lastPointMillis;

  private volatile String lastSkip = "";
  private long lastAttemptMillis;
  private boolean isLeading;

  NodePoints(LocalData data, NodePorts ports, NodeSnapshots snapshots, MetricRegistry metrics) {
    this.shard = data.shards.get(0);
    this.engine = ports.engine();
    this.reclaimer = data.reclaimer;
    this.snapshots = snapshots;
    this.steps = new PointSteps(shard, engine, ports.io(), snapshots, this);
    this.kept = new KeptPoints(shard.clock());
    this.blockedKeys = metrics.counter(TransactionMetrics.BLOCKED_KEYS);
    this.skipped = metrics.counter(PointMetrics.SKIPPED);
    metrics.register(PointMetrics.KEPT, (Gauge<Integer>) () -> kept.list().size());
    metrics.register(PointMetrics.AGE, (Gauge<Long>) kept::ageMillis);
    metrics.register(
        PointMetrics.PAUSE,
        (Gauge<Integer>)
            () ->
                kept.list().reversed().stream()
                    .mapToInt(RecoveryPoint::pauseMillis)
                    .findFirst()
                    .orElse(0));
  }

  /** Turns recovery points on; once, from any thread. */
  void enable(int pauseLimitMillis, NodeState ofNode) {
    shard
        .loop()
        .execute(() -> {
          state = ofNode;
          lastPointMillis = nowMillis();
          lastAttemptMillis = nowMillis();
          maxPauseMillis = pauseLimitMillis;
          onTick();
        });
  }

  @Override
  public void register(Handlers handlers) {
    steps.register(handlers);
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(shard.clock().monotonicNanos());
  }

  private void onTick() {
    shard.loop().schedule(TICK_MILLIS, this::onTick);
    kept.thin();
    giveWayToData();
    reclaimer.onPins(kept.ageMillis() >= 0);
    int rank = shard.ring().table() == null ? -1 : shard.ring().members().indexOf(shard.self());
    long ageMillis = kept.ageMillis();
    if (rank >= 0
        && !isLeading
        && nowMillis() - lastAttemptMillis >= RETRY_MILLIS + rank * TICK_MILLIS
        && (ageMillis < 0 || ageMillis >= KeptPoints.INTERVAL_MILLIS + rank * TICK_MILLIS)) {
      lead(Callback.of(_ -> {}, _ -> {}));
    }
  }

  /** Within the margin, each compaction frees the older half of the points; at half of it, all. */
  private void giveWayToData() {
    double room = reclaimer.roomForPins();
    int count = kept.list().size();
    int dropped = room < 0.5 ? count : room < 1 && !reclaimer.isBusy() ? Math.ceilDiv(count, 2) : 0;
    if (dropped > 0) {
      log.warn(
          "dropping the oldest {} of {} recovery points: the disk is filling up", dropped, count);
      drop(dropped);
    }
  }

  private void drop(int count) {
    kept.dropOldest(count);
    reclaimer.onPins(kept.ageMillis() >= 0);
    reclaimer.compact();
  }

  private void lead(Callback<Long> done) {
    lastAttemptMillis = nowMillis();
    Optional<String> obstacle = obstacle();
    if (obstacle.isPresent()) {
      onSkipped(obstacle.get());
      done.onFailed(obstacle.get());
      return;
    }
    isLeading = true;
    Callback<Long> ending =
        Callback.of(
            point -> {
              isLeading = false;
              done.onDone(point);
            },
            reason -> {
              isLeading = false;
              done.onFailed(reason);
            });
    new PointRound(shard, snapshots, maxPauseMillis, ending).start();
  }

  @Override
  public Optional<String> obstacle() {
    if (maxPauseMillis == 0) {
      return Optional.of("recovery-points.enabled is no");
    } else if (!engine.canPin()) {
      return Optional.of("the storage engine cannot keep recovery points; they need rocksdb alone");
    } else if (shard.ring().table() == null || !shard.ring().isMember(shard.self())) {
      return Optional.of("the node is no member of the ring");
    } else if (!shard.ring().isActive(Feature.RECOVERY_POINTS)) {
      return Optional.of(
          "the upgrade to cluster version "
              + Feature.RECOVERY_POINTS.version()
              + " is not finalized");
    } else if (reclaimer.roomForPins() < 1) {
      return Optional.of("the disk has too little room");
    } else if (blockedKeys.getCount() > 0) {
      return Optional.of("keys are blocked");
    }
    PeerHealth health = shard.health();
    return Optional.ofNullable(state.incompleteReason())
        .or(() ->
            health.reachable().stream()
                .filter(
                    peer -> health.isSlow(peer) || health.isOverdue(peer) || health.isStalled(peer))
                .findFirst()
                .map(peer -> "member " + peer + " is slow"));
  }

  @Override
  public int maxPauseMillis() {
    return maxPauseMillis;
  }

  @Override
  public void onReserved() {
    lastAttemptMillis = nowMillis();
  }

  @Override
  public void onTaken(RecoveryPoint point, Pin pin) {
    kept.add(point, pin);
    lastPointMillis = nowMillis();
    lastSkip = "";
  }

  @Override
  public void onSkipped(String reason) {
    skipped.inc();
    if (maxPauseMillis > 0 && !reason.equals(lastSkip)) {
      log.info("skipping a recovery point: {}", reason);
    }
    lastSkip = reason;
  }

  /** Completes "the node"; null unless points are on, and overdue. From any thread. */
  @Nullable String overdueReason() {
    long millis = nowMillis() - lastPointMillis;
    if (maxPauseMillis == 0 || millis < OVERDUE_MILLIS) {
      return null;
    }
    String skip = lastSkip;
    return "has taken no recovery point for "
        + TimeUnit.MILLISECONDS.toMinutes(millis)
        + " minutes"
        + (skip.isEmpty() ? "" : ": " + skip);
  }

  @Override
  public List<RecoveryPoint> list() {
    return kept.list();
  }

  @Override
  public void take(Callback<RecoveryPoint> done) {
    shard
        .loop()
        .execute(() -> {
          if (isLeading) {
            done.onFailed("another point is being taken");
          } else {
            lead(
                Callback.of(
                    id -> find(id, done, (point, _) -> done.onDone(point)), done::onFailed));
          }
        });
  }

  @Override
  public void open(String backup, long id, Callback<RecoveryPoint> done) {
    shard
        .loop()
        .execute(() ->
            find(
                id,
                done,
                (point, pin) ->
                    snapshots.open(
                        backup, pin, Callback.of(_ -> done.onDone(point), done::onFailed))));
  }

  private void find(long id, Callback<RecoveryPoint> done, BiConsumer<RecoveryPoint, Pin> action) {
    if (!kept.with(id, action)) {
      done.onFailed("this member does not have the recovery point any more");
    }
  }

  @Override
  public void dropAll(IntConsumer done) {
    shard
        .loop()
        .execute(() -> {
          int count = kept.list().size();
          steps.abandon();
          if (count > 0) {
            log.info("dropping all {} recovery points, as an operator has asked", count);
            drop(count);
          }
          done.accept(count);
        });
  }
}

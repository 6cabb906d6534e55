package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the backlogs of background work, and turns long waits into warnings that name whom the
 * work waits for. Its events come on the control loop; its answers are safe for use by all threads.
 */
@NullMarked
public final class WaitingWork implements NodeState {
  private static final Logger log = LoggerFactory.getLogger(WaitingWork.class);
  private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Further nodes are only counted. */
  private static final int MAX_NAMES = 5;

  private static final class Work {
    private final String goal;
    private final Supplier<Backlog> backlog;
    private final WaitTimer timer = new WaitTimer();
    private volatile List<String> awaited = List.of();
    private volatile @Nullable String reason;

    Work(String goal, Supplier<Backlog> backlog) {
      this.goal = goal;
      this.backlog = backlog;
    }

    void sample(long nowNanos) {
      Backlog sample = backlog.get();
      SortedMap<String, String> overdue = timer.onSample(sample, nowNanos);
      awaited = List.copyOf((overdue.isEmpty() ? sample.blockers() : overdue).keySet());
      String next = overdue.isEmpty() ? null : "cannot " + goal + ": waiting for " + list(overdue);
      if (reason == null && next != null) {
        log.warn("this node {}", next);
      } else if (reason != null && next == null) {
        log.info("this node no longer waits to {}", goal);
      }
      reason = next;
    }
  }

  private final Ring ring;
  private final Clock clock;
  private final MemberFaults faults;
  private final Work moves;
  private final Map<Condition, Work> all = new EnumMap<>(Condition.class);
  private long sampledNanos;

  public WaitingWork(ClusterBacklogs backlogs, Clock clock) {
    this.ring = backlogs.ring();
    this.clock = clock;
    this.faults = backlogs.faults();
    this.sampledNanos = clock.monotonicNanos();
    this.moves = new Work("finish the change of members", backlogs::moves);
    all.put(Condition.MOVES_WAITING, moves);
    watch(Condition.KEYSPACES_WAITING, "finish the change of keyspaces", backlogs::keyspaceChange);
    watch(Condition.UPGRADE_WAITING, "finalize the upgrade", backlogs::upgrade);
  }

  /**
   * Adds a kind of work; before the start.
   *
   * @param goal completes "the node cannot"
   */
  public void watch(Condition condition, String goal, Supplier<Backlog> backlog) {
    all.put(condition, new Work(goal, backlog));
  }

  public void onUnreachable(NodeName peer) {
    faults.onUnreachable(peer);
  }

  public void onTick() {
    long nowNanos = clock.monotonicNanos();
    if (nowNanos - sampledNanos >= SAMPLE_NANOS && ring.table() != null) {
      sampledNanos = nowNanos;
      all.values().forEach(work -> work.sample(nowNanos));
    }
  }

  @Override
  public @Nullable String reason(Condition condition) {
    Work work = all.get(condition);
    return work == null ? null : work.reason;
  }

  /** The nodes that hold up the moves. One with a known fault is listed before any warning. */
  List<String> awaitedByMoves() {
    return moves.awaited;
  }

  private static String list(SortedMap<String, String> reasons) {
    String named =
        reasons.entrySet().stream()
            .limit(MAX_NAMES)
            .map(entry -> entry.getKey() + " (" + entry.getValue() + ")")
            .collect(Collectors.joining(", "));
    int others = reasons.size() - MAX_NAMES;
    return others > 0 ? named + " and " + others + " more" : named;
  }
}

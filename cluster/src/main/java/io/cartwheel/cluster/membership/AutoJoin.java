package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.MemberState.Status;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits waiting nodes without an operator, under {@code cluster.auto-join}.
 *
 * <p>There is no leader, because any member may lack the setting or a link. Each waits longer than
 * the one before it by name, so usually one acts. If two do, their changes merge like those of two
 * operators. The admission is one {@link DirectChange}, so a member that dies leaves no plan
 * behind. On the control loop.
 */
@NullMarked
final class AutoJoin {
  private static final Logger log = LoggerFactory.getLogger(AutoJoin.class);

  /** Nodes that arrive within this time of each other share one plan. */
  private static final long GATHER_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A node that keeps restarting holds the others up for this long at most. */
  private static final long MAX_HOLD_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long STAGGER_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final NodeName self;
  private final MembershipParts parts;
  private final DirectChange change;

  /** Since when each waiting node could have been admitted without a break. */
  private final SortedMap<NodeName, Long> eligibleNanos = new TreeMap<>();

  /** Whether this process was started during a leave, which says that the node is wanted again. */
  private boolean isToReturn;

  /** A node that has lost its disk learns of its leave only with its first ring. */
  private boolean hasSeenRing;

  private @Nullable String loggedRefusal;

  AutoJoin(MembershipParts parts, DirectChange change) {
    this.self = parts.members.self().name();
    this.parts = parts;
    this.change = change;

    this.isToReturn = hasStatus(Status.LEAVING);
    this.hasSeenRing = parts.bootstrap.table() != null;
  }

  void onTick(long nowNanos) {
    MembershipView view = parts.views.current();
    PartitionTable table = view.table();
    if (table != null) {
      isToReturn |= !hasSeenRing && hasStatus(Status.LEAVING);
      // A leave that was called off no longer asks for a return.
      isToReturn &= !hasStatus(Status.MEMBER);
      hasSeenRing = true;
      admitWaiting(view, table, nowNanos);
    }
  }

  private void admitWaiting(MembershipView view, PartitionTable table, long nowNanos) {
    int rank = view.lasting().stream().map(Member::name).toList().indexOf(self);
    List<MemberState> waiting =
        parts.bootstrap.seats().stream().filter(seat -> isEligible(seat, table)).toList();
    if (rank < 0 || waiting.isEmpty() || isRefused(view, waiting)) {
      eligibleNanos.clear();
      return;
    }
    eligibleNanos.keySet().retainAll(waiting.stream().map(MemberState::name).toList());
    waiting.forEach(seat -> eligibleNanos.putIfAbsent(seat.name(), nowNanos));
    long delayNanos = GATHER_NANOS + rank * STAGGER_NANOS;
    List<MemberState> due = eligibleSince(waiting, nowNanos - delayNanos);
    if (due.size() == waiting.size()
        || !eligibleSince(waiting, nowNanos - delayNanos - MAX_HOLD_NANOS).isEmpty()) {
      log.info("admitting {} to the ring", DirectChange.names(due));
      parts.gossip.enact(asMembers(due), () -> {});
    }
  }

  /**
   * A drained node is about to stop. And a node that is still an owner bears the name of a removed
   * member, whose partitions have yet to move.
   */
  private boolean isEligible(MemberState seat, PartitionTable table) {
    return seat.status() == Status.WAITING
        && parts.reachability.reachable().contains(seat.name())
        && !parts.heartbeats.isDrained(seat.name())
        && !parts.heartbeats.reports().isStopping(seat.name())
        && table.entries().stream().noneMatch(entry -> entry.names(seat.name()));
  }

  private List<MemberState> eligibleSince(List<MemberState> waiting, long nanos) {
    return waiting.stream()
        .filter(seat -> nanos - eligibleNanos.getOrDefault(seat.name(), nanos) >= 0)
        .toList();
  }

  private static List<MemberState> asMembers(List<MemberState> waiting) {
    return waiting.stream().map(seat -> seat.become(Status.MEMBER)).toList();
  }

  /** A member in a minority may not have heard of an operator's plan. */
  private boolean isRefused(MembershipView view, List<MemberState> waiting) {
    String refusal =
        2 * (view.reachable().inOrder().size() + 1) <= view.members().size()
            ? "this member reaches no majority"
            : change.refusal(asMembers(waiting));
    if (refusal == null) {
      refusal =
          parts.memberSettings.refusalOfNewcomers(
              waiting.stream().map(MemberState::member).toList());
    }
    if (refusal != null && !refusal.equals(loggedRefusal)) {
      log.warn("not admitting {} yet: {}", DirectChange.names(waiting), refusal);
    }
    loggedRefusal = refusal;
    return refusal != null;
  }

  /** Whether the node joins again once it has left. A drained one is about to stop. */
  boolean isToReturn() {
    return isToReturn && !parts.heartbeats.isDrained(self);
  }

  private boolean hasStatus(Status status) {
    return parts.bootstrap.ownStatus() == status;
  }
}

package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.health.HeldForOthers;
import io.cartwheel.cluster.ring.MemberState.Status;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Ends a member's time in the ring. A role is fixed while a node runs, so the last step of a leave
 * is part of a stop: the member sends its clients away and ends its requests while it still has its
 * seat, and gives that up last. On the control loop.
 */
@NullMarked
final class Departure {
  /** Enough for the members to learn of the last handover, also if messages are lost. */
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final MembershipParts parts;
  private final NodeName self;
  private final BooleanSupplier isToReturn;

  /** Since when the node has been empty, and has reached all members. */
  private @Nullable Long emptyNanos;

  private boolean isDue;
  private boolean returns;

  /**
   * @param isToReturn whether the node is to join again as an empty one, instead of becoming a
   *     gateway
   */
  Departure(MembershipParts parts, BooleanSupplier isToReturn) {
    this.parts = parts;
    this.self = parts.members.self().name();
    this.isToReturn = isToReturn;
  }

  void onTick(HeldForOthers held, long nowNanos) {
    if (isDue) {
      return;
    }
    boolean isEmpty = parts.bootstrap.isEmptyLeaver(self) && held.isAllHandedOn();
    boolean hasSettled = hasSettled(isEmpty && parts.views.current().isWhole(), nowNanos);
    returns = isToReturn.getAsBoolean();
    // A node that returns forgets its ring, so no gateway could pass on what the members have
    // missed.
    isDue = parts.bootstrap.ownStatus() == Status.GONE || (returns ? hasSettled : isEmpty);
    if (isDue) {
      parts.listener.onLeaveDue();
    }
  }

  private boolean hasSettled(boolean isSettling, long nowNanos) {
    emptyNanos = isSettling ? Objects.requireNonNullElse(emptyNanos, nowNanos) : null;
    return emptyNanos != null && nowNanos - emptyNanos >= SETTLE_NANOS;
  }

  boolean isDue() {
    return isDue;
  }

  void complete(HeldForOthers held, Consumer<@Nullable FormerSeat> stored) {
    parts.gossip.change(() -> held.isAllHandedOn() && parts.bootstrap.leaveIfEmpty(self));
    FormerSeat former = returns ? null : parts.bootstrap.formerSeat();
    parts.gossip.store(() -> stored.accept(former));
  }
}

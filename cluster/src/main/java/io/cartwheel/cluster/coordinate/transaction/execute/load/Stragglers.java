package io.cartwheel.cluster.coordinate.transaction.execute.load;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.OwnerPace;
import io.cartwheel.cluster.ring.NodeName;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Times the replies to a round that locks and fetches keys, and tells when the nodes that are still
 * silent count as late. On its shard's loop only.
 */
final class Stragglers {
  /** Once most nodes have answered, the others get at least so much more time. */
  private static final long LEAST_WAIT_NANOS = 10_000_000;

  private final RequestShard shard;
  private final OwnerPace pace;
  private final Set<NodeName> silent;
  private final int asked;
  private final boolean mayBeLeft;
  private final long begunNanos;
  private long dueNanos = Long.MAX_VALUE;

  /**
   * @param mayBeLeft whether the round can go on without the keys of a late node
   */
  Stragglers(RequestShard shard, OwnerPace pace, Set<NodeName> nodes, boolean mayBeLeft) {
    this.shard = shard;
    this.pace = pace;
    this.silent = new LinkedHashSet<>(nodes);
    this.asked = nodes.size();
    this.mayBeLeft = mayBeLeft;
    this.begunNanos = shard.time().nanos();
  }

  void onReply(NodeName from) {
    if (!silent.remove(from)) {
      return;
    }
    if (mayBeLeft) {
      pace.onInTime(from);
    }
    if (asked - silent.size() == asked / 2 + 1) {
      long now = shard.time().nanos();
      long tookNanos = now - begunNanos;
      pace.onRound(tookNanos);
      dueNanos = mayBeLeft ? now + Math.max(LEAST_WAIT_NANOS, 2 * tookNanos) : Long.MAX_VALUE;
    }
  }

  /** When to call {@link #takeLate}; {@link Long#MAX_VALUE} while there is no reason to. */
  long dueNanos() {
    return dueNanos;
  }

  /** The nodes to go on without; none before they are due. */
  Set<NodeName> takeLate() {
    if (shard.time().nanos() < dueNanos) {
      return Set.of();
    }
    dueNanos = Long.MAX_VALUE;
    silent.forEach(node -> pace.onLate(node, shard.time().machineNanos()));
    return silent;
  }
}

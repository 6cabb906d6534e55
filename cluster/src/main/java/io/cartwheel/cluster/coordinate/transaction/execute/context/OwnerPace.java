package io.cartwheel.cluster.coordinate.transaction.execute.context;

import io.cartwheel.cluster.ring.NodeName;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * How promptly owners answer the rounds that lock and fetch keys. {@code BatchSharing} decides by
 * that whether a batch may span several owner sets. On its shard's loop only.
 */
public final class OwnerPace {
  /** The moving average covers about so many rounds. */
  private static final int AVERAGED_ROUNDS = 16;

  /** An owner that is late so many times in a row is slow or distant, not just busy. */
  private static final int LATE_ROUNDS = 8;

  /** Such an owner then delays other owners' keys only once in this time. */
  private static final long AVOIDANCE_NANOS = 2_000_000_000;

  /** Long enough for the attempt of that round to reach its commit. */
  private static final long JUST_NANOS = 50_000_000;

  private record Lateness(int rounds, long latestNanos) {}

  /** The owners that were late in their latest round. Never iterated over. */
  private final Map<NodeName, Lateness> late = new HashMap<>();

  private long shortestNanos = Long.MAX_VALUE;
  private long usualNanos;

  /** A majority of a round's nodes has answered after this time. */
  public void onRound(long nanos) {
    shortestNanos = Math.min(shortestNanos, nanos);
    usualNanos += (nanos - usualNanos) / AVERAGED_ROUNDS;
  }

  /** Whether work and queues take longer than the network, so that a round trip is cheap. */
  public boolean areOwnersBusy() {
    return usualNanos / 2 > shortestNanos;
  }

  public void onInTime(NodeName owner) {
    late.remove(owner);
  }

  public void onLate(NodeName owner, long nowNanos) {
    Lateness before = late.get(owner);
    int rounds = before == null ? 1 : Math.min(LATE_ROUNDS, before.rounds + 1);
    late.put(owner, new Lateness(rounds, nowNanos));
  }

  /** Whether a round has just gone on without this owner. */
  public boolean wasJustLate(NodeName owner, long nowNanos) {
    Lateness known = late.get(owner);
    return known != null && nowNanos - known.latestNanos < JUST_NANOS;
  }

  public boolean isAnyAlwaysLate(Set<NodeName> owners, long nowNanos) {
    for (NodeName owner : owners) {
      Lateness known = late.get(owner);
      if (known != null
          && known.rounds == LATE_ROUNDS
          && nowNanos - known.latestNanos < AVOIDANCE_NANOS) {
        return true;
      }
    }
    return false;
  }
}

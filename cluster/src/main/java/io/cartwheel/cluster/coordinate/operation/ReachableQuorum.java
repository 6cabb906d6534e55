package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a change for which this node cannot reach a write quorum. Such a change would take effect
 * although its client gets an error, so each retry of a pop would lose an item.
 */
@NullMarked
public final class ReachableQuorum {
  private ReachableQuorum() {}

  /** Null if the keyspace's own W is reachable. */
  public static @Nullable AttemptResult refusal(RequestShard shard, KeyReplicas key) {
    return refusal(shard, key, key.policy().write(0));
  }

  /** Null if this quorum is reachable. */
  public static @Nullable AttemptResult refusal(RequestShard shard, KeyReplicas key, Quorum w) {
    return refusal(shard, key, w, fallback -> !shard.health().hasFullHints(fallback));
  }

  /** The same for a lock, which a fallback grants even if it has no room for rows. */
  public static @Nullable AttemptResult refusalOfLock(RequestShard shard, KeyReplicas key) {
    return refusal(shard, key, key.policy().write(0), fallback -> true);
  }

  private static @Nullable AttemptResult refusal(
      RequestShard shard, KeyReplicas key, Quorum w, Predicate<NodeName> hasRoom) {
    if (shard.health().isWhole()) {
      return null;
    }
    Owners owners = key.owners();
    boolean countsFallbacks =
        !key.keyspace().isStrict()
            && FallbackRule.forLock(shard, key).commitsAtFallbacks(owners, any -> true);
    int reachable =
        owners.count(
            shard
                .reachable()
                .and(node -> owners.include(node) || (countsFallbacks && hasRoom.test(node))));
    return reachable < w.size() ? AttemptResult.of(Outcome.UNREAD, reachable, w.size()) : null;
  }
}

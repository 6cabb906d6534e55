package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.PeerHealth;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a fallback may count toward the quorum of a read, a read-check, a lock or a commit.
 *
 * <p>Two quorums of owners always intersect, and a quorum with a fallback need not intersect any
 * other. So a fallback counts only once <b>every owner has answered or has failed</b>. A slow owner
 * has not failed: it may be the only node that holds a value or a lock. An owner that has
 * restarted, or has broken a lock, no longer knows all locks, so where those matter it counts like
 * a fallback until it is in sync.
 *
 * <p>For {@linkplain Keyspace#isStrict strict} keys no fallback ever counts, and this rule only
 * says how long their requests wait for owners.
 *
 * <p>Plain writes are exempt. They depend on no earlier value, and any node can store them.
 *
 * @param level the consistency level of the keys
 * @param isStrict whether any of them is strict
 * @param isForLock whether the quorum is to take a lock, or to store a transaction's rows
 */
public record FallbackRule(
    RequestShard shard, Consistency level, boolean isStrict, boolean isForLock) {
  /**
   * Bounds the wait where a request timeout is short: one stall, and the time to notice its end.
   */
  private static final long MAX_WAIT_MILLIS = 2 * Consistency.MAX_STALL_MILLIS;

  public static FallbackRule forRead(RequestShard shard, KeyReplicas key) {
    return new FallbackRule(shard, key.keyspace().consistency(), key.keyspace().isStrict(), false);
  }

  public static FallbackRule forLock(RequestShard shard, KeyReplicas key) {
    return new FallbackRule(shard, key.keyspace().consistency(), key.keyspace().isStrict(), true);
  }

  /** Whether fallbacks, and owners that {@link #mayHaveLostLocks}, count now. */
  public boolean countsFallbacks(List<NodeName> owners, Predicate<NodeName> hasAnswered) {
    return owners.stream().allMatch(owner -> hasAnswered.test(owner) || hasFailed(owner));
  }

  /** Whether so many owners have failed that the others are no quorum. */
  public boolean needsFallbacks(List<NodeName> owners, Quorum quorum) {
    return !quorum.isMetBy(owners, i -> !hasFailed(owners.get(i)));
  }

  /**
   * Whether fallbacks can confirm a commit in place of the unreachable owners. They cannot if only
   * this gateway's link keeps the rows from an owner: the record would be deleted, and that owner
   * would go on serving without the rows.
   */
  public boolean commitsAtFallbacks(Owners owners, Predicate<NodeName> lacksRows) {
    return !level.isTransactional()
        || owners.committed().stream()
            .filter(lacksRows.and(shard.reachable().negate()))
            .noneMatch(shard.health()::isReachedByMembers);
  }

  /** Whether a request may go on without this owner. */
  public boolean hasFailed(NodeName owner) {
    PeerHealth health = shard.health();
    if (!isForLock && health.isReachedByMembers(owner)) {
      // At worst this gateway's link has failed, so the fallbacks hold none of the owner's rows. A
      // commit cannot wait for that link, because its locks would hold up all other clients.
      return false;
    }
    if (health.isReachable(owner)) {
      // A storage engine that has made no progress for seconds still serves reads.
      return isForLock && health.isStalled(owner);
    }
    return !shard.isConnecting() && !(level.isTransactional() && health.mayBePaused(owner));
  }

  /**
   * The refusal for a strict key that so many owners have failed that waiting is of no use; else
   * null.
   */
  public @Nullable AttemptResult refusalOfMinority(Owners owners, Quorum quorum) {
    if (!isStrict || shard.health().isWhole() || !needsFallbacks(owners.committed(), quorum)) {
      return null;
    }
    int left = (int) owners.committed().stream().filter(shard.reachable()).count();
    return AttemptResult.of(Outcome.UNREAD, Math.min(left, quorum.size() - 1), quorum.size());
  }

  /** Whether an owner counts only like a fallback, unless it says that its replica is in sync. */
  public boolean mayHaveLostLocks(NodeName owner) {
    // The locks of strict keys are stored.
    return !isStrict
        && (isForLock || level.isTransactional())
        && shard.health().isRecovering(owner);
  }

  /** Whether enough nodes respond for a quorum, and only this rule makes a request wait. */
  public boolean isAwaitingOwners(Owners owners, Quorum quorum) {
    List<NodeName> all = owners.committed();
    return (isStrict ? !needsFallbacks(all, quorum) : !countsFallbacks(all, this::responds))
        && !quorum.isMetBy(all, i -> responds(all.get(i)) && !mayHaveLostLocks(all.get(i)))
        && owners.count(this::responds) >= quorum.size();
  }

  /** Keeps the time in which a request {@link #isAwaitingOwners} from using up its deadline. */
  public void extend(Deadline deadline, Owners owners, Quorum quorum) {
    if (isAwaitingOwners(owners, quorum)
        && (deadline.isExtensible() || deadline.waitedMillis() < MAX_WAIT_MILLIS)) {
      deadline.allow(shard.settings().requestTimeoutNanos());
    }
  }

  /** Whether a node has shown a sign of life just now, so that it is neither paused nor down. */
  public boolean responds(NodeName node) {
    // A little less than a read-check waits, so that its refusal finds the owner silent here too.
    long limitNanos = shard.settings().attemptTimeoutNanos() * 5 / 6;
    return node.equals(shard.self())
        || (shard.health().isReachable(node) && shard.health().silentNanos(node) < limitNanos);
  }
}

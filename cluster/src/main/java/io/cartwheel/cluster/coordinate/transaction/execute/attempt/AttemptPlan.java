package io.cartwheel.cluster.coordinate.transaction.execute.attempt;

import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What a {@link BatchAttempt} runs, and what earlier attempts have found out.
 *
 * @param age as {@link Attempt#age}
 * @param suspects coordinators that have failed earlier attempts
 * @param isOptimistic whether keys may be read before they are locked at a quorum
 * @param contended the keys that earlier attempts have read in vain
 * @param lateAttempts how many of them were late, see {@code AttemptClock}
 * @param isShared as {@code LockScope.isShared}
 */
@NullMarked
public record AttemptPlan(
    List<BatchMember<?>> members,
    long age,
    Set<NodeName> suspects,
    boolean isOptimistic,
    Set<Key> contended,
    int lateAttempts,
    boolean isShared) {}

package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.QuorumPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rules for choosing among a partition's owners. Each is a function of the {@link Owners} and
 * this node's {@link PeerHealth}, and has no state or effect. They differ in what they avoid:
 *
 * <ul>
 *   <li>Work that needs the latest rows avoids an <em>impaired</em> owner, which misses writes.
 *   <li>Work that writes or attracts clients avoids a <em>drained</em> owner, which is about to
 *       stop. Its rows are as good as any.
 *   <li>Only work that any owner may do avoids a <em>lagging</em> one. Each node measures lag by
 *       itself, so a role that all nodes must give to the same owner ignores it. Only another owner
 *       replaces a lagging one, so quorums intersect whatever each node thinks.
 * </ul>
 *
 * <p>Safe for use by all threads.
 */
@NullMarked
public final class OwnerChoice {
  private static final int LAGGING_PENALTY = 1;
  private static final int IMPAIRED_PENALTY = 2;
  private static final int SILENT_PENALTY = 4;

  private final NodeName self;
  private final PeerHealth health;

  // Made once, because requests should not allocate them.
  private final Predicate<NodeName> isReachable;
  private final Predicate<NodeName> isImpaired;
  private final Predicate<NodeName> isDrained;
  private final Predicate<NodeName> isInService;
  private final Predicate<NodeName> isFitToCoordinate;

  public OwnerChoice(NodeName self, PeerHealth health) {
    this.self = self;
    this.health = health;
    this.isReachable = health::isReachable;
    this.isImpaired = health::isImpaired;
    this.isDrained = health::isDrained;
    this.isInService = node -> health.isReachable(node) && !health.isDrained(node);
    this.isFitToCoordinate = node -> health.takesValues(node) && !health.isStopping(node);
  }

  // Roles that all nodes must give to the same owner.

  /**
   * The owner that speaks for a partition's contents: the first reachable one, but an impaired one
   * only if there is no other. If none is reachable, the first of all.
   */
  public NodeName head(Owners owners) {
    return head(owners, isReachable);
  }

  /** As {@link #head(Owners)}, for a caller with its own idea of which nodes can answer. */
  public NodeName head(Owners owners, Predicate<NodeName> canAnswer) {
    return first(owners, canAnswer, isImpaired);
  }

  /**
   * The owner to which cluster clients are sent: the first reachable one, but a drained one only if
   * there is no other. An impaired owner stays master, since it can still forward its clients'
   * requests. Linked sites take the master for the owner that sees all of the partition's writes,
   * as long as it is in sync.
   */
  public NodeName master(Owners owners) {
    return master(owners, isReachable, isDrained);
  }

  /** As {@link #master(Owners)}, by a snapshot, so that all slots of one reply fit together. */
  public static NodeName master(
      Owners owners, Predicate<NodeName> isReachable, Predicate<NodeName> isDrained) {
    return first(owners, isReachable, isDrained);
  }

  /**
   * The owner that makes a collection's background writes: as the {@link #head(Owners) head}, among
   * those that are not drained. If there is none, the first of all, because this work can wait.
   */
  public NodeName maintainer(Owners owners) {
    return first(owners, isInService, isImpaired);
  }

  /**
   * The node that evicts cached keys: the {@link #maintainer}. A full cache cannot wait for that
   * one, so otherwise any reachable owner, then a fallback, and at last this node.
   */
  public NodeName evictor(Owners owners) {
    NodeName maintainer = maintainer(owners);
    NodeName owner = health.isReachable(maintainer) ? maintainer : head(owners);
    return health.isReachable(owner)
        ? owner
        : owners.fallbacks().stream().filter(isReachable).findFirst().orElse(self);
  }

  private static NodeName first(
      Owners owners, Predicate<NodeName> isEligible, Predicate<NodeName> isAvoided) {
    NodeName avoided = null;
    for (int i = 0; i < owners.copies(); i++) {
      NodeName owner = owners.committed().get(i);
      if (isEligible.test(owner)) {
        if (!isAvoided.test(owner)) {
          return owner;
        }
        avoided = avoided == null ? owner : avoided;
      }
    }
    return avoided != null ? avoided : owners.first();
  }

  // Coordinators of clients' requests.

  /**
   * Which nodes may coordinate writes: all reachable ones that have free disk space, and are not
   * about to end. If there is none, or all owners are full, all reachable ones, so that deletes can
   * go on. A stalled or lagging node stays among them, because a second coordinator makes siblings;
   * a stalled one refuses writes itself.
   */
  public Predicate<NodeName> coordinators(Owners owners) {
    return areAllFull(owners) || owners.coordinatorAfter(null, isFitToCoordinate) == null
        ? isReachable
        : isFitToCoordinate;
  }

  /**
   * Values are refused then, because a read could miss them. For a removal, a fallback would only
   * have to fetch the key from the owners first.
   */
  private boolean areAllFull(Owners owners) {
    for (int i = 0; i < owners.copies(); i++) {
      NodeName owner = owners.committed().get(i);
      if (!health.isDiskLow(owner) || !health.isReachable(owner)) {
        return false;
      }
    }
    return true;
  }

  /** Whether a node other than this one is reachable, has disk space, and is not about to end. */
  public boolean hasOtherCoordinator(Owners owners) {
    return owners.coordinatorAfter(null, node -> !node.equals(self) && isFitToCoordinate.test(node))
        != null;
  }

  /**
   * The coordinator of a transaction's key: the first owner among the {@link #coordinators} that is
   * no suspect, or else the first of those at all.
   *
   * @param suspects coordinators that have failed earlier attempts
   */
  public NodeName lockCoordinator(Owners owners, Set<NodeName> suspects) {
    Predicate<NodeName> mayCoordinate = coordinators(owners);
    for (int i = 0; i < owners.copies(); i++) {
      NodeName owner = owners.committed().get(i);
      if (mayCoordinate.test(owner) && !suspects.contains(owner)) {
        return owner;
      }
    }
    NodeName any = owners.coordinatorAfter(null, mayCoordinate);
    return any != null ? any : owners.first();
  }

  /**
   * An owner to coordinate in place of one at which an old lock blocks the key; or null. Any
   * reachable owner that is no suspect will do, because the alternative is an error.
   */
  public @Nullable NodeName lockCoordinatorBesides(
      Owners owners, NodeName blocked, Set<NodeName> suspects) {
    return owners.coordinatorAfter(
        null,
        node ->
            owners.include(node)
                && !node.equals(blocked)
                && health.isReachable(node)
                && !suspects.contains(node));
  }

  /**
   * The usual coordinator, unless it lags and a lock quorum of other owners is prompt; then the
   * first of those that is neither a suspect nor about to end. Only for keys that are safe without
   * a lock at their first owner.
   */
  public NodeName promptLockCoordinator(
      Owners owners, QuorumPolicy policy, NodeName usual, Set<NodeName> suspects) {
    return mayBeBypassed(owners, usual)
        ? bypass(
            owners, policy, usual, node -> !suspects.contains(node) && !health.isStopping(node))
        : usual;
  }

  /** As {@link #promptLockCoordinator}, for a query: any of the {@link #coordinators} will do. */
  public NodeName promptQueryCoordinator(Owners owners, QuorumPolicy policy, NodeName usual) {
    return mayBeBypassed(owners, usual)
        ? bypass(owners, policy, usual, coordinators(owners))
        : usual;
  }

  /**
   * A new process is often slow, and would never get in sync while it is passed over. But where it
   * waits for hints or for a refill, it cannot get in sync anyway.
   */
  private boolean mayBeBypassed(Owners owners, NodeName usual) {
    return health.isLagging(usual)
        && (!health.isRecovering(usual)
            || health.isOverdue(usual)
            || (health.isCold(usual) && awaitsRows(usual, owners)));
  }

  private boolean awaitsRows(NodeName owner, Owners owners) {
    return health.hasReturnedWithoutData(owner)
        || health.isHintedBesides(owner, owners.partition());
  }

  private NodeName bypass(
      Owners owners, QuorumPolicy policy, NodeName usual, Predicate<NodeName> isEligible) {
    List<NodeName> prompt = owners.committed().stream().filter(this::isPrompt).toList();
    return prompt.size() < policy.lock().size()
        ? usual
        : prompt.stream().filter(isEligible).findFirst().orElse(usual);
  }

  /** Whether every owner can be expected to grant a lock and to store rows at once. */
  public boolean areAllPrompt(Owners owners) {
    for (int i = 0; i < owners.copies(); i++) {
      if (!isPrompt(owners.committed().get(i))) {
        return false;
      }
    }
    return true;
  }

  /** Whether an owner can be expected to answer at once. */
  public boolean isPrompt(NodeName owner) {
    return health.isReachable(owner)
        && !health.isLagging(owner)
        && !health.isImpaired(owner)
        && !health.isRecovering(owner);
  }

  // Replicas to read from.

  /**
   * The order in which a lock or a scan asks replicas: this node, the other owners, the lagging
   * ones, the fallbacks. The quorum itself skips unreachable nodes, and makes up for missed writes.
   */
  public List<NodeName> askingOrder(Owners owners) {
    List<NodeName> usual = owners.selfFirst();
    for (int i = 0; i < owners.copies() - 1; i++) {
      if (health.isLagging(usual.get(i))) {
        List<NodeName> lagging = owners.committed().stream().filter(health::isLagging).toList();
        List<NodeName> order = new ArrayList<>(usual);
        order.removeAll(lagging);
        order.addAll(owners.copies() - lagging.size(), lagging);
        return order;
      }
    }
    return usual;
  }

  /**
   * The owner that counts a partition's keys: the first reachable one of the least {@link
   * #countPenalty}; or null. A fallback has no count, and an owner that is being refilled has too
   * low a count, so it is chosen only if no other can be reached.
   *
   * @param isExcluded nodes that have failed to give a count
   * @param silent nodes that have not answered within a timeout
   */
  public @Nullable NodeName keyCounter(
      Owners owners, Predicate<NodeName> isExcluded, Set<NodeName> silent) {
    Predicate<NodeName> hasAllKeys =
        owner -> health.isReachable(owner) && health.hasFetched(owner, owners.partition());
    NodeName first = owners.first();
    if (hasAllKeys.test(first) && !isExcluded.test(first) && countPenalty(first, silent) == 0) {
      return first;
    }
    Predicate<NodeName> mayCount =
        owners.committed().stream().anyMatch(hasAllKeys) ? hasAllKeys : health::isReachable;
    NodeName best = null;
    int least = Integer.MAX_VALUE;
    for (int i = 0; i < owners.copies() && least > 0; i++) {
      NodeName owner = owners.committed().get(i);
      if (mayCount.test(owner) && !isExcluded.test(owner)) {
        int penalty = countPenalty(owner, silent);
        if (penalty < least) {
          best = owner;
          least = penalty;
        }
      }
    }
    return best;
  }

  /**
   * The owner that lists a partition's conflicts, chosen like the {@link #keyCounter}; or null. A
   * cursor is valid at every owner, so nodes need not agree.
   */
  public @Nullable NodeName conflictLister(Owners owners, Set<NodeName> failed) {
    return keyCounter(owners, failed::contains, Set.of());
  }

  /**
   * A silent owner may give no count, an impaired one a wrong count, a lagging one a late count.
   */
  public int countPenalty(NodeName owner, Set<NodeName> silent) {
    return (silent.contains(owner) ? SILENT_PENALTY : 0)
        + (health.isImpaired(owner) ? IMPAIRED_PENALTY : 0)
        + (health.isLagging(owner) ? LAGGING_PENALTY : 0);
  }
}

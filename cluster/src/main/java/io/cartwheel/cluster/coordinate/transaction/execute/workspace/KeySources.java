package io.cartwheel.cluster.coordinate.transaction.execute.workspace;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackBase;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.collection.SharedSnapshot;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey.Source;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.OwnerChoice;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.ErasedValues;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses where an attempt reads each key. Validation covers only the common case, a quorum of
 * owners that are in sync; in any other, the key is locked first. Safe for use by all threads.
 *
 * @param suspects coordinators that have failed earlier attempts
 */
public record KeySources(
    ExecutorShard executor, Attempt attempt, boolean isOptimistic, Set<NodeName> suspects) {
  /**
   * @param isLarge whether the attempt has so many keys that its {@code LockRound} would wait for
   *     this node's replica to get back in sync
   */
  WorkspaceKey route(Key key, boolean isLarge) {
    KeyReplicas replicas = KeyReplicas.of(executor.shard().ring(), key);
    NodeName coordinator = promptCoordinatorOf(replicas);
    return new WorkspaceKey(replicas, coordinator, sourceOf(replicas, coordinator, isLarge));
  }

  private Source sourceOf(KeyReplicas key, NodeName coordinator, boolean isLarge) {
    Ring ring = executor.shard().ring();
    Owners owners = key.owners();
    if (!isOptimistic
        || ring.keyspaceChange().isUnderWay()
        || key.needsLockFirst(ring)
        || !owners.isSettled()
        || !owners.include(coordinator)
        || !key.policy()
            .lock()
            .isMetBy(
                owners.committed(), i -> ring.health().isReachable(owners.committed().get(i)))) {
      return Source.QUORUM;
    }
    if (owners.ownPlace() < 0) {
      return Source.COORDINATOR;
    }
    return (isLarge || executor.shard().freshness().isSurelyCurrent(key.partition()))
            && !ring.health().isDiskLow(ring.self())
            && !key.isAbstaining(ring, ring.self())
        ? Source.OWN_REPLICA
        : Source.QUORUM;
  }

  /** As {@link OwnerChoice#lockCoordinator}. */
  public NodeName coordinatorOf(Owners owners) {
    return executor.shard().choice().lockCoordinator(owners, suspects);
  }

  /**
   * As {@link #coordinatorOf}, but another owner in place of one that abstains, or of one that lags
   * where that is safe.
   */
  public NodeName promptCoordinatorOf(KeyReplicas key) {
    NodeName usual = coordinatorOf(key.owners());
    Ring ring = executor.shard().ring();
    if (key.isAbstaining(ring, usual)) {
      return key.owners().committed().stream()
          .filter(ring.choice().coordinators(key.owners()))
          .filter(owner -> !suspects.contains(owner) && !key.isAbstaining(ring, owner))
          .findFirst()
          .orElse(usual);
    }
    return key.isAnyQuorumEnough(ring)
        ? ring.choice().promptLockCoordinator(key.owners(), key.policy(), usual, suspects)
        : usual;
  }

  /**
   * Whether to give the attempt up, so that the next one can turn to another coordinator. An older
   * batch waits, so that a series of pauses cannot keep undoing a long run.
   */
  public boolean shouldBypass(NodeName coordinator, KeyReplicas key) {
    return mayBypassCoordinator(key)
        && executor.shard().health().isOverdue(coordinator)
        && !coordinator.equals(promptCoordinatorOf(key));
  }

  /** Whether {@link #shouldBypass} can come true. */
  public boolean mayBypassCoordinator(KeyReplicas key) {
    RequestShard shard = executor.shard();
    long ageMillis = shard.hybrid().nowMillis() - HybridClock.millisOf(attempt.age());
    return key.isAnyQuorumEnough(shard.ring())
        && ageMillis < shard.settings().requestTimeoutMillis();
  }

  /**
   * The node that orders the key's messages. Executors must agree on it, whichever owner they find
   * to lag.
   */
  NodeName sequencerOf(WorkspaceKey key) {
    boolean mayBeBypassed = key.replicas().keyspace().consistency().isTransactional();
    return mayBeBypassed ? coordinatorOf(key.replicas().owners()) : key.coordinator();
  }

  /** As {@link OwnerChoice#lockCoordinatorBesides}. */
  public @Nullable NodeName coordinatorBesides(Owners owners, NodeName blocked) {
    return executor.shard().choice().lockCoordinatorBesides(owners, blocked, suspects);
  }

  /** Loads the key if it can be read from this node's memory at once. */
  boolean tryLoad(WorkspaceKey key, long maxValueBytes) {
    PackBase base =
        key.source() == Source.OWN_REPLICA
            ? executor.replica().peek(key.replicas(), attempt)
            : null;
    if (base == null) {
      return false;
    }
    StoredRow head = base.pack().head();
    StoredRow.Mint next = executor.shard().dots().next(head.mint(), head.row().context());
    return load(key, base, new Dot(next.actor(), next.counter()), maxValueBytes);
  }

  /** Loads all rows of a small key; returns false if they are known to be stale. */
  boolean load(WorkspaceKey key, PackBase base, Dot dot, long maxValueBytes) {
    if (ErasedValues.areIn(base.pack().head().row(), executor.shard().hybrid().expiry())) {
      return false;
    }
    Pack pack = base.pack();
    if (pack.entries().isEmpty() && pack.head().row().sizeBytes() > maxValueBytes) {
      Row head = pack.head().row().omittingValueOver(maxValueBytes);
      pack = new Pack(new StoredRow(head, pack.head().mint()), List.of());
    }
    boolean isLoaded = key.load(pack, dot);
    if (isLoaded && base.fingerprint() != PackRecord.UNKNOWN) {
      key.swapFrom(base);
    }
    return isLoaded;
  }

  /** The node that keeps the key's snapshot. */
  public NodeName holderOf(WorkspaceKey key) {
    return key.source() == Source.OWN_REPLICA ? attempt.executor() : key.coordinator();
  }

  /** As {@code OwnReplica.snapshot}. */
  @Nullable SharedSnapshot snapshotOf(WorkspaceKey key) {
    return key.source() == Source.OWN_REPLICA
        ? executor.replica().snapshot(key.replicas(), attempt)
        : null;
  }
}

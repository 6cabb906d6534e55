package io.cartwheel.cluster.coordinate.transaction.execute.prepare;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.shard.Ring;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Whether witnesses may merge a record that needs {@linkplain
 * io.cartwheel.cluster.coordinate.transaction.commit.CommitRule#TWO_COPIES two copies} as soon as
 * they have it. Until it has committed, every quorum must still meet one of its locks.
 */
@NullMarked
public enum EarlyMergeRule {
  /** All owners are locked, so a quorum without a lock includes both witnesses. */
  UNLOCK,
  /** Only a quorum is locked, which has to stay so. */
  KEEP_LOCKS,
  /** An owner that holds no lock, or another site, could get the rows from a witness. */
  NO_MERGE;

  public static EarlyMergeRule of(Ring ring, List<WorkspaceKey> keys) {
    EarlyMergeRule rule = UNLOCK;
    for (WorkspaceKey key : keys) {
      KeyReplicas replicas = key.replicas();
      int owners = replicas.owners().copies();
      int locked = Math.max(key.comparedOwners(), replicas.policy().lock().size());
      if (!key.isChanged() || !replicas.keyspace().isStrict()) {
        continue;
      }
      if (!replicas.isAnyQuorumEnough(ring)
          || owners - locked > 1
          || !ring.isActive(Feature.STRICT_QUORUMS)) {
        return NO_MERGE;
      }
      rule = locked < owners ? KEEP_LOCKS : rule;
    }
    return rule;
  }
}

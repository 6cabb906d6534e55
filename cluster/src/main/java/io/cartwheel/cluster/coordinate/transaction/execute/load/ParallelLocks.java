package io.cartwheel.cluster.coordinate.transaction.execute.load;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.transaction.execute.load.LockRound.Item;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.message.BulkMessages.Role;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Locks a key at all its owners in the round trip that fetches it. Unlike a {@link Validation},
 * that needs no order: if one owner loses its lock, every quorum still meets another lock.
 */
@NullMarked
public final class ParallelLocks {
  private ParallelLocks() {}

  static boolean applyTo(Ring ring, WorkspaceKey key) {
    return key.source() == WorkspaceKey.Source.COORDINATOR && arePossible(ring, key.replicas());
  }

  public static boolean arePossible(Ring ring, KeyReplicas key) {
    if (!key.isAnyQuorumEnough(ring)
        || key.needsLockFirst(ring)
        || !ring.choice().areAllPrompt(key.owners())) {
      return false;
    }
    for (NodeName owner : key.owners().committed()) {
      if (key.isAbstaining(ring, owner)) {
        return false;
      }
    }
    return true;
  }

  /** The coordinator gets a claim too, because its snapshot does not say whether it is in sync. */
  static List<Item> claimsFor(List<WorkspaceKey> keys) {
    List<Item> claims = new ArrayList<>();
    for (WorkspaceKey key : keys) {
      for (NodeName owner : key.replicas().owners().committed()) {
        claims.add(
            new Item(
                owner, key, owner.equals(key.coordinator()) ? Role.COORDINATOR : Role.REPLICA));
      }
    }
    return claims;
  }
}

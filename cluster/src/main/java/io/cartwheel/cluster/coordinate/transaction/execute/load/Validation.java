package io.cartwheel.cluster.coordinate.transaction.execute.load;

import io.cartwheel.cluster.coordinate.transaction.execute.load.LockRound.Item;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.message.BulkMessages.Role;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Plans where optimistic reads are locked and compared: at each key's coordinator, because a blind
 * write there asks nobody, and at enough other owners for the lock quorum.
 *
 * <p>The order matters. An owner that has lost its locks waits only for a peer's older lock before
 * it counts again. So this node locks first, and a remote coordinator confirms last. For a key that
 * this node owns, a quorum of two still takes a single round between nodes.
 */
final class Validation {
  private final Ring ring;
  private final List<Item> own = new ArrayList<>();
  private final List<Item> peers = new ArrayList<>();
  private final List<Item> last = new ArrayList<>(0);

  private Validation(Ring ring) {
    this.ring = ring;
  }

  /** The rounds in their order, some of them empty; null if too few owners are reachable. */
  static @Nullable List<List<Item>> plan(Ring ring, List<WorkspaceKey> keys) {
    Validation plan = new Validation(ring);
    for (WorkspaceKey key : keys) {
      if (!plan.add(key)) {
        return null;
      }
    }
    return List.of(plan.own, plan.peers, plan.last);
  }

  private boolean add(WorkspaceKey key) {
    NodeName coordinator = key.coordinator();
    boolean isCoordinator = coordinator.equals(ring.self());
    int missing = key.replicas().policy().lock().size() - (isCoordinator ? 0 : 1);
    if (key.source() == WorkspaceKey.Source.OWN_REPLICA) {
      own.add(
          new Item(ring.self(), key, isCoordinator ? Role.VALIDATING_COORDINATOR : Role.REPLICA));
      missing--;
    }
    if (!isCoordinator) {
      (missing > 0 ? last : peers).add(new Item(coordinator, key, Role.VALIDATING_COORDINATOR));
    }
    List<NodeName> owners = ring.choice().askingOrder(key.replicas().owners());
    for (int i = 0; i < key.replicas().owners().copies() && missing > 0; i++) {
      NodeName owner = owners.get(i);
      if (!owner.equals(coordinator)
          && !owner.equals(ring.self())
          && ring.health().isReachable(owner)
          && !key.replicas().isAbstaining(ring, owner)) {
        peers.add(new Item(owner, key, Role.REPLICA));
        missing--;
      }
    }
    return missing <= 0;
  }
}

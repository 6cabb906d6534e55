package io.cartwheel.server.console;

import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a change of the keyspaces is in its present step.
 *
 * @param left copies of partitions with work left in it, out of {@code total}
 */
record KeyspaceProgress(String step, long left, long total, List<String> waitingFor) {

  /** Null unless a change is under way. */
  static @Nullable KeyspaceProgress of(RingView ring) {
    KeyspaceAdmin.Status status = ring.admin().keyspaces().status();
    Ownership ownership = ring.ownership();
    if (ownership == null || !status.change().isUnderWay()) {
      return null;
    }
    long total = ownership.all().mapToLong(Owners::copies).sum();
    return new KeyspaceProgress(
        status.change().step().word(),
        Math.min(total, status.partitionsLeft()),
        total,
        status.awaited().stream().map(NodeName::value).toList());
  }
}

package io.cartwheel.cluster.coordinate.transaction.execute.workspace;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** How many bytes a removal may store on disks that are low on space. */
@NullMarked
public final class DiskReserve {
  /** A byte takes room in the record, the log and the engine, and other removals want some too. */
  private static final int SPARE_PARTS = 8;

  /** So little fits into the room that every node keeps for deletes. */
  private static final long LEAST_RESERVE_BYTES = 256 << 10;

  private DiskReserve() {}

  /** As {@code ExecutionContext.reserveBytes}; from any thread. */
  public static long bytes(Ring ring, WorkspaceKey key) {
    AttemptResult noSpace =
        KeyReplicas.noSpace(ring, List.of(key.replicas()), 0, key.coordinator());
    if (noSpace == null || !noSpace.tooFewHaveSpace()) {
      return Long.MAX_VALUE;
    }
    return bytes(ring);
  }

  /** Any member can be a witness, so the fullest one decides. */
  public static long bytes(Ring ring) {
    long bytes = Long.MAX_VALUE;
    for (NodeName member : ring.members()) {
      if (ring.health().isDiskLow(member) && ring.health().isReachable(member)) {
        bytes = Math.min(bytes, ring.health().spareBytes(member) / SPARE_PARTS);
      }
    }
    return Math.max(LEAST_RESERVE_BYTES, bytes);
  }
}

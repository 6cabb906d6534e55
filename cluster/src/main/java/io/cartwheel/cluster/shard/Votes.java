package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.OwnershipTransfer;
import java.util.BitSet;

/**
 * Which of a shard's replicas count towards the majorities of linearizable keys. An owner has a
 * <em>vote</em> if it holds all that was ever acknowledged in its place, so not after it has lost
 * its disk or replaced a dead node. Unlike being in sync, a vote outlasts any absence. Changed on
 * the shard's loop, and read from any thread.
 */
public final class Votes {
  /** Passes a vote on when its partition moves. */
  @FunctionalInterface
  public interface Succession {
    /**
     * The taker has all rows, and this node takes no more locks.
     *
     * @param epoch of the entry that makes the step
     * @param directory of the taker, when it was sent the first row
     * @param write makes that entry; run once this node has given up its vote
     */
    void handOver(
        int partition, OwnershipTransfer step, long epoch, long directory, Runnable write);
  }

  private final Ring ring;

  /** Copied on write. */
  private volatile BitSet held = new BitSet();

  Votes(Ring ring) {
    this.ring = ring;
  }

  /** Whether this node must not coordinate, lock or answer reads of the entry. */
  public boolean abstainsOn(EntryId entry) {
    if (!ring.keyspaces().isLinearizable(entry) || ring.table() == null) {
      return false;
    }
    Owners owners = ring.ownersOf(entry);
    // Further owners exist only under joint quorums, which include a majority of the first three.
    return owners.ownPlace() < Consistency.STRICT_COPIES && !countsIn(owners.partition());
  }

  /** Whether this node counts as one of the partition's three owners; needs a table. */
  public boolean countsIn(int partition) {
    return isEligible(partition)
        && (has(partition)
            || !ring.keyspaceChange().isLinearizableFrom(KeyspaceChange.Step.COMMIT));
  }

  /** Whether this node is one of the partition's first three owners; needs a table. */
  public boolean isEligible(int partition) {
    Owners owners = ring.owners(partition, Consistency.STRICT_COPIES);
    return owners.ownPlace() >= 0 && owners.copies() == Consistency.STRICT_COPIES;
  }

  /** Whether this node should have a vote in the partition, and has none; needs a table. */
  public boolean lacks(int partition) {
    return !has(partition)
        && ring.keyspaceChange().isLinearizableFrom(KeyspaceChange.Step.COPY)
        && isEligible(partition);
  }

  public boolean has(int partition) {
    return held.get(partition);
  }

  public void set(int partition, boolean hasVote) {
    if (has(partition) != hasVote) {
      BitSet changed = (BitSet) held.clone();
      changed.set(partition, hasVote);
      held = changed;
    }
  }
}

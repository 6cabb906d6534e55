package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.antientropy.ShardSyncState;
import io.cartwheel.cluster.coordinate.CoordinatorShard;
import io.cartwheel.cluster.coordinate.transaction.Participants;
import io.cartwheel.cluster.handoff.OwnershipShard;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.hints.HintTable;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One shard's part in each step of a {@link KeyspaceChange}, and how much of it is left. A
 * restarted node does its part in the step again. On the shard's loop only, except where noted.
 */
final class KeyspaceWork implements ShardService {
  private static final int LOOK_MILLIS = 20;

  /** The services of the shard that a change involves. */
  record Parts(
      CoordinatorShard coordinator,
      ReplicaService replica,
      OwnershipShard moves,
      ShardSyncState sync,
      Participants participants) {}

  private record Progress(KeyspaceChange change, int left) {}

  private final Shard shard;
  private final Ring ring;
  private final int partitions;
  private final Parts parts;
  private Keyspaces keyspaces;
  private @Nullable KeyspaceChange change;
  private boolean isCopying;
  private volatile @Nullable Progress progress;

  KeyspaceWork(Shard shard, int partitions, Parts parts) {
    this.shard = shard;
    this.ring = shard.ring();
    this.partitions = partitions;
    this.parts = parts;
    this.keyspaces = ring.keyspaces();
  }

  /** In how many partitions work is left in this step; from any thread. */
  int partitionsLeft(KeyspaceChange asked) {
    Progress last = progress;
    return last != null && last.change.equals(asked) ? last.left : all();
  }

  /** At least one, so that a shard without partitions can hold a step up too. */
  private int all() {
    return Math.max(1, shard.share().size(partitions));
  }

  @Override
  public void start() {
    onRing();
  }

  // The view keeps the same object until the keyspaces change.
  @SuppressWarnings("ReferenceEquality")
  @Override
  public void onRing() {
    // In this order, the keyspaces are never older than the step.
    KeyspaceChange now = ring.keyspaceChange();
    Keyspaces inEffect = ring.keyspaces();
    if (inEffect != keyspaces) {
      parts.replica.onKeyspaces(shard.index(), keyspaces, inEffect);
      parts.moves.onKeyspaces(keyspaces, inEffect);
      keyspaces = inEffect;
    }
    if (ring.table() != null && !now.equals(change)) {
      change = now;
      isCopying = false;
      parts.sync.copies().endCopy();
      if (now.isUnderWay()) {
        look(now, begin(now));
      }
    }
  }

  private void look(KeyspaceChange step, IntSupplier left) {
    if (step.equals(change)) {
      progress = new Progress(step, left.getAsInt());
      shard.loop().schedule(LOOK_MILLIS, () -> look(step, left));
    }
  }

  /** Returns what tells how many partitions have work left. */
  private IntSupplier begin(KeyspaceChange step) {
    return switch (step.step()) {
      case PREPARE, COMMIT, DONE -> () -> 0;
      case JOINT -> () -> Math.max(outdatedTrees(), parts.moves.isMoving() ? 1 : 0);
      case DRAIN -> {
        BooleanSupplier haveEnded = parts.coordinator.watchRequests();
        yield () -> haveEnded.getAsBoolean() ? 0 : all();
      }
      case DELIVER -> {
        parts.participants.onRequestsDrained(shard.index());
        long begunNanos = shard.clock().monotonicNanos();
        BitSet hinted = ownPartitions();
        yield () -> holdsTransactionsFrom(begunNanos) ? all() : undelivered(hinted, step);
      }
      case COPY -> () -> copy(step);
      case RELEASE -> {
        if (step.isFounding()) {
          yield this::withoutVote;
        }
        BitSet hinted = step.dropsCopies() ? ownPartitions() : new BitSet();
        yield () -> {
          int unchecked = Math.min(all(), parts.moves.unchecked());
          return unchecked > 0 ? unchecked : Math.max(outdatedTrees(), undelivered(hinted, step));
        };
      }
    };
  }

  private int withoutVote() {
    return (int)
        ownPartitions().stream().filter(p -> !shard.votes().missingIn(p).isEmpty()).count();
  }

  private int outdatedTrees() {
    return parts.replica.trees(shard.index()).outdated();
  }

  private BitSet ownPartitions() {
    BitSet own = new BitSet();
    for (int place = 0; place < shard.share().size(partitions); place++) {
      own.set(shard.share().partitionAt(place));
    }
    return own;
  }

  /** Whether a transaction that began before then may still bring rows to the old owners only. */
  private boolean holdsTransactionsFrom(long nanos) {
    long ageNanos = shard.clock().monotonicNanos() - nanos;
    return !shard.locks().partitionsLockedFor(ageNanos, partitions).isEmpty()
        || parts.participants.hasOverdueRecords();
  }

  /**
   * Counts the partitions that have not been without hints since the step began. Later hints are of
   * joint writes, and must not hold the step up.
   */
  private int undelivered(BitSet hinted, KeyspaceChange step) {
    HintTable hints = parts.replica.hints(shard.index()).table();
    for (int p = hinted.nextSetBit(0); p >= 0 && hints.isLoaded(); p = hinted.nextSetBit(p + 1)) {
      int partition = p;
      if (hints.targetsIn(p).stream()
          .noneMatch(target -> takesPart(target, step) && hints.missed(target, partition) > 0)) {
        hinted.clear(p);
      }
    }
    return hinted.cardinality();
  }

  private int copy(KeyspaceChange step) {
    if (!isCopying && outdatedTrees() == 0) {
      isCopying = true;
      parts.sync.copies().beginCopy(step::copiesTombstonesTo);
    }
    if (!isCopying) {
      return all();
    }
    int left = parts.sync.copies().partitionsToCopy(owner -> takesPart(owner, step));
    return step.awaitsVotes() ? Math.max(left, withoutVote()) : left;
  }

  private boolean takesPart(NodeName node, KeyspaceChange step) {
    return !ring.isGone(node) && (!step.isForced() || ring.health().isReachable(node));
  }
}

package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.execute.FailbackGuard;
import io.cartwheel.cluster.message.BulkMessages.Claim;
import io.cartwheel.cluster.message.BulkMessages.ClaimResult;
import io.cartwheel.cluster.message.BulkMessages.LockAll;
import io.cartwheel.cluster.message.BulkMessages.Role;
import io.cartwheel.cluster.message.BulkMessages.Status;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.OptimisticReads;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.DotAllocator;
import io.cartwheel.cluster.version.StoredRow;
import org.jspecify.annotations.Nullable;

/** Answers one {@link Claim} with this replica's digest. On the shard's loop only. */
final class ClaimRequest extends LockRequest {
  /** What the claims of one shard share. */
  record Ports(RequestShard shard, Holders holders, OptimisticReads reads) {}

  interface Outcome {
    /**
     * @param head of the key if the lock is held, perhaps without values; else null
     */
    void accept(ClaimRequest request, ClaimResult result, @Nullable StoredRow head);
  }

  private final Ports ports;
  private final Claim claim;
  private final Outcome done;
  private final boolean awaitsSync;

  /**
   * @param awaitsSync false for this node's own validations, which await the sync beside their
   *     peers'
   */
  ClaimRequest(
      Ports ports, NodeName from, LockAll all, Claim claim, boolean awaitsSync, Outcome done) {
    super(
        ports.shard,
        from,
        new Lock(
            all.id(),
            claim.partition(),
            claim.epoch(),
            claim.key(),
            all.attempt(),
            claim.copies(),
            claim.role() == Role.REPLICA));
    this.ports = ports;
    this.claim = claim;
    this.done = done;
    this.awaitsSync = awaitsSync;
  }

  @Override
  boolean pinsKey() {
    return false;
  }

  @Override
  boolean yieldToWrites() {
    boolean yields = claim.role() == Role.VALIDATING_COORDINATOR;
    if (yields) {
      fail(Status.CONFLICT);
    }
    return yields;
  }

  @Override
  void onLocked() {
    Runnable read =
        () -> ports.reads.readDigest(claim.key(), this::onDigest, () -> fail(Status.REFUSED));
    if (awaitsSync || !ports.holders.needsSync(asked)) {
      ports.holders.whenStored(asked, read);
    } else {
      ports.shard.rows().whenWritten(_ -> read.run());
    }
  }

  private void onDigest(StoredRow head, long digest) {
    Dot dot = claim.dot();
    if (needsReadCheck() || ports.holders.hasEnded(asked.attempt().id())) {
      fail(Status.REFUSED);
    } else if (dot != null
        && !(isUnused(dot, head)
            && ports.holders.lend(asked.attempt().id(), claim.partition(), claim.key(), dot))) {
      fail(Status.CONFLICT);
    } else {
      long sinceMicros = ports.shard.awaitedSinceMicros(claim.key());
      done.accept(
          this,
          sinceMicros == Long.MAX_VALUE
              ? new ClaimResult(Status.HELD, digest)
              : new ClaimResult(Status.AWAITED, digest, sinceMicros),
          head);
    }
  }

  /** Whether a read-check would demand more than a quorum of equal digests. */
  private boolean needsReadCheck() {
    return !ports.shard.freshness().isCurrent(claim.partition())
        || ports.shard.ring().epochOf(claim.partition()) != claim.epoch()
        || (claim.role() != Role.REPLICA
            && FailbackGuard.isReturning(ports.shard, claim.partition()));
  }

  /** The digest cannot tell: a broken lock retires the actor, and changes no version. */
  private boolean isUnused(Dot dot, StoredRow head) {
    DotAllocator dots = ports.shard.dots();
    return dot.counter() == 1
        || dots.next(head.mint(), head.row().context()).equals(dots.mintAt(dot));
  }

  @Override
  void refuse(Message why) {
    fail(why instanceof Message.Locked ? Status.WAITING : Status.REFUSED);
  }

  private void fail(Status status) {
    done.accept(this, new ClaimResult(status, 0), null);
  }
}

package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyQueues;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.ReachableQuorum;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.ReadCheck;
import io.cartwheel.cluster.coordinate.write.ForwardedDigest;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.coordinate.write.replicate.Mutation;
import io.cartwheel.cluster.coordinate.write.replicate.ReplicatedWrites;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.ForwardMessages.Write;
import io.cartwheel.cluster.request.SingleStep;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes the writes that begin together on some keys through the pipeline: read-check, execute,
 * replicate, acknowledge. No other write of these keys begins until their rows have been sent.
 *
 * <p>This node is an owner or, if no owner can be reached, the first reachable fallback.
 */
final class WriteOperation {
  private final RequestShard shard;
  private final PipelineState pipeline;
  private final KeyQueues.Group<PendingWrite> group;
  private final List<KeyReplicas> keys;

  /** The writes that were executed last; null before. */
  private @Nullable ReplicatedWrites replicated;

  private boolean hasRewrittenLargeString;
  private long reservedBytes;

  /** The part of those that {@link #mayPad} has handed out. */
  private long paddedBytes;

  WriteOperation(RequestShard shard, PipelineState pipeline, KeyQueues.Group<PendingWrite> group) {
    this.shard = shard;
    this.pipeline = pipeline;
    this.group = group;
    List<KeyReplicas> found = KeyReplicas.of(shard.ring(), group.keys());
    this.keys =
        haveTokens(group) && shard.ring().keyspaces().consistencyOf(group.keys()).isTransactional()
            ? found.stream().map(KeyReplicas::forToken).toList()
            : found;
  }

  static boolean haveTokens(KeyQueues.Group<PendingWrite> group) {
    for (int i = 0; i < group.requests().size(); i++) {
      if (group.requests().get(i).write().kind() != Write.Kind.CONTEXT) {
        return false;
      }
    }
    return true;
  }

  /** What the read-check has to find out. */
  ReadCheck.Purpose purpose() {
    for (int i = 0; i < group.requests().size(); i++) {
      if (group.requests().get(i).needsRead()) {
        return FailbackGuard.isReturning(shard, keys.get(0).partition())
            ? ReadCheck.Purpose.READ_ALL_OWNERS
            : ReadCheck.Purpose.READ;
      }
    }
    return ReadCheck.Purpose.BLIND_WRITE;
  }

  /** The same when the writes begin: their forwarders may have answered the read-check. */
  ReadCheck.Purpose firstPurpose() {
    ReadCheck.Purpose purpose = purpose();
    return purpose == ReadCheck.Purpose.READ
            && ForwardedDigest.confirms(shard, keys, group.requests())
        ? ReadCheck.Purpose.CONFIRMED_READ
        : purpose;
  }

  WriteVersioner.Ports versionerPorts() {
    return pipeline.versionerPorts();
  }

  List<KeyReplicas> keys() {
    return keys;
  }

  KeyQueues.Group<PendingWrite> group() {
    return group;
  }

  /**
   * Why these writes cannot be executed here and now; null if they can. If the partition has moved,
   * another node may be its first owner, and would execute the next write without seeing these.
   */
  @Nullable AttemptResult refusal(List<PendingWrite> writes) {
    if (!SingleStep.needsNoLocks(group.keys(), haveTokens(group), shard.ring().keyspaces())
        && !group.requests().get(0).isRemote()) {
      // The sender tries again, and starts a transaction once it has learned of the level.
      return AttemptResult.BUSY;
    }
    long epoch = shard.ring().epochOf(keys.get(0).partition());
    AttemptResult refusal = KeyReplicas.refusal(shard, keys, epoch);
    for (int i = 0; i < writes.size() && refusal == null; i++) {
      refusal = writes.get(i).epoch() == epoch ? null : AttemptResult.NOT_SERVING;
    }
    return refusal;
  }

  /**
   * As {@link ReachableQuorum#refusal}, for a write that would change something. An overwrite goes
   * ahead, since peers may return in time, and repeating it does no harm.
   */
  @Nullable AttemptResult unconfirmable(PendingWrite write) {
    AttemptResult tooFew = null;
    for (int k = 0;
        k < keys.size() && tooFew == null && !write.write().kind().isRepeatable();
        k++) {
      tooFew =
          ReachableQuorum.refusal(
              shard, keys.get(k), keys.get(k).policy().write(write.write().w()));
    }
    return tooFew;
  }

  /** As {@link KeyReplicas#noSpace}, at this node. */
  @Nullable AttemptResult noSpace(PendingWrite write) {
    return KeyReplicas.noSpace(shard.ring(), keys, write.write().w(), shard.self());
  }

  /**
   * Sends the rows of executed writes to the other owners; they have been staged here.
   *
   * @return to be run when they are stored here
   */
  Runnable replicate(List<PendingWrite> executed, Mutation rows) {
    ReplicatedWrites writes =
        new ReplicatedWrites(shard, pipeline.round(), pipeline.transfers, executed, rows);
    hasRewrittenLargeString = rows.hasLargeString() && purpose() != ReadCheck.Purpose.BLIND_WRITE;
    replicated = writes;
    writes.start(KeyReplicas.durability(keys));
    return writes::onStoredHere;
  }

  /** Puts a write back in line, for an operation of its own. */
  void startAgain(PendingWrite write) {
    pipeline.enqueue(write);
  }

  /** The same after this operation has finished. */
  void startAgainLater(PendingWrite write) {
    startAgain(write);
    pipeline.queues.beginReady();
  }

  /**
   * As {@link PipelineState#reserveRewrite}, until this operation ends; only the first call counts.
   */
  boolean reserveRewrite(long bytes, Runnable resume) {
    if (reservedBytes > 0) {
      return true;
    }
    reservedBytes = bytes;
    return pipeline.reserveRewrite(
        bytes,
        resume,
        () -> {
          reservedBytes = 0;
          refuseAll(AttemptResult.LOCKED);
        });
  }

  /** As {@link #reserveRewrite}, for the writes that {@link #mayPad} has turned away before. */
  boolean reservePadding(Runnable resume) {
    long bytes = 0;
    for (int i = 0; i < group.requests().size(); i++) {
      bytes = Math.max(bytes, group.requests().get(i).paddedBytes());
      group.requests().get(i).setPaddedBytes(0);
    }
    return bytes == 0 || reserveRewrite(bytes, resume);
  }

  /**
   * Whether a write may store the strings that it has edited; if not, it has to start again. A
   * SETBIT far behind the end makes megabytes that neither admission nor the old row has counted.
   */
  boolean mayPad(PendingWrite write, long bytesBefore, long bytesAfter) {
    if (bytesAfter - bytesBefore - write.requester().update().valueBytes()
        <= ByteBudget.SMALL_BYTES) {
      return true;
    }
    long unusedBytes = reservedBytes - paddedBytes;
    long moreBytes = Math.max(0, bytesAfter - unusedBytes);
    if (moreBytes > 0 && !pipeline.tryReserveMore(moreBytes, unusedBytes)) {
      write.setPaddedBytes(bytesAfter);
      return false;
    }
    reservedBytes += moreBytes;
    paddedBytes += bytesAfter;
    return true;
  }

  /**
   * Every write has been executed or refused. An owner that got the next rows of a key before these
   * would take these for stale, so the keys stay taken until these have left. A large string stays
   * taken until they are acknowledged: the writes that queue meanwhile then share one replication.
   */
  void finish() {
    if (replicated != null && (hasRewrittenLargeString || reservedBytes > 0)) {
      replicated.whenAnswered(this::releaseKeys);
    } else if (replicated != null && !replicated.hasSent()) {
      replicated.whenSent(this::releaseKeys);
    } else {
      releaseKeys();
    }
  }

  private void releaseKeys() {
    pipeline.releaseRewrite(reservedBytes);
    pipeline.queues.end(group);
  }

  /** None has been executed. */
  void refuseAll(AttemptResult why) {
    finish();
    group.requests().forEach(write -> write.end(why));
  }
}

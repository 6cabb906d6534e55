package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyQueues;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.ReadCheck;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.coordinate.write.replicate.Mutation;
import io.cartwheel.cluster.coordinate.write.replicate.ReplicatedWrites;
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
  private final KeyQueues<PendingWrite> queues;
  private final KeyQueues.Group<PendingWrite> group;
  private final List<KeyReplicas> keys;

  /** The writes that were executed last; null before. */
  private @Nullable ReplicatedWrites replicated;

  WriteOperation(
      RequestShard shard, KeyQueues<PendingWrite> queues, KeyQueues.Group<PendingWrite> group) {
    this.shard = shard;
    this.queues = queues;
    this.group = group;
    this.keys = KeyReplicas.of(shard.ring(), group.keys());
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
    long epoch = shard.ring().epochOf(keys.get(0).partition());
    AttemptResult refusal = KeyReplicas.refusal(shard, keys, epoch);
    for (int i = 0; i < writes.size() && refusal == null; i++) {
      refusal = writes.get(i).epoch() == epoch ? null : AttemptResult.NOT_SERVING;
    }
    return refusal;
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
    ReplicatedWrites writes = new ReplicatedWrites(shard, executed, rows);
    replicated = writes;
    writes.start(KeyReplicas.durability(keys));
    return writes::onStoredHere;
  }

  /** Puts a write back in line, for an operation of its own. */
  void startAgain(PendingWrite write) {
    enqueue(shard, queues, write);
  }

  /** Puts an admitted write behind those that wait for its keys. */
  static void enqueue(RequestShard shard, KeyQueues<PendingWrite> queues, PendingWrite write) {
    if (!queues.offer(write.entries(), write)) {
      write.refuse(shard, AttemptResult.BUSY);
    }
  }

  /**
   * Every write has been executed or refused. An owner that got the next rows of a key before these
   * would take these for stale, so the keys stay taken until these have left.
   */
  void finish() {
    if (replicated == null || replicated.hasSent()) {
      queues.end(group);
    } else {
      replicated.whenSent(() -> queues.end(group));
    }
  }

  /** None has been executed. */
  void refuseAll(AttemptResult why) {
    finish();
    group.requests().forEach(write -> write.end(why));
  }
}

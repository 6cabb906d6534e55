package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.ErasedValues;
import io.cartwheel.cluster.version.Row;
import java.util.List;

/**
 * Asks other owners whether they hold the same of an entry as this node does: so it is with almost
 * every read, and then neither values nor versions have to travel. Whatever else is found, or
 * nothing in time, is for {@link RowQuorumRead} to clear up.
 */
final class DigestRead extends Operation implements Calls.TimedAnswer {
  /** Is told how it ended. */
  interface Done {
    /**
     * @param confirmed whether as many as were wanted hold the same, and are current
     */
    void onAnswered(boolean confirmed);
  }

  private final EntryId entry;
  private final Owners owners;
  private final long actor;
  private final long counter;
  private final Done done;
  private final long begunNanos;
  private final Quorum quorum;

  /** A bit for each owner that holds the same, this node included, by its index. */
  private long confirmed;

  /** Owners up to this place have been asked, or may not be. */
  private int next;

  /** A bit for this node, and for each owner that has been asked. */
  private long asked;

  private boolean isHedged;

  private DigestRead(RequestShard shard, KeyReplicas key, Row own, Quorum quorum, Done done) {
    super(shard);
    this.entry = key.entry();
    this.owners = key.owners();
    this.actor = own.count() == 0 ? 0 : own.sibling(0).actor();
    this.counter = own.count() == 0 ? 0 : own.sibling(0).counter();
    this.quorum = quorum;
    this.confirmed = 1L << owners.ownPlace();
    this.asked = confirmed;
    this.done = done;
    this.begunNanos = shard.time().nanos();
  }

  /**
   * Begins, if this is a usual case: one sibling at most, not so large that it may not be kept
   * meanwhile, and enough current owners to ask.
   *
   * @param own what this node, a current owner, holds
   * @param quorum of the owners that must hold the same, this node included
   * @return false if nothing has begun, and {@code done} will not be told
   */
  static boolean begin(RequestShard shard, KeyReplicas key, Row own, Quorum quorum, Done done) {
    Owners owners = key.owners();
    List<NodeName> all = owners.committed();
    if (own.count() > 1
        || ErasedValues.areIn(own, shard.hybrid().expiry())
        || own.sizeBytes() > ByteBudget.SMALL_BYTES
        || all.size() > Long.SIZE
        || !quorum.isMetBy(
            all, i -> i == owners.ownPlace() || isCurrent(shard, owners, all.get(i)))) {
      return false;
    }
    DigestRead begun = new DigestRead(shard, key, own, quorum, done);
    while (!begun.isQuorum(begun.asked)) {
      if (!begun.askNext()) {
        begun.end();
        return false;
      }
    }
    begun.awaitMore();
    return true;
  }

  private boolean isQuorum(long bits) {
    return quorum.isMetBy(owners.committed(), i -> (bits & 1L << i) != 0);
  }

  private static boolean isCurrent(RequestShard shard, Owners owners, NodeName node) {
    return !node.equals(shard.self())
        && shard.reports().isCurrent(owners.partition(), node)
        && shard.ring().isReachable(node);
  }

  /** Returns false if there is nobody left to ask. */
  private boolean askNext() {
    List<NodeName> all = owners.committed();
    while (next < all.size()) {
      NodeName node = all.get(next++);
      if (isCurrent(shard, owners, node) && call(node, this, this::question) != 0) {
        asked |= 1L << (next - 1);
        return true;
      }
    }
    return false;
  }

  private Message question(long id) {
    return new ReadMessages.CheckRow(id, owners.partition(), owners.epoch(), entry, actor, counter);
  }

  /** One more is asked well before anybody is taken for silent: there may be nothing else to do. */
  private void awaitMore() {
    long patienceNanos = shard.settings().replicaTimeoutNanos();
    long hedgeNanos = Math.min(shard.hedgeDelay().nanos(), patienceNanos / 2);
    setTimer(begunNanos, isHedged ? patienceNanos : hedgeNanos);
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (!(reply instanceof ReadMessages.RowChecked checked)) {
      finish(false);
      return;
    }
    shard.reports().onTold(owners.partition(), from, checked.current());
    if (!isHedged) {
      shard.hedgeDelay().onAnswered(shard.time().nanos() - begunNanos);
    }
    if (!checked.same() || !checked.current()) {
      finish(false);
      return;
    }
    confirmed |= 1L << owners.committed().indexOf(from);
    if (isQuorum(confirmed)) {
      finish(true);
    }
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    finish(false);
  }

  @Override
  protected void onTimer() {
    if (isHedged || !askNext()) {
      finish(false);
      return;
    }
    isHedged = true;
    if (shard.hedgeDelay().nanos() < Long.MAX_VALUE) {
      shard.hedgeDelay().onHedged();
    }
    shard.metrics().hedgedReads.inc();
    awaitMore();
  }

  private void finish(boolean areSame) {
    if (!isEnded()) {
      end();
      done.onAnswered(areSame);
    }
  }
}

package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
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

  /** What the owners are asked. */
  interface Question {
    Message withId(long id);

    /** Whether an answer that lists what an owner holds may count like an equal digest. */
    default boolean accepts(ReadMessages.ElementsChecked answer) {
      return false;
    }
  }

  private final Question question;
  private final Owners owners;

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

  private DigestRead(
      RequestShard shard, KeyReplicas key, Question question, Quorum quorum, Done done) {
    super(shard);
    this.question = question;
    this.owners = key.owners();
    this.quorum = quorum;
    this.confirmed = 1L << owners.ownPlace();
    this.asked = confirmed;
    this.done = done;
    this.begunNanos = shard.time().nanos();
  }

  /**
   * Begins, if this is a usual case: one sibling at most, and enough current owners to ask.
   *
   * @param own what this node, a current owner, holds; its versions are enough
   * @param quorum of the owners that must hold the same, this node included
   * @return false if nothing has begun, and {@code done} will not be told
   */
  static boolean begin(RequestShard shard, KeyReplicas key, Row own, Quorum quorum, Done done) {
    Owners owners = key.owners();
    EntryId entry = key.entry();
    long actor = own.count() == 0 ? 0 : own.sibling(0).actor();
    long counter = own.count() == 0 ? 0 : own.sibling(0).counter();
    Question question =
        id ->
            new ReadMessages.CheckRow(
                id, owners.partition(), owners.epoch(), entry, actor, counter);
    return own.count() <= 1
        && !ErasedValues.areIn(own, shard.hybrid().expiry())
        && begin(shard, key, question, quorum, done);
  }

  /** The same for any digest. */
  static boolean begin(
      RequestShard shard, KeyReplicas key, Question question, Quorum quorum, Done done) {
    Owners owners = key.owners();
    List<NodeName> all = owners.committed();
    if (all.size() > Long.SIZE
        || !quorum.isMetBy(
            all, i -> i == owners.ownPlace() || isCurrent(shard, owners, all.get(i)))) {
      return false;
    }
    DigestRead begun = new DigestRead(shard, key, question, quorum, done);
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
        && shard.health().isReachable(node);
  }

  /** Returns false if there is nobody left to ask. */
  private boolean askNext() {
    List<NodeName> all = owners.committed();
    while (next < all.size()) {
      NodeName node = all.get(next++);
      if (isCurrent(shard, owners, node) && call(node, this, question::withId) != 0) {
        asked |= 1L << (next - 1);
        return true;
      }
    }
    return false;
  }

  /** One more is asked well before anybody is taken for silent: there may be nothing else to do. */
  private void awaitMore() {
    long patienceNanos = shard.settings().replicaTimeoutNanos();
    long hedgeNanos = Math.min(shard.hedgeDelay().nanos(), patienceNanos / 2);
    // On a steady network most answers take exactly the percentile, and those are not late.
    setTimer(begunNanos, isHedged ? patienceNanos : hedgeNanos + 1);
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (reply instanceof ReadMessages.RowChecked checked) {
      onChecked(from, checked.same(), checked.current());
    } else if (reply instanceof ReadMessages.ElementsChecked listed) {
      onChecked(from, question.accepts(listed), listed.current());
    } else {
      finish(false);
    }
  }

  private void onChecked(NodeName from, boolean isSame, boolean isCurrent) {
    shard.reports().onTold(owners.partition(), from, isCurrent);
    if (!isHedged) {
      shard.hedgeDelay().onAnswered(shard.time().nanos() - begunNanos);
    }
    if (!isSame || !isCurrent) {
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

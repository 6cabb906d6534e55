package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.collection.StoredKey;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.version.ErasedValues;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import org.jspecify.annotations.Nullable;

/**
 * The read-check of a query on one linearizable key. Repair brings a transaction's rows one by one,
 * so a copy, or a merge of two, can show a part of it. This node's copy is whole and up to date if
 * it was unlocked, equals that of another unlocked owner, and has not changed meanwhile: one of the
 * two has locked the key for each committed transaction. Otherwise the query must take the lock
 * itself.
 */
final class ExactReadCheck extends ReadCheck {
  private static final AttemptResult UNCONFIRMED =
      AttemptResult.of(ForwardMessages.Forwarded.Outcome.UNREAD, 1, Consistency.STRICT_QUORUM);

  private final LocalElements.Held key;
  private Row head = Row.EMPTY;
  private long digest;
  private long arrivals;
  private long notedMillis;
  private boolean isConfirmed;

  ExactReadCheck(RequestShard shard, PinnedKeys held, Listener listener) {
    super(shard, held.replicas(), Purpose.EXACT_READ, listener);
    this.key = held.get(0);
  }

  @Override
  void onRound() {
    isConfirmed = false;
  }

  @Override
  void ask(int k, Quorum quorum) {
    if (keys.size() > 1 || shard.locks().get(key.key()) != null || key.isCrowded()) {
      onAnswered(false);
    } else if (tryNoteCopy()) {
      new Comparison(planOf(quorum, quorum, shard.settings().attemptTimeoutNanos())).step();
    } else {
      key.whenResident(() -> ask(k, quorum));
    }
  }

  private boolean tryNoteCopy() {
    try {
      digest = key.index().digest();
      head = ownHead();
      arrivals = key.arrivals();
      notedMillis = shard.hybrid().expiry().nowMillis();
      return true;
    } catch (CacheMiss miss) {
      return false;
    }
  }

  /** When this node's copy was valid, once that is confirmed. */
  long instantMillis() {
    return notedMillis;
  }

  private Row ownHead() {
    StoredRow stored = key.find(key.key(), StoredKey.Use.READ);
    if (stored == null) {
      throw new CacheMiss();
    }
    return stored.row();
  }

  private boolean isSameHead(Row other) {
    return head.sameDots(other) && head.elements().equals(other.elements());
  }

  @Override
  @Nullable AttemptResult refusal() {
    try {
      return isConfirmed
              && !ErasedValues.areIn(head, shard.hybrid().expiry())
              && key.arrivals() == arrivals
              && isSameHead(ownHead())
          ? null
          : UNCONFIRMED;
    } catch (CacheMiss miss) {
      return UNCONFIRMED;
    }
  }

  @Override
  boolean isStable() {
    return true;
  }

  @Override
  AttemptResult retryRefusal() {
    return UNCONFIRMED;
  }

  private final class Comparison extends QuorumRead {
    Comparison(Plan plan) {
      super(
          ExactReadCheck.this.shard,
          keys.get(0).owners(),
          keys.get(0).owners().selfFirst().subList(0, keys.get(0).owners().copies()),
          plan);
    }

    @Override
    protected boolean ask(NodeName node) {
      if (node.equals(shard.self())) {
        tracker.onAnswered(node, true);
        return true;
      }
      return call(
              node,
              this,
              id ->
                  new ReadMessages.CheckElements(id, owners.partition(), owners.epoch(), key.key()))
          != 0;
    }

    @Override
    protected boolean takeAnswer(NodeName from, Message.Reply reply) {
      if (!(reply instanceof ReadMessages.ElementsChecked checked)) {
        return false;
      }
      shard.reports().onTold(owners.partition(), from, checked.current());
      if (checked.state().digest() == digest && isSameHead(checked.head())) {
        tracker.onAnswered(from, true);
        step();
      } else {
        finish(End.TOO_FEW);
      }
      return true;
    }

    @Override
    protected void onEnded(End end) {
      isConfirmed = end == End.ENOUGH;
      onAnswered(hasHeardAllOwners());
    }
  }
}

package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's actor for one key, while a transaction writes under it. The node continues the actor
 * afterwards, so that the key's version vector does not grow with each transaction. On the shard's
 * loop only.
 */
final class ActorLoan {
  private final RequestShard shard;
  private final Key key;
  private final Dot first;
  private @Nullable Sibling lastWrite;
  private boolean hasRemoved;

  /**
   * @param first the transaction may use this dot, and those that follow
   */
  ActorLoan(RequestShard shard, Key key, Dot first) {
    this.shard = shard;
    this.key = key;
    this.first = first;
  }

  Dot first() {
    return first;
  }

  /** One of the transaction's rows is merged; returns what is to be stored. */
  StoredRow adopt(KeyedRow theirs, StoredRow merged) {
    if (!(theirs.entry() instanceof Key)) {
      hasRemoved |= !Element.isIn(theirs.row());
      return merged;
    }
    for (Sibling sibling : theirs.row().siblings()) {
      if (sibling.actor() == first.actor() && sibling.counter() >= first.counter()) {
        lastWrite = sibling.versionOnly();
        return new StoredRow(merged.row(), shard.dots().mintAt(sibling.dot()));
      }
    }
    return merged;
  }

  /**
   * All of the transaction's rows are here, and count as this node's own writes of the open key.
   */
  void onReturned(Supplier<LocalElements.Held> open) {
    if (lastWrite != null) {
      open.get().adopt(lastWrite, hasRemoved);
    }
  }

  /**
   * The lock is broken. The transaction may yet turn out to have committed, and the actor's next
   * dot would cover its rows unseen: so the key's next write begins another actor.
   */
  void retire(Runnable retired) {
    LocalElements.Held open = shard.elements().hold(key);
    open.disown();
    open.release();
    shard
        .rows()
        .update(
            List.of(key),
            rows -> List.of(new StoredRow(rows.get(0).row(), null)),
            Durability.BUFFERED,
            retired);
  }
}

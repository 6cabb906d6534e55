package io.cartwheel.cluster.bus;

import io.cartwheel.cluster.bus.blocking.BlockedClients;
import io.cartwheel.cluster.bus.order.Expiries;
import io.cartwheel.cluster.bus.tracking.TrackedKeys;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.request.WakeUp;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.KeyLocks;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.version.StoredRow;
import org.jspecify.annotations.NullMarked;

/**
 * What a shard does for the bus as an owner of keys: it watches the rows for expiries, for the
 * nodes that track them, and for blocked clients. On the shard's loop only.
 */
@NullMarked
record OwnerNotices(Shard shard, Expiries expiries, TrackedKeys tracked, BlockedClients lines)
    implements ShardService, RowListener {
  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (id instanceof Key key) {
      expiries.onStaged(key, before.row(), after.row());
      tracked.onStaged(id, before.row(), after.row());
      lines.onStaged(id, after.row());
    } else {
      tracked.onElementStaged(id, before.row(), after.row());
    }
  }

  @Override
  public boolean needsElements(Key key) {
    return tracked.isWatched(key);
  }

  @Override
  public void register(Handlers handlers) {
    handlers.on(EventMessages.Track.class, tracked::onTrack);
    handlers.on(EventMessages.AwaitServed.class, this::onAwaitServed);
  }

  private void onAwaitServed(NodeName from, EventMessages.AwaitServed asked) {
    Runnable reply = () -> shard.send(from, new TransactionMessages.Verdict(asked.id(), true));
    KeyLocks.Lock lock = shard.locks().get(asked.key());
    if (lock != null && lock.holder().id().equals(asked.attemptId())) {
      // The write quorum need not include this node.
      shard
          .locks()
          .await(
              asked.key(),
              KeyLocks.FIRST,
              WakeUp.MAX_SILENCE_MILLIS,
              () -> onAwaitServed(from, asked),
              reply);
    } else {
      lines.whenServed(asked.key(), asked.untilMicros(), reply);
    }
  }

  @Override
  public void onRing() {
    tracked.onRing();
  }
}

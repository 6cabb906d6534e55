package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.replica.rows.PeerUpdates;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.shard.Freshness;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;

/**
 * One {@link Message.Overwrite}, from its arrival to its answer. A row is taken at once if there is
 * nothing to tell about it and nothing to wait for: this node owns it, has its versions at hand,
 * and holds nothing that the row does not cover. The sender offers each other row again as a {@link
 * Message.Merge}, which gets the whole answer. It may die first, and must not be left with a write
 * that nobody else has: so this node asks itself for that merge too. On the shard's loop only.
 */
final class Overwriting {
  private final Shard shard;
  private final RowStore rows;
  private final PeerUpdates updates;
  private final Hints hints;
  private final Freshness freshness;
  private final Message.Overwrite asked;

  /** A bit for each row that has been staged. */
  private long staged;

  Overwriting(
      Shard shard, RowStore rows, Hints hints, Freshness freshness, Message.Overwrite asked) {
    this.shard = shard;
    this.rows = rows;
    this.updates = new PeerUpdates(rows);
    this.hints = hints;
    this.freshness = freshness;
    this.asked = asked;
  }

  /** Stages what can be taken, and answers once that is stored. */
  void begin(NodeName from, Ownership ownership) {
    List<Message.NewRow> offered = asked.rows();
    List<Key> own = new ArrayList<>(offered.size());
    long bytes = 0;
    for (int i = 0; i < offered.size(); i++) {
      Key key = offered.get(i).key();
      bytes += Message.KeyedRow.sizeOf(key, offered.get(i).row());
      if (shard.share().has(ownership.partitionOf(key))) {
        own.add(key);
      }
    }
    if (!updates.tryHold(bytes)) {
      shard.send(from, new Message.Overloaded(asked.id()));
      return;
    }
    rows.expect(own, 0);
    // Otherwise the sender does not know yet how many shards there are here.
    boolean mayTake = own.size() == offered.size() && !shard.ring().isDiskLow(shard.self());
    Durability durability = Durability.BUFFERED;
    for (int i = 0; i < offered.size(); i++) {
      Message.NewRow fresh = offered.get(i);
      if (mayTake && stage(fresh, ownership)) {
        staged |= 1L << i;
        durability =
            durability == Durability.SYNCED ? durability : updates.durabilityOf(fresh.key());
      } else {
        mergeLater(fresh, ownership.partitionOf(fresh.key()));
      }
    }
    rows.then(durability, () -> answer(from, ownership));
  }

  private void mergeLater(Message.NewRow fresh, int partition) {
    long readTime = asked.readTime();
    shard
        .calls()
        .tell(
            shard.self(),
            id ->
                new Message.Merge(
                    id,
                    partition,
                    fresh.epoch(),
                    fresh.key(),
                    fresh.row(),
                    readTime,
                    false,
                    null,
                    false));
  }

  private boolean stage(Message.NewRow fresh, Ownership ownership) {
    Key key = fresh.key();
    int copies = shard.ring().keyspaces().of(key.bytes()).n();
    Owners owners = ownership.of(ownership.partitionOf(key), copies);
    if (owners.epoch() != fresh.epoch() || !owners.isSelfKeeper() || hints.isDeparting(key)) {
      return false;
    }
    StoredRow ours = rows.latestVersions(key);
    if (ours == null || !fresh.row().isAheadOf(ours.row()) || !fresh.row().isWhole()) {
      return false;
    }
    rows.stage(key, ours, ours.merge(fresh.row()));
    return true;
  }

  private void answer(NodeName from, Ownership ownership) {
    List<Message.NewRow> offered = asked.rows();
    long stored = 0;
    long current = 0;
    for (int i = 0; i < offered.size(); i++) {
      Key key = offered.get(i).key();
      // If its partition has begun to leave since, the taker may have to get the row first.
      if ((staged & 1L << i) != 0 && !hints.isDeparting(key)) {
        stored |= 1L << i;
        current |= freshness.isCurrent(ownership.partitionOf(key)) ? 1L << i : 0;
      }
    }
    Message.Overwritten answer =
        new Message.Overwritten(asked.id(), stored, current, shard.share().shards());
    shard.send(from, answer);
    for (int i = 0; i < offered.size(); i++) {
      Message.Forwarded forwarded = offered.get(i).forwarded();
      if (forwarded != null && answer.hasStored(i)) {
        // The coordinator has stored the row, and now so has this node: that is enough.
        shard.calls().onReply(from, forwarded);
      }
    }
  }
}

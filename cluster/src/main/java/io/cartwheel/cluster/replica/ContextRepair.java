package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.replica.rows.PackedRecords;
import io.cartwheel.cluster.replica.rows.PeerUpdates;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the records of a pack equal again where they differ only in version vectors, as after a
 * missed delete. No other repair compares vectors, so the key's swaps would fail for ever. On the
 * shard's loop only.
 */
final class ContextRepair {
  private final Shard shard;
  private final RowStore rows;
  private final PeerUpdates updates;

  ContextRepair(Shard shard, RowStore rows, PeerUpdates updates) {
    this.shard = shard;
    this.rows = rows;
    this.updates = updates;
  }

  /** This owner has stored a swap row by row. If a repair is lost, the next write repeats it. */
  void afterMerge(NodeName from, MergeMessages.Merge asked, PackSwap swap) {
    Key key = swap.key();
    PackedRecords records = rows.lookup().records();
    Pack theirs = swap.change().next().pack();
    Pack ours =
        records.fingerprint(key) == swap.change().next().fingerprint() || !rows.isCommitted(key)
            ? null
            : records.findCached(key);
    if (ours == null || !ours.head().row().sameDots(theirs.head().row())) {
      return;
    }
    for (KeyedRow row : rowsAhead(key, theirs, ours)) {
      updates.tryUpdate(
          row.entry(),
          row.sizeBytes(),
          own -> own.row().sameDots(row.row()) ? own.merge(row.row()) : own,
          false,
          () -> {});
    }
    List<KeyedRow> back = rowsAhead(key, ours, theirs);
    if (!back.isEmpty()) {
      shard
          .calls()
          .tell(
              from,
              id ->
                  new MergeMessages.Merge(
                      id,
                      asked.partition(),
                      asked.epoch(),
                      back,
                      asked.readTime(),
                      false,
                      null,
                      false,
                      List.of()));
    }
  }

  /** The rows of one pack that have the other's siblings, but know of more earlier writes. */
  private static List<KeyedRow> rowsAhead(Key key, Pack one, Pack other) {
    List<KeyedRow> ahead = new ArrayList<>();
    if (knowsMore(one.head().row(), other.head().row())) {
      ahead.add(new KeyedRow(key, one.head().row()));
    }
    for (Pack.Entry entry : one.entries()) {
      if (knowsMore(entry.row().row(), other.find(entry.name()).row())) {
        ahead.add(new KeyedRow(ElementId.of(key, entry.name()), entry.row().row()));
      }
    }
    return ahead;
  }

  private static boolean knowsMore(Row one, Row other) {
    return one.count() > 0
        && one.sameDots(other)
        && !(other.context().covers(one.context()) && other.elements().covers(one.elements()));
  }
}

package io.cartwheel.cluster.coordinate.write.replicate;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Sends the rows of one write that may have large strings: as patches where it can, and whole to a
 * node that refuses them. On the shard's loop only.
 */
final class LargeStringSender {
  /** The write's replication. */
  interface Write {
    /** Whether the node is an owner or a stand-in that has yet to store the rows. */
    boolean awaits(NodeName node);

    /** With their patches, and with their values unless the write lingers. */
    List<KeyedRow> rowsFor(NodeName node);

    void post(NodeName to, List<KeyedRow> rows, List<Forwarded> replies, long readTime);
  }

  private final RequestShard shard;
  private final WholeTransfers transfers;
  private final Write write;
  private final long readTime;

  /** Its place among the shard's writes. */
  private final long number;

  /** To the nodes that have not answered. */
  private final Map<NodeName, WholeTransfers.Transfer> underWay = new LinkedHashMap<>();

  LargeStringSender(RequestShard shard, WholeTransfers transfers, Write write, long readTime) {
    this.shard = shard;
    this.transfers = transfers;
    this.write = write;
    this.readTime = readTime;
    this.number = transfers.nextWrite();
  }

  /** Returns false if the rows have to wait; they then leave later, without the replies. */
  boolean send(NodeName to, List<Forwarded> replies) {
    List<KeyedRow> rows = write.rowsFor(to);
    if (defer(to, rows)) {
      return false;
    }
    post(to, rows.stream().map(Mutation::asSent).toList(), replies, readTime);
    return true;
  }

  private boolean defer(NodeName to, List<KeyedRow> rows) {
    return transfers.defer(number, to, keysOf(rows, row -> row.patch() != null), () -> resume(to));
  }

  private void resume(NodeName to) {
    if (write.awaits(to)) {
      send(to, List.of());
    }
  }

  void onPatchRefused(NodeName from) {
    if (!write.awaits(from)) {
      return;
    }
    List<KeyedRow> rows = write.rowsFor(from);
    if (defer(from, rows)) {
      return;
    }
    beginTransfer(from, keysOf(rows, row -> row.patch() != null));
    if (rows.stream().allMatch(row -> row.row().isWhole())) {
      List<KeyedRow> whole =
          rows.stream().map(row -> new KeyedRow(row.entry(), row.row())).toList();
      post(from, whole, List.of(), readTime);
      return;
    }
    // The write lingers without its values. Like a hint, it sends the rows as they are by now.
    shard
        .rows()
        .update(
            keysOf(rows, row -> true),
            own -> {
              sendCurrent(from, rows, own);
              return own;
            },
            Durability.BUFFERED,
            () -> {});
  }

  /** Sends nothing if a row has been handed off or purged, and so no longer includes the write. */
  private void sendCurrent(NodeName to, List<KeyedRow> written, List<StoredRow> own) {
    List<KeyedRow> rows = new ArrayList<>(written.size());
    for (int i = 0; i < written.size(); i++) {
      if (own.get(i).row().context().covers(written.get(i).row().context())) {
        rows.add(new KeyedRow(written.get(i).entry(), own.get(i).row()));
      }
    }
    if (rows.size() == written.size() && write.awaits(to)) {
      post(to, rows, List.of(), shard.hybrid().now());
    } else {
      onSettled(to);
    }
  }

  private void post(NodeName to, List<KeyedRow> rows, List<Forwarded> replies, long rowsReadTime) {
    beginTransfer(to, keysOf(rows, this::hasLargeValue));
    write.post(to, rows, replies, rowsReadTime);
  }

  private boolean hasLargeValue(KeyedRow row) {
    return row.entry() instanceof Key
        && row.row().count() == 1
        && shard.settings().blocks().isLarge(row.row().sibling(0).valueBytes());
  }

  private void beginTransfer(NodeName to, List<EntryId> keys) {
    if (!keys.isEmpty()) {
      underWay.computeIfAbsent(to, any -> transfers.begin(number, to, keys));
    }
  }

  /** A node has answered, or cannot: nothing is on its way there any more. */
  void onSettled(NodeName node) {
    WholeTransfers.Transfer transfer = underWay.remove(node);
    if (transfer != null) {
      transfer.end();
    }
  }

  /** The write gives up. */
  void end() {
    List.copyOf(underWay.keySet()).forEach(this::onSettled);
  }

  private static List<EntryId> keysOf(List<KeyedRow> rows, Predicate<KeyedRow> test) {
    return rows.stream().filter(test).map(KeyedRow::entry).toList();
  }
}

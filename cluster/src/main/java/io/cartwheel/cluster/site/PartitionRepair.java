package io.cartwheel.cluster.site;

import io.cartwheel.cluster.antientropy.LeafRanges;
import io.cartwheel.cluster.message.ExchangeMessages;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ScanMessages;
import io.cartwheel.cluster.message.SiteMessages.ListVersions;
import io.cartwheel.cluster.message.StreamMessages;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;

/**
 * Brings another site what it lacks of one partition: finds the leaves of the hash trees that
 * differ, fetches that site's versions below them, and ships the rows that are news. The opposite
 * direction is that site's job. It ends silently with its feed. On the shard's loop only.
 */
final class PartitionRepair {
  /** Each range takes two round trips, which are long between sites. */
  private static final int RANGES_AT_ONCE = 4;

  private final ShardPorts ports;
  private final Shard shard;
  private final PartitionFeed feed;
  private final int partition;
  private final Runnable onComplete;
  private final ArrayDeque<LeafRanges.Range> ranges = new ArrayDeque<>();
  private int walks = RANGES_AT_ONCE;

  PartitionRepair(ShardPorts ports, PartitionFeed feed, Runnable onComplete) {
    this.ports = ports;
    this.shard = ports.shard();
    this.feed = feed;
    this.partition = feed.partition();
    this.onComplete = onComplete;
  }

  void start() {
    List<Long> children = LeafRanges.children(ports.leaves(partition));
    feed.ask(
        id -> new ExchangeMessages.CompareChildren(id, partition, 0, children),
        Message.Reply.class,
        reply -> {
          if (reply instanceof ExchangeMessages.ChildrenCompared compared) {
            onChildren(compared);
          } else if (reply instanceof StreamMessages.Filling) {
            // A joining site is still fetching the partition.
            start();
          } else {
            feed.end();
          }
        });
  }

  private void onChildren(ExchangeMessages.ChildrenCompared compared) {
    BitSet differing = LeafRanges.differing(ports.leaves(partition), compared);
    if (differing == null) {
      feed.end();
      return;
    }
    long rows = ports.replica().rowCount(shard.index(), partition);
    ranges.addAll(LeafRanges.of(differing, rows, partition, ports.partitions()));
    for (int i = 0; i < RANGES_AT_ONCE; i++) {
      nextRange();
    }
  }

  private void nextRange() {
    LeafRanges.Range range = ranges.poll();
    if (range != null) {
      walk(StorageKey.startOf(range.from()), StorageKey.endOf(range.to()));
    } else if (--walks == 0) {
      onComplete.run();
    }
  }

  private void walk(StorageKey from, StorageKey to) {
    if (from.equals(to)) {
      nextRange();
    } else {
      feed.ask(
          id -> new ListVersions(id, partition, from, to),
          ScanMessages.Scanned.class,
          theirs -> compare(from, to, theirs));
    }
  }

  private void compare(StorageKey from, StorageKey to, ScanMessages.Scanned theirs) {
    if (feed.isEnded() || theirs.until().compareTo(from) <= 0 || theirs.until().compareTo(to) > 0) {
      feed.end();
      return;
    }
    long readTime = shard.hybrid().now();
    ports
        .ranges()
        .compare(
            new ExchangeMessages.CompareRows(
                0, partition, 0, from, theirs.until(), theirs.rows(), true),
            entry -> true,
            shard.hybrid().expiry().nowMillis(),
            found ->
                ship(
                    found.rows(),
                    readTime,
                    () ->
                        shipLarge(
                            found.large().iterator(), () -> goOn(found.until(), to, theirs))));
  }

  /** A new site has nothing in the range, and asking it again would double the round trips. */
  private void goOn(StorageKey from, StorageKey to, ScanMessages.Scanned theirs) {
    if (theirs.rows().isEmpty() && from.compareTo(theirs.until()) < 0) {
      compare(from, to, theirs);
    } else {
      walk(from, to);
    }
  }

  private void shipLarge(Iterator<ExchangeMessages.LargeRow> large, Runnable then) {
    if (!large.hasNext()) {
      shard.admission().onWork();
      shard.loop().schedule(shard.admission().pauseMillis(), then);
      return;
    }
    EntryId entry = large.next().entry();
    long readTime = shard.hybrid().now();
    ports
        .replica()
        .rows(shard.index())
        .read(
            entry,
            stored ->
                ship(
                    stored.row().isEmpty() ? List.of() : List.of(new KeyedRow(entry, stored.row())),
                    readTime,
                    () -> shipLarge(large, then)));
  }

  private void ship(List<KeyedRow> rows, long readTime, Runnable then) {
    if (rows.isEmpty()) {
      shard.loop().execute(then);
    } else {
      feed.ship(rows, readTime, then);
    }
  }
}

package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Overloaded;
import io.cartwheel.cluster.message.ScanMessages.NoLiveKeys;
import io.cartwheel.cluster.message.ScanMessages.Scan;
import io.cartwheel.cluster.message.ScanMessages.ScanIfLive;
import io.cartwheel.cluster.message.ScanMessages.ScanLive;
import io.cartwheel.cluster.message.ScanMessages.Scanned;
import io.cartwheel.cluster.replica.count.LiveCounts;
import io.cartwheel.cluster.replica.hashtree.HashTrees;
import io.cartwheel.cluster.replica.hashtree.OccupiedLeaves;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.KeyIterator;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.Shard;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers coordinators' requests for pages of one shard's keys. On the shard's loop only. */
final class ReplicaScans {
  /** The most pages at once; more would only wait for each other on the I/O threads. */
  static final int MAX_SCANS = 64;

  /** What is known of the rows without reading them. */
  record Known(LiveCounts counts, HashTrees trees, InSyncState inSync) {}

  private final Shard shard;
  private final Disk disk;
  private final RowStore rows;
  private final Known known;
  private int scans;

  ReplicaScans(Shard shard, Disk disk, RowStore rows, Known known) {
    this.shard = shard;
    this.disk = disk;
    this.rows = rows;
    this.known = known;
  }

  void onScan(NodeName from, Scan asked) {
    read(from, asked, null);
  }

  /** Answers from the counts if the partition has only dead rows, so that none is read. */
  void onScanIfLive(NodeName from, ScanIfLive asked) {
    // Nodes activate a version moments apart, so the reply may not be allowed here yet.
    if (shard.ring().isActive(Feature.SCAN_IF_LIVE)
        && hasNoLiveKeys(asked.scan(), asked.nowMillis())) {
      sendWhenCommitted(
          from, new NoLiveKeys(asked.id(), known.inSync.isCurrent(asked.partition())));
    } else {
      onScan(from, asked.scan());
    }
  }

  void onScanLive(NodeName from, ScanLive asked) {
    if (hasNoLiveKeys(asked.scan(), asked.nowMillis())) {
      sendWhenCommitted(from, empty(asked.scan()));
    } else {
      read(from, asked.scan(), known.trees.occupiedLeaves(asked.partition()));
    }
  }

  private boolean hasNoLiveKeys(Scan asked, long nowMillis) {
    return known.counts.hasNoLiveKeys(asked.database(), asked.partition(), nowMillis);
  }

  /** The counts and the trees include staged deletions, which a crash could still undo. */
  private void sendWhenCommitted(NodeName to, Message reply) {
    rows.atBoundary(() -> rows.whenAllCommitted(() -> shard.send(to, reply)));
  }

  /**
   * @param occupied null if dead rows are wanted too
   */
  private void read(NodeName from, Scan asked, @Nullable OccupiedLeaves occupied) {
    if (scans >= MAX_SCANS) {
      disk.metrics().overloads.inc();
      shard.send(from, new Overloaded(asked.id()));
      return;
    }
    int partitions = shard.ring().requireTable().partitions();
    StorageKey first = StorageKey.startOf(asked.partition(), partitions);
    StorageKey begin = asked.from().compareTo(first) > 0 ? asked.from() : first;
    StorageKey end =
        StorageKey.earlier(asked.to(), StorageKey.endOf(asked.partition(), partitions));
    if (begin.compareTo(end) >= 0 || known.counts.lacks(asked.database(), asked.partition())) {
      shard.send(from, empty(asked));
      return;
    }
    StorageKey readFrom = occupied == null ? begin : occupied.from(begin);
    StorageKey readTo = occupied == null ? end : StorageKey.earlier(end, occupied.end());
    if (readFrom.compareTo(readTo) >= 0) {
      sendWhenCommitted(from, empty(asked));
      return;
    }
    scans++;
    Disk.DiskWork<RowPage> work =
        () -> {
          try (KeyIterator keys = new KeyIterator(disk, readFrom, readTo)) {
            return RowPage.read(keys, asked, occupied);
          }
        };
    Consumer<RowPage> onPage =
        page ->
            rows.whenAllCommitted(
                () -> {
                  scans--;
                  shard.send(from, scanned(asked, page));
                });
    // The walk must see what this turn has staged, so it begins after the commit.
    rows.atBoundary(() -> disk.onIo(work, shard.loop(), onPage));
  }

  private Scanned empty(Scan asked) {
    return scanned(asked, new RowPage(List.of(), asked.to()));
  }

  private Scanned scanned(Scan asked, RowPage page) {
    return new Scanned(
        asked.id(), known.inSync.isCurrent(asked.partition()), page.rows(), page.until());
  }
}

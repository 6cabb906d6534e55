package io.cartwheel.cluster.node;

import io.cartwheel.cluster.membership.PeerReports;
import io.cartwheel.cluster.replica.hashtree.HashRoots;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.storage.StorageException;
import java.util.stream.IntStream;

/**
 * Decides for how long a node that has just started leaves its writes to other coordinators. It is
 * slow while it scans its rows and takes its hints with cold caches. A quorum can do without a slow
 * replica, but every write waits for a slow coordinator.
 */
record WarmUp(Ring ring, Disk disk, HashRoots roots, PeerReports reports) {
  /** Less is scanned in about the time that it takes to connect. */
  static final long LEAST_BYTES = 16 << 20;

  /** Under overload hints may never end, and the stand-ins need this node's help. */
  static final int MAX_MILLIS = 120_000;

  /** May wait for the disk. */
  boolean isNeeded() {
    try {
      return hasStandIns() && disk.rowBytes() >= LEAST_BYTES;
    } catch (StorageException unknown) {
      // The scan meets the same failure, and retries or stops the node.
      return false;
    }
  }

  /** Whether this node has caught up, or the cluster cannot spare it. */
  boolean isOver() {
    return !ring.isWhole()
        || !hasStandIns()
        || ring.reachable().stream().anyMatch(peer -> ring.isStopping(peer) || ring.isDiskLow(peer))
        || hasCaughtUp();
  }

  private boolean hasCaughtUp() {
    return ring.reachable().stream().allMatch(reports::hasReported)
        && IntStream.range(0, ring.requireTable().partitions())
            .allMatch(partition -> roots.isReady(partition) && !reports.areHintsForUs(partition));
  }

  /** Whether every key has a second owner. A fallback would coordinate without the data. */
  private boolean hasStandIns() {
    return ring.table() != null
        && ring.keyspaces().all().stream()
            .allMatch(keyspace -> ring.owners(0, keyspace.n()).copies() > 1);
  }
}

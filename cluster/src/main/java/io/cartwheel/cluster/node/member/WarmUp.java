package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.membership.health.PeerReports;
import io.cartwheel.cluster.replica.hashtree.HashRoots;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.storage.StorageException;
import java.util.stream.IntStream;

/**
 * Decides for how long a node that has just started leaves its writes to other coordinators. It is
 * slow while it scans its rows and takes its hints with cold caches. A quorum can do without a slow
 * replica, but every write waits for a slow coordinator.
 *
 * <p>The warm-up waits at most a minute for missed writes. There is none if a keyspace cannot do
 * without one of its owners: with R or W equal to N, or with W = 1.
 */
public record WarmUp(Ring ring, Disk disk, HashRoots roots, PeerReports reports) {
  /** A node with fewer stored bytes scans them too quickly for a drain to pay. */
  public static final long LEAST_BYTES = 16 << 20;

  /**
   * Under overload hints may never end, and the stand-ins need this node's help. The scan has no
   * such limit: a coordinator without trees cannot get in sync, nor feed other sites.
   */
  public static final int MAX_MILLIS = 60_000;

  /** May wait for the disk. */
  boolean isNeeded() {
    try {
      return canBeSpared() && disk.rowBytes() >= LEAST_BYTES;
    } catch (StorageException unknown) {
      // The scan meets the same failure, and retries or stops the node.
      return false;
    }
  }

  /** Whether this node has caught up, or the cluster cannot spare it. */
  boolean isOverAfter(long millis) {
    return (millis >= MAX_MILLIS && roots.unready().isEmpty())
        || !ring.health().isWhole()
        || isAnyPeerUnfit()
        || !canBeSpared()
        || hasCaughtUp();
  }

  /** Whether a reachable peer leaves its writes to others too. */
  boolean isAnyPeerUnfit() {
    return ring.health().reachable().stream()
        .anyMatch(peer -> ring.health().isStopping(peer) || ring.health().isDiskLow(peer));
  }

  private boolean hasCaughtUp() {
    return ring.health().reachable().stream().allMatch(reports::hasReported)
        && IntStream.range(0, ring.requireTable().partitions())
            .allMatch(partition -> roots.isReady(partition) && !reports.areHintsForUs(partition));
  }

  /** Whether the other owners of every key can coordinate it without waiting for this node. */
  private boolean canBeSpared() {
    return ring.table() != null
        && ring.keyspaces().all().stream()
            .map(keyspace -> keyspace.quorums(ring.owners(0, keyspace.n()).copies()))
            .allMatch(policy -> Math.max(policy.strictRead().size(), policy.w()) < policy.n());
  }
}

package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.replica.HintTable;
import io.cartwheel.cluster.ring.NodeName;

/**
 * Which partitions an exchange leaves for later, because hints are just bringing their rows: it
 * would read all of such a partition, only to find those rows and send them a second time. It waits
 * only while the hints become fewer, so not for ever. On the shard's loop only.
 */
final class HintsFirst {
  /** For fewer rows a replica had better not wait to be current. */
  private static final int LEAST_HINTS = 32;

  /** Longer than a few heartbeats, which tell of the hints that peers hold. */
  private static final long PATIENCE_NANOS = 2_000_000_000;

  private final RepairPorts ports;
  private final ShardFreshness freshness;
  private final HintTable hints;
  private final NodeName peer;
  private long fewest = Long.MAX_VALUE;
  private long fewerNanos;
  private boolean areComing;

  HintsFirst(RepairPorts ports, ShardFreshness freshness, NodeName peer) {
    this.ports = ports;
    this.freshness = freshness;
    this.hints = ports.replica().hints(ports.index()).table();
    this.peer = peer;
  }

  /** Looks how far the hints have come; before each series of {@link #holdsBack}. */
  void look() {
    long left = (long) hints.count(peer) + freshness.awaitingHints();
    long nowNanos = ports.clock().monotonicNanos();
    if (left < fewest) {
      fewest = left;
      fewerNanos = nowNanos;
    }
    areComing = nowNanos - fewerNanos < PATIENCE_NANOS;
  }

  boolean holdsBack(int partition) {
    return areComing
        && (hints.missed(peer, partition) >= LEAST_HINTS || freshness.awaitsHints(partition));
  }
}

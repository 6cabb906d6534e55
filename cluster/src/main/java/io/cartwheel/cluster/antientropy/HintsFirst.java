package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.replica.hints.HintTable;
import io.cartwheel.cluster.ring.NodeName;
import java.util.BitSet;

/**
 * The partitions whose exchange with a peer is put off after a time apart, because hints are just
 * bringing their rows: it would read all of such a partition, only to find those rows and send them
 * a second time. That lasts only while the hints become fewer, so not for ever. On the shard's loop
 * only.
 */
final class HintsFirst {
  /** For fewer rows a replica had better not wait to be current. */
  private static final int LEAST_HINTS = 32;

  /** Longer than a few heartbeats, which tell of the hints that peers hold. */
  private static final long PATIENCE_NANOS = 2_000_000_000;

  private final ShardSyncState freshness;
  private final HintTable hints;
  private final NodeName peer;
  private final BitSet putOff = new BitSet();
  private boolean areComing;
  private long metNanos;
  private long fewerNanos;
  private long fewest;

  HintsFirst(ShardSyncState freshness, HintTable hints, NodeName peer) {
    this.freshness = freshness;
    this.hints = hints;
    this.peer = peer;
  }

  /** The two nodes have been apart, and are not any more. */
  void onMet(long nowNanos) {
    areComing = true;
    metNanos = nowNanos;
    fewerNanos = nowNanos;
    fewest = 0;
  }

  /** Looks how far the hints have come; to be called many times a second. */
  void onTick(long nowNanos) {
    if (!areComing) {
      return;
    }
    long left = (long) hints.count(peer) + freshness.awaitingHints();
    if (left < fewest) {
      fewest = left;
      fewerNanos = nowNanos;
    } else if (nowNanos - metNanos < PATIENCE_NANOS) {
      // Not all who hold some may have told so yet.
      fewest = left;
    }
    areComing = nowNanos - fewerNanos < PATIENCE_NANOS;
  }

  /** Whether a partition that is to be exchanged has to wait; if so, it is remembered. */
  boolean putsOff(int partition) {
    boolean waits =
        areComing
            && (hints.missed(peer, partition) >= LEAST_HINTS || freshness.awaitsHints(partition));
    putOff.set(partition, waits);
    return waits;
  }

  /** Whether a partition was put off; that is forgotten then. */
  boolean takeUp(int partition) {
    boolean was = putOff.get(partition);
    putOff.clear(partition);
    return was;
  }

  boolean isAnyPutOff() {
    return !putOff.isEmpty();
  }
}

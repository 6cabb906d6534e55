package io.cartwheel.resp.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Numbers the clients of one process. A client's cluster ID counts from a random base, so it names
 * no client of another process, not even after a restart. A node with a cluster-wide CLIENT LIST
 * uses only those IDs; the others count from 1, as Redis does. Safe for use by all threads.
 */
@NullMarked
final class ClientIds {
  /** Bases lie between this and twice this: above any count, and exact in JavaScript's numbers. */
  private static final long LEAST_BASE = 1L << 51;

  private final AtomicLong last;
  private final long clusterOffset;

  /**
   * @param process differs between all nodes and starts
   */
  ClientIds(String process, boolean isClusterWide) {
    long hash = UUID.nameUUIDFromBytes(process.getBytes(UTF_8)).getLeastSignificantBits();
    long base = LEAST_BASE + Math.floorMod(hash, LEAST_BASE);
    this.last = new AtomicLong(isClusterWide ? base : 0);
    this.clusterOffset = isClusterWide ? 0 : base;
  }

  long next() {
    return last.incrementAndGet();
  }

  long toCluster(long localId) {
    return localId + clusterOffset;
  }

  long toLocal(long clusterId) {
    return clusterId - clusterOffset;
  }
}

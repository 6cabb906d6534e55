package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.ClusterBus.NodeRank;
import java.util.function.Supplier;

/**
 * The replies of {@code TIME} at a node. Instants are whole milliseconds, and all scripts of a
 * batch share one, but rate limiters use the reply as a unique name. So the nodes deal out each
 * millisecond's microseconds by their ranks, and a node gives each of its own once. Safe for use by
 * all threads.
 */
final class DistinctMicros {
  private static final int MICROS_PER_MILLI = 1_000;

  /** Batches that run at the same time have instants less than this many milliseconds apart. */
  private static final int INSTANTS = 1_024;

  /** A node that has used up a millisecond borrows from so many that follow, and then repeats. */
  private static final int MAX_BORROWED_MILLIS = 64;

  private final long[] latest = new long[INSTANTS];
  private Supplier<NodeRank> ranks = () -> new NodeRank(0, 1);
  private NodeRank rank = ranks.get();
  private long rankedMillis;

  synchronized void join(Supplier<NodeRank> cluster) {
    ranks = cluster;
  }

  /** A time of this millisecond, if one is left, and after those given for it before. */
  synchronized long within(long millis) {
    if (millis != rankedMillis) {
      rankedMillis = millis;
      rank = ranks.get();
    }
    long micros = 0;
    for (long from = millis; from <= millis + MAX_BORROWED_MILLIS; from++) {
      int slot = Math.floorMod(from, INSTANTS);
      long first = from * MICROS_PER_MILLI + rank.index() % MICROS_PER_MILLI;
      boolean isUsed = latest[slot] / MICROS_PER_MILLI == from;
      micros =
          isUsed
              ? first + (Math.floorDiv(latest[slot] - first, rank.nodes()) + 1) * rank.nodes()
              : first;
      if (micros / MICROS_PER_MILLI == from) {
        latest[slot] = micros;
        break;
      }
    }
    return micros;
  }
}

package io.cartwheel.resp.command.hyperloglog;

import io.cartwheel.cluster.version.HyperLogLogs;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.plan.ReplyException;

/**
 * What several HyperLogLogs know together: for each register the highest rank. For one thread at a
 * time.
 */
final class Union {
  private final byte[] ranks = new byte[HyperLogLogs.REGISTERS];
  private boolean anyDense;

  /**
   * Adds what a key holds, which may be nothing.
   *
   * @throws ReplyException if it is no HyperLogLog
   */
  void add(Reading reading) throws ReplyException {
    HyperLogLog log = HyperLogLog.of(reading);
    if (log != null) {
      anyDense |= log.isDense();
      byte[] others = log.ranks();
      for (int register = 0; register < ranks.length; register++) {
        ranks[register] = (byte) Math.max(ranks[register], others[register]);
      }
    }
  }

  long cardinality() {
    return Cardinality.estimate(ranks);
  }

  /** Adds all of it to one of them, which becomes dense if any of them is. */
  void addTo(HyperLogLog log) throws ReplyException {
    log.addAll(ranks, anyDense);
  }
}

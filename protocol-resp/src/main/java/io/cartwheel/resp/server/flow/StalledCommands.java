package io.cartwheel.resp.server.flow;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;

/**
 * Counts the commands of a loop that should not hold up others. Commands on the keys of a long
 * transaction wait for seconds without using anything. A few of them would fill the concurrency
 * limit, and stop the commands on all other keys. So when the limit is reached and no command ends
 * for a while, those under way stop counting against it. On that loop.
 */
final class StalledCommands {
  /** The cause may also be an overloaded cluster, so the count grows slowly and is bounded. */
  private static final int MAX_PER_STALL = 64;

  private static final int MAX_COUNT = 4_096;

  private final EventLoop loop;
  private final Clock clock;
  private final long stallMillis;
  private final Runnable admit;
  private int count;
  private long stalledNanos;
  private boolean isWatching;
  private boolean hasProgressed;

  /**
   * @param stallMillis 0 for never
   * @param admit lets waiting commands begin, if there is room
   */
  StalledCommands(EventLoop loop, Clock clock, long stallMillis, Runnable admit) {
    this.loop = loop;
    this.clock = clock;
    this.stallMillis = stallMillis;
    this.admit = admit;
  }

  int count() {
    return count;
  }

  /** A command has to wait, because so many are under way. */
  void onFull(int underWay) {
    if (!isWatching && stallMillis > 0) {
      isWatching = true;
      hasProgressed = false;
      loop.schedule(stallMillis, () -> onTimer(underWay));
    }
  }

  private void onTimer(int underWay) {
    isWatching = false;
    if (!hasProgressed) {
      count = Math.min(underWay, Math.min(count + MAX_PER_STALL, MAX_COUNT));
      stalledNanos = clock.monotonicNanos();
    }
    admit.run();
  }

  void onEnded(int weight, long begunNanos) {
    hasProgressed = true;
    if (count > 0 && begunNanos - stalledNanos < 0) {
      count = Math.max(0, count - weight);
    }
  }
}

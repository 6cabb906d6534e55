package io.cartwheel.cluster.environment;

import org.jspecify.annotations.Nullable;

/**
 * One thread's worth of work, in turns. In a turn the loop runs everything that has arrived (socket
 * input, tasks, timers), and then the tasks registered with {@link #atTurnEnd}, phase by phase in
 * the order of {@link Phase}.
 */
public interface EventLoop {

  /** What happens at the end of a turn, in this order. */
  enum Phase {

    /** New work from clients begins, after everything that came from the peers has been handled. */
    TAKE,
    /** Writes that have arrived are stamped, all together. */
    STAMP,
    /** Their rows become one message for each of the other owners. */
    REPLICATE,
    /** What has been collected for each peer becomes one message. */
    BATCH_REQUESTS,
    /**
     * Messages of this turn leave for the peers, even before the local commit: a dot is never used
     * twice.
     */
    SEND,
    /** The rows staged in this turn are committed as one batch. */
    COMMIT,
    /** What waited for the commit goes on: acknowledgements, replies. */
    RELEASE,
    /** The same for the rows and acknowledgements that have waited for the commit. */
    ACKNOWLEDGE,
    /** What has been collected for each peer since then becomes one message. */
    BATCH_REPLIES,
    /** Sockets written to since are flushed, once each. */
    FLUSH
  }

  /**
   * Runs {@code task} on the loop, in this turn or a later one; from any thread. Tasks keep their
   * order.
   */
  void execute(Runnable task);

  /**
   * Like {@link #execute}, for what one loop hands to another with every request: the other need
   * not be woken for each. Such tasks keep their order among themselves only.
   */
  void handOver(Runnable task);

  /** Runs {@code task} on the loop after the delay; from any thread. */
  Timer schedule(long delayMillis, Runnable task);

  /** Whether the caller runs on this loop. */
  boolean inLoop();

  /**
   * A number that changes with everything that the loop begins: while it is the same, no more time
   * has passed than the caller's own work takes. Only on the loop.
   */
  long step();

  /**
   * Runs {@code task} once, in {@code phase} at the end of this turn; only on the loop. A task that
   * registers for its own phase or an earlier one is run in a further turn, which follows at once.
   */
  void atTurnEnd(Phase phase, Runnable task);

  /** The phase that runs now, null while the turn takes its input; only on the loop. */
  @Nullable Phase running();

  /** Whichever of two phases comes next, in this turn or the following one. */
  default Phase sooner(Phase first, Phase second) {
    Phase now = running();
    return now != null && now.compareTo(first) >= 0 && now.compareTo(second) < 0 ? second : first;
  }

  /** A scheduled task. */
  interface Timer {
    /** Prevents the task from running, if it has not begun; only on the loop. */
    void cancel();
  }
}

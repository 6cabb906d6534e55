package io.cartwheel.resp.lua;

import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;

/**
 * How much processor time scripts may still take on one thread. It is earned while they do not run,
 * so that many long scripts in a row hold up a loop hardly longer than one does. Pauses of the
 * machine or of the collector cost a script nothing.
 */
final class Allowance {
  /** Below the default attempt timeout: writes that wait longer go to another coordinator. */
  private static final long MAX_NANOS = 200_000_000;

  /** Short scripts run whatever others have done. */
  private static final long LEAST_NANOS = 2_000_000;

  /**
   * What a small script may take beyond what is left. Cold code on a slow machine takes a hundred
   * times as long as usual, and a virtual machine may count its pauses as processor time.
   */
  private static final long OVERDRAFT_NANOS = 1_000_000_000;

  /** So long scripts get three quarters of a thread at most. */
  private static final int EARNED_PER_NANO = 3;

  /** What is not charged for each class that the JVM loads: the first scripts need hundreds. */
  private static final long CLASS_NANOS = 2_000_000;

  private static final ClassLoadingMXBean CLASSES = ManagementFactory.getClassLoadingMXBean();
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final ThreadLocal<Allowance> OWN = ThreadLocal.withInitial(Allowance::new);

  private long leftNanos = MAX_NANOS;
  private long endedNanos = System.nanoTime();
  private long begunNanos;
  private long begunProcessorNanos;

  private Allowance() {}

  /**
   * Begins to spend that of this thread.
   *
   * @param isForgiving whether there is a little even if all has been spent
   */
  static Allowance begin(boolean isForgiving) {
    Allowance own = OWN.get();
    own.begunNanos = System.nanoTime();
    own.begunProcessorNanos = processorNanos();
    long earnedNanos = EARNED_PER_NANO * (own.begunNanos - own.endedNanos);
    own.leftNanos =
        Math.max(
            isForgiving ? LEAST_NANOS : -OVERDRAFT_NANOS,
            Math.min(MAX_NANOS, own.leftNanos + earnedNanos));
    return own;
  }

  /**
   * @throws Halt if it is spent
   */
  void check(boolean isSmall) {
    long mostNanos = leftNanos + (isSmall ? OVERDRAFT_NANOS : 0);
    // The first clock is the cheaper one.
    if (System.nanoTime() - begunNanos > mostNanos
        && processorNanos() - begunProcessorNanos > mostNanos) {
      throw leftNanos == MAX_NANOS
          ? Halt.beyond(TimeUnit.NANOSECONDS.toMillis(MAX_NANOS) + " ms of processor time")
          : new Halt("BUSY scripts have used up their share of the time; nothing was written");
    }
  }

  void end() {
    leftNanos -= processorNanos() - begunProcessorNanos;
    endedNanos = System.nanoTime();
  }

  private static long processorNanos() {
    long nanos =
        THREADS.isCurrentThreadCpuTimeSupported()
            ? THREADS.getCurrentThreadCpuTime()
            : System.nanoTime();
    return nanos - CLASS_NANOS * CLASSES.getTotalLoadedClassCount();
  }
}

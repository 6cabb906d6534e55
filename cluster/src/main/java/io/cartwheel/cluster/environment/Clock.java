package io.cartwheel.cluster.environment;

/** The time of this machine. All readings may be taken from any thread. */
public interface Clock {
  /** Milliseconds since 1970; may jump both ways. */
  long wallMillis();

  /** The same in microseconds, as precisely as the machine knows it. */
  long wallMicros();

  /**
   * Nanoseconds since some moment; never goes back within a process. For durations and deadlines of
   * this process.
   */
  long monotonicNanos();

  /** How many threads run or wait to run right now, per core of the machine; 0 if unknown. */
  double runnableThreadsPerCore();
}

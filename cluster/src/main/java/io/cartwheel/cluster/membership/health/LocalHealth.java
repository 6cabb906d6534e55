package io.cartwheel.cluster.membership.health;

/**
 * How much longer a peer may stay silent because this node's machine is short of processors. On
 * such a machine a garbage collection of 50 ms takes a second, here or at a peer that shares it,
 * and a fail-over would only add work and concurrent writes. This is the local health multiplier of
 * "Lifeguard" (Dadgar, Phillips and Currey, 2018), derived from the run queue.
 */
public final class LocalHealth {
  /** Up to so many runnable threads per core, the configured timeouts have enough margin. */
  private static final double USUAL_THREADS = 4;

  private static final double THREADS_PER_TIMEOUT = 2;

  /** A peer that has really stopped is still noticed before requests run out of patience. */
  private static final double MAX_MULTIPLIER = 6;

  private static final double SAMPLE_WEIGHT = 0.25;

  private double threadsPerCore;
  private volatile double multiplier = 1;

  /** Called once per heartbeat interval, on the control loop. */
  public void onSample(double runnableThreadsPerCore) {
    threadsPerCore += SAMPLE_WEIGHT * (runnableThreadsPerCore - threadsPerCore);
    double excess = Math.max(0, threadsPerCore - USUAL_THREADS);
    multiplier = Math.min(MAX_MULTIPLIER, 1 + excess / THREADS_PER_TIMEOUT);
  }

  /** The part of a silence that counts against the peer; from any thread. */
  public long discount(long silentNanos) {
    return silentNanos == Long.MAX_VALUE ? silentNanos : (long) (silentNanos / multiplier);
  }
}

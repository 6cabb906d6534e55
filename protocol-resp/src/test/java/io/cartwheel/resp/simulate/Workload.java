package io.cartwheel.resp.simulate;

/**
 * Clients on keys of their own, and the oracle that judges what they saw. The constructor adds the
 * clients to {@link Simulation#clients}. A violation is an {@link AssertionError}, thrown at any
 * time.
 */
interface Workload {
  /** Long enough for a slow script to have locked its keys. */
  long NOTICE_MILLIS = 1_500;

  /** Called {@link #NOTICE_MILLIS} before a machine fails for so long. */
  default void beforeOutage(long millis) {}

  /** Called when the cluster has recovered from all faults, before the load resumes. */
  default void checkRecovered() {}

  /** Called at the end, when the load has stopped and all replicas are equal. */
  void check();
}

package io.cartwheel.resp.simulate;

/**
 * Clients on keys of their own, and the oracle that judges what they saw. The constructor adds the
 * clients to {@link Simulation#clients}. A violation is an {@link AssertionError}, thrown at any
 * time.
 */
interface Workload {
  /** Called when the cluster has recovered from all faults, before the load resumes. */
  default void checkRecovered() {}

  /** Called at the end, when the load has stopped and all replicas are equal. */
  void check();
}

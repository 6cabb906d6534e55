package io.cartwheel.cluster.handoff;

/** Brings all rows of a partition to the node that is to own it. On the shard's loop only. */
interface Transfer {
  /**
   * Goes on; called many times a second.
   *
   * @return whether all rows are on the taker's disk, or have hints
   */
  boolean step();

  /** Nobody waits for what is under way any more. */
  void end();
}

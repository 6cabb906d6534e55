package io.cartwheel.cluster.stream;

/** What the streams of a shard need to know of its replicas that have never held all their rows. */
public interface Refills {
  /** How much of an own partition has yet to be fetched for the first time, from 0 to 1. */
  double shareToFetch(int partition);

  /** Whether the replica has never held all it should, and so needs dead rows too. */
  boolean isEmpty(int partition);

  /**
   * A move has put the giver's rows of the partition on this node's disk.
   *
   * @param wasEmpty whether the giver's replica was, so that this one is too
   */
  void onGiven(int partition, boolean wasEmpty);
}

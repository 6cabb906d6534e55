package io.cartwheel.cluster.coordinate.read.bulk;

import io.cartwheel.cluster.collection.Pack;

/** How the read of one key has ended. */
public sealed interface Outcome {
  /**
   * A read quorum of unlocked owners has held this, each at some moment during the read.
   *
   * @param rows those that were needed, without a mint that this node could use
   * @param version two reads get the same only if the key has not changed in between
   * @param askedMillis the time before the owners were asked, by which expiry is judged
   * @param wasCommittedBefore whether the rows are known to have been committed by then
   */
  record Found(Pack rows, long version, long askedMillis, boolean wasCommittedBefore)
      implements Outcome {}

  enum Missed implements Outcome {
    /** The key is too large for a bulk read. */
    TOO_LARGE,
    /** The owners differ, as they do for a moment during a write. */
    DIFFERENT,
    /** Too few owners have answered, or one has refused. */
    UNCONFIRMED
  }
}

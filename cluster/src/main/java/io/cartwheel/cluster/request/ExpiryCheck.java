package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Asks a key's owners whether it has expired. One replica cannot tell, because it may have missed a
 * renewal. On the loop of the key's shard only.
 */
@NullMarked
public interface ExpiryCheck {
  enum Verdict {
    /** A quorum of owners knows no later life of the key, and has not locked it. */
    EXPIRED,
    /** An owner has a write that has changed the deadline, or has deleted the key. */
    CHANGED,
    /** Too few owners have answered, or a transaction holds the key. */
    UNKNOWN
  }

  /**
   * @param expired the versions that this node has or had, all of whose values have expired
   * @param done perhaps told at once
   */
  void check(Key key, Row expired, Consumer<Verdict> done);
}

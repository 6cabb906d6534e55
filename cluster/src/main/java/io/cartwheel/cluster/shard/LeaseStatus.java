package io.cartwheel.cluster.shard;

import org.jspecify.annotations.NullMarked;

/** The lease under which a node outside the ring serves clients. Safe for use by all threads. */
@NullMarked
public interface LeaseStatus {
  /** Whether this node needs a lease and has none; always false at a member. */
  boolean isMissing();

  /** Whether the lease is missing, but likely to come so soon that requests should wait for it. */
  boolean isAwaited();

  /** A number that changes whenever a lease begins or ends. */
  long term();
}

package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.ring.NodeName;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Hints of a partition at a member that does not own it.
 *
 * @param soleTarget the node that they are all for; null if they may be for several
 */
@NullMarked
public record FallbackHints(NodeName holder, @Nullable NodeName soleTarget) {}

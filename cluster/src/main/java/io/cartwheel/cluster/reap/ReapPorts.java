package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.replica.elements.ElementShard;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.replica.rows.Walker;
import io.cartwheel.cluster.shard.Shard;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/**
 * What one shard needs to clear dead rows away.
 *
 * @param rows of the shard
 * @param walk over the same rows
 * @param walker paces the walks
 * @param elements of the same rows
 * @param isAnyHandingOn whether any member, this node among them, holds rows of a partition for
 *     others
 * @param isAnnouncingBusy as in {@link ExpiryPorts}
 */
public record ReapPorts(
    Shard shard,
    RowStore rows,
    RowWalk walk,
    Walker walker,
    ElementShard elements,
    IntPredicate isAnyHandingOn,
    BooleanSupplier isAnnouncingBusy) {}

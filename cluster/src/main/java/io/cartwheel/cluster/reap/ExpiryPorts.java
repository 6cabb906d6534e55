package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.replica.expiry.ExpiryIndex;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.VersionReader;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What one shard needs to expire keys.
 *
 * @param rows of the shard
 * @param index of the same rows
 * @param reader of the same rows
 * @param onExpired told of a key whose values have all expired; perhaps more than once
 * @param isAnnouncingBusy whether so many keys wait for their event that no more should expire
 * @param settle deletes an expired collection with a replicated write, if this node is the one to
 * @param isSettlingBusy whether so many collections wait for that write that no more should come
 */
public record ExpiryPorts(
    Shard shard,
    RowStore rows,
    ExpiryIndex index,
    VersionReader reader,
    BiConsumer<Key, Row> onExpired,
    BooleanSupplier isAnnouncingBusy,
    Consumer<Key> settle,
    BooleanSupplier isSettlingBusy) {}

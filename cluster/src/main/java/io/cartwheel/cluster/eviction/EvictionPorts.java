package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.message.CacheMessage.Victim;
import io.cartwheel.cluster.replica.elements.ElementShard;
import io.cartwheel.cluster.replica.eviction.CollectionSizes;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.replica.rows.VersionReader;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Shard;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * What eviction needs of one shard.
 *
 * @param reader used by nobody else
 * @param coordinator evicts a key
 * @param onDead told of each key of a cache that has a row without a value
 */
public record EvictionPorts(
    Shard shard,
    RowStore rows,
    RowSurvey survey,
    VersionReader reader,
    ElementShard elements,
    CollectionSizes sizes,
    BiConsumer<Victim, Consumer<Victim.Fate>> coordinator,
    Consumer<Key> onDead) {}

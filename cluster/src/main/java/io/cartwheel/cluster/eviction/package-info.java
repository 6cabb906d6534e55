/**
 * Keeps each cache keyspace within its size limit at this node.
 *
 * <p>{@code CacheWatcher} counts every shard's bytes, and appends each written key to its cache's
 * {@code KeyQueue}, which is on disk. Reads only raise {@code UseCounts}. An {@code EvictionPass}
 * holds the policy: it takes victims from the heads of the queues, and {@code Victims} has their
 * coordinators delete them. Dead data goes before that ({@code ExpiringBytes}, {@code
 * DeletedCollections}). {@code WriteThrottle} delays writers that outrun eviction. All this state
 * is rebuilt after a crash; a clean stop saves the sizes and the queues ({@code SavedCaches}).
 *
 * <p>The node's first shard, the <em>home</em> shard, runs the passes, so that there is one order
 * of keys however they are spread over the shards.
 *
 * <p>May import {@code replica}, {@code request}, {@code shard} and the layers below. Start with
 * {@link io.cartwheel.cluster.eviction.Evictor}, then {@code EvictionPass}.
 */
package io.cartwheel.cluster.eviction;

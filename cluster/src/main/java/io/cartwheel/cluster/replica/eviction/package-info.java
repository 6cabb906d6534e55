/**
 * What eviction does in the storage engine: {@link
 * io.cartwheel.cluster.replica.eviction.SegmentStore} holds its queues, {@link
 * io.cartwheel.cluster.replica.eviction.CollectionSizes} measures its candidates, and {@link
 * io.cartwheel.cluster.replica.eviction.CheckpointCaches} empties the caches of a checkpoint.
 *
 * <p>May import {@code replica.rows} and the layers below. The policy is in {@code
 * cluster.eviction}.
 */
package io.cartwheel.cluster.replica.eviction;

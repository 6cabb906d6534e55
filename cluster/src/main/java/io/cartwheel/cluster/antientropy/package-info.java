/**
 * Anti-entropy: replicas converge on their own, and know when they have missed nothing.
 *
 * <p>Two owners of a partition compare their hash trees ({@link
 * io.cartwheel.cluster.replica.hashtree.HashTree}) level by level: first the roots of all
 * partitions they share, in one message, then the leaves of those that differ, then the versions of
 * the rows below, then the rows themselves, both ways (the paper, section 4.7). The node that
 * begins an exchange drives it ({@code Exchange}, {@code PartitionExchange}); the other only
 * answers ({@code Comparer}). Whether a replica is current depends on what its node has exchanged,
 * and with whom ({@code ShardSyncState}).
 *
 * <p>A replica that needs all rows of a peer ({@code FullCopies}) first fetches them as a stream of
 * pages, from a cursor that survives a restart ({@code CursorSaver}).
 *
 * <p>{@code InSyncRule}, {@code Exchanged} and {@code LeafRanges} decide, without ports or time of
 * their own.
 *
 * <p>An exchange works on up to four partitions at once. Each takes on the heap at most a 512 KB
 * page of the peer's rows, 32 rows of up to 256 KB on their way to the peer, and one large row in
 * either direction ({@code LargeRowExchange}). Large rows come last. One that finds no memory is
 * left to the next exchange: the partition does not count as exchanged then, but all of its other
 * rows have been.
 *
 * <p>Each shard has its own exchanges ({@code RepairShard}) and knows which of its replicas are
 * current. {@link io.cartwheel.cluster.antientropy.ReplicaSyncState} and {@link
 * io.cartwheel.cluster.antientropy.AntiEntropy} are those of the node: coordinators ask the one, an
 * administrator the other ({@link io.cartwheel.cluster.antientropy.RepairView}).
 *
 * <p>May import {@code stream}, {@code shard}, {@code replica}, {@code membership} and the floors
 * below. Start with {@link io.cartwheel.cluster.antientropy.RepairShard}, then {@code Exchange}.
 */
package io.cartwheel.cluster.antientropy;

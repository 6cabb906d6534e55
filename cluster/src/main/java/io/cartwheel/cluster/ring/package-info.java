/**
 * Where a key lives: positions, partitions, the claim that places nodes on the ring, preference
 * lists, and the partition table, which records the result ({@code Planner}). Pure values and
 * functions.
 *
 * <p>What the table means for a key, only {@link io.cartwheel.cluster.ring.Owners} says: who keeps
 * it, who stands in, and whose word counts while a partition moves. How many of them a read or a
 * write needs, only {@link io.cartwheel.cluster.ring.QuorumPolicy} says.
 *
 * <p>A key names a row. Rows are stored and sent in entries, each with its {@link
 * io.cartwheel.cluster.ring.EntryId}, and ranges of entries lie between two {@link
 * io.cartwheel.cluster.ring.StorageKey}s.
 *
 * <p>May import {@code environment} and nothing else of Cartwheel. Start with {@link
 * io.cartwheel.cluster.ring.Position}, then {@link io.cartwheel.cluster.ring.Owners}.
 */
package io.cartwheel.cluster.ring;

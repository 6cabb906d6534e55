/**
 * The storage engine that all shards share: access from I/O threads, syncs, free space and
 * compaction, and the identity of the data directory ({@code NodeStore}). The first failure of the
 * engine stops the node.
 *
 * <p>Imports no other package of {@code replica}. Start with {@code Disk}.
 */
package io.cartwheel.cluster.replica.rows.disk;

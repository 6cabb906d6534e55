/**
 * The row cache of a shard. {@code RecordCache} keeps recently used rows as bytes in a few large
 * arrays, and {@code VersionTable} keeps the versions of evicted rows, so that overwriting them
 * needs no disk read. Rows with large values are objects in the node's {@code LargeRowCache}.
 *
 * <p>Imports no other package of {@code replica}. Start with {@code RowCache}.
 */
package io.cartwheel.cluster.replica.rows.cache;

/**
 * The rows of this node: reads, staged writes, one commit per turn, and the local fields that no
 * merge carries. A row here is what one entry holds ({@link io.cartwheel.cluster.ring.EntryId});
 * for a string, that is all of it.
 *
 * <p>A shard's {@link io.cartwheel.cluster.replica.rows.RowStore} is the entry. Its {@code
 * RowLookup} finds rows in the {@code cache}, or has them read ({@code load}). The store stages
 * what a loop iteration changes, and writes that as one batch ({@code commit}) to the engine that
 * all shards share ({@code disk}).
 *
 * <p>Where peers' bytes wait, and what limits them. Counts apply to each shard; budgets ({@code
 * RowLimits}) are shared by all shards:
 *
 * <table>
 * <caption>Bytes that wait</caption>
 * <tr><th>where</th><th>bound</th><th>past it</th></tr>
 * <tr><td>reads and merges that wait for cold rows: {@code ColdRows}</td>
 *     <td>{@code waiting}; for merges also the budget {@code merges}</td><td>Overloaded</td></tr>
 * <tr><td>merges until their commit, even while the engine stalls, and the rows they have staged:
 *     {@code PeerUpdates}</td>
 *     <td>the budget {@code merges}; {@code WriteStall}'s milliseconds</td><td>Overloaded</td></tr>
 * <tr><td>rows that were read, until the loop takes them</td>
 *     <td>the budget {@code loaded}, and one row for each thread that reads; see {@code ShortRows}</td>
 *     <td>read again later</td></tr>
 * <tr><td>recently used rows: {@code RecordCache}, and without their values {@code VersionTable}</td>
 *     <td>{@code row-cache-size}</td><td>the oldest go</td></tr>
 * <tr><td>which rows there are: {@code StoredIds}</td>
 *     <td>an eighth of it</td><td>more searches in vain</td></tr>
 * <tr><td>which keys have an index: {@code StoredIndexes}</td>
 *     <td>a 64th of it, twice while it is rebuilt</td><td>more searches in vain</td></tr>
 * </table>
 *
 * <p>If the engine takes no writes, {@code WriteStall} gives it a few milliseconds; after that,
 * peers' updates are refused. I/O threads take whatever these limits let through. While the disk is
 * low on space ({@link io.cartwheel.cluster.replica.rows.disk.FreeSpace}), merges that bring values
 * are refused.
 *
 * <p>May import {@code message}, the floor below, and {@code io.cartwheel.storage}; nothing else of
 * {@code replica}. Start with {@code RowStore}, then {@code Disk}.
 */
package io.cartwheel.cluster.replica.rows;

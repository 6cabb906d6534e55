/**
 * This node as a replica. {@link io.cartwheel.cluster.replica.ReplicaShard} reads, merges and lists
 * the rows of its shard for coordinators, and {@code PeerMerges} takes the rows that peers send.
 * The subpackages store the rows ({@code rows}, {@code elements}) and what follows each change of
 * them ({@code hints}, {@code hashtree}, {@code count}, {@code expiry}, {@code eviction}).
 *
 * <p>Where peers' bytes wait, and what limits them, besides what {@code rows} holds:
 *
 * <table>
 * <caption>Bytes that wait</caption>
 * <tr><th>where</th><th>bound</th><th>past it</th></tr>
 * <tr><td>pages and comparisons: {@code RowPage}, {@code RowComparison}</td>
 *     <td>64 pages of 1 MB; 8 comparisons of 512 KB</td><td>Overloaded</td></tr>
 * <tr><td>rows that hints name, on the heap and on the disk: {@code HintBudget}</td>
 *     <td>{@code hints.max-bytes}</td><td>no hint; a foreign row: Overloaded</td></tr>
 * </table>
 *
 * <p>The node's own coordinator and its exchanges limit themselves.
 *
 * <p>May import {@code shard}, the floors below, and {@code io.cartwheel.storage}. Start with
 * {@code ReplicaShard}; {@link io.cartwheel.cluster.replica.ReplicaService} makes one for each
 * shard, with all that belongs to it.
 */
package io.cartwheel.cluster.replica;

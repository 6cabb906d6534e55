/**
 * This node as a replica. Two parts of each shard answer from the rows: {@link
 * io.cartwheel.cluster.replica.ReplicaShard} reads, merges and lists those of its shard for
 * coordinators; {@code LiveKeys} counts the keys of the whole node, or draws one. {@code Hints}
 * with their {@code HintTable}, {@code HashTrees} and {@code LiveCounts} are kept beside the rows,
 * and follow every change. Peers' rows come in through {@code PeerMerges}.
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

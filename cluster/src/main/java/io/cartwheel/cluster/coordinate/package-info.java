/**
 * Coordination of reads and writes: N/R/W quorums, versions-only second reads, forwarding, retry,
 * read repair, deadlines. Here is what joins it together: {@link
 * io.cartwheel.cluster.coordinate.ServingCoordinator} lets a request in, {@link
 * io.cartwheel.cluster.coordinate.ShardedCoordinator} finds its shard, and {@link
 * io.cartwheel.cluster.coordinate.CoordinatorShard} begins it. The work is done in {@code read},
 * {@code write}, {@code walk} and {@code transaction}, on top of {@code operation}. In each, pure
 * classes make the decisions, and the operations around them send messages and set timers.
 *
 * <p>May import {@code request}, {@code shard} and the floors below; not {@code replica} or {@code
 * membership}: what it needs from them comes in through the ports of {@code shard}.
 */
package io.cartwheel.cluster.coordinate;

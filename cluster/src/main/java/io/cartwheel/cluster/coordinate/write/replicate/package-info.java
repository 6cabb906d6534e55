/**
 * Replicates executed writes, and acknowledges them. A {@code Mutation} has the rows of one step,
 * {@code Replication} sends them to owners and fallbacks, {@code AckTracker} knows who has stored
 * them, and {@link io.cartwheel.cluster.coordinate.write.replicate.ReplicatedWrites} answers each
 * write when its quorum is met.
 *
 * <p>May import {@code write} and {@code operation}. Start with {@code ReplicatedWrites}.
 */
package io.cartwheel.cluster.coordinate.write.replicate;

/**
 * What a data directory remembers of its cluster, and what that means for a start: whose it is
 * ({@code DirectoryOwner}), the ring ({@code PersistedRingState}, written by {@code RingNotes}),
 * the cluster version ({@code VersionStore}), and the counter that gives an old copy away ({@code
 * CounterHistory}).
 *
 * <p>A checkpoint does not inherit its cluster: {@code Restore} decides whether it rejoins the
 * original or forms a new one with other copies.
 *
 * <p>Imports nothing else of {@code membership}. Start with {@link
 * io.cartwheel.cluster.membership.stored.PersistedRingState}.
 */
package io.cartwheel.cluster.membership.stored;

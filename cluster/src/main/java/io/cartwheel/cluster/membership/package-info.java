/**
 * Who is there and who is alive: which peers are admitted, how a cluster gets its id and first
 * partition table, and which peers can be reached now.
 *
 * <p>Three classes decide, without ports or time of their own: {@code Members} (names, addresses,
 * data directories), {@code ClusterBootstrap} (seeds, first table, tables of peers) and {@code
 * Reachability} (connections, heartbeats, own pauses). {@code MembershipParts} assembles them,
 * {@code MembershipEvents} passes events to them, and {@code Liveness} runs the heartbeats. {@code
 * RingGossip} stores what they decide, and the nodes tell each other through it. {@code Views} sums
 * up what is known, and the shards see that through {@code MemberRing} and {@code MemberHealth}.
 * {@code MembershipLog} tells the operator.
 *
 * <p>{@code PeerGate} keeps out nodes of other clusters. A checkpoint does not inherit its cluster:
 * {@code Restore} decides whether it rejoins the original or forms a new one with other copies.
 *
 * <p>May import {@code shard}, {@code time}, {@code transport}'s port and the floors below. Start
 * with {@link io.cartwheel.cluster.membership.Membership}.
 */
package io.cartwheel.cluster.membership;

/**
 * What a node concludes from its peers' heartbeats. Failure detection is local, so two nodes may
 * judge a third differently.
 *
 * <p>{@code Reachability} decides who can be reached, from connections, heartbeats and this node's
 * own pauses. {@code DeafPeers}, {@code SlowPeers} and {@code StallWindow} find the peers that fail
 * only in part, and {@code ReturnedPeers} those that may still be cold. {@code MutualContacts} and
 * {@code MemberContacts} tell whom the others can reach. {@code Heartbeats} also carry what a
 * member holds for others and whether it takes writes ({@code PeerReports}), from which {@code
 * Convergence} knows when no old row can come back.
 *
 * <p>May import {@code gossip} and {@code stored}. Start with {@link
 * io.cartwheel.cluster.membership.health.Reachability}.
 */
package io.cartwheel.cluster.membership.health;

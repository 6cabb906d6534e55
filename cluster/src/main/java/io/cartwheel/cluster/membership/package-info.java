/**
 * Who is there and who is alive: which peers are admitted, how a cluster gets its id and first
 * partition table, and which peers can be reached now.
 *
 * <p>The protocols are in five subpackages, each of which may import those before it: {@code
 * stored} (what the data directory remembers), {@code gossip} (members, table and cluster version),
 * {@code health} (failure detection), {@code lease} (gateways) and {@code settings} (keyspaces and
 * shared settings).
 *
 * <p>This package joins them. {@code MembershipParts} assembles the protocols, {@code
 * MembershipEvents} passes events to them, and {@code Liveness} runs the heartbeats. {@code Views}
 * sums up what is known, and the shards see that through {@code MemberRing} and {@code
 * MemberHealth}. {@code MembershipLog} tells the operator. {@code PeerGate} keeps out nodes of
 * other clusters, and {@code CopyDetector} notices an old copy of this node's directory. {@code
 * AutoJoin} admits waiting nodes, by the rules of {@code DirectChange}. {@code VersionRaise} holds
 * a node with an older directory back until {@code RaiseRule} lets it serve.
 *
 * <p>May import {@code shard}, {@code time}, {@code transport}'s port and the floors below. Start
 * with {@link io.cartwheel.cluster.membership.Membership}.
 */
package io.cartwheel.cluster.membership;

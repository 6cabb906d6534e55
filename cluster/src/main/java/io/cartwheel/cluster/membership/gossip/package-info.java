/**
 * How the nodes agree on the members, the partition table and the cluster version.
 *
 * <p>Two classes decide, without ports or time of their own: {@code Members} (names, addresses,
 * data directories) and {@code ClusterBootstrap} (seeds, first table, tables of peers). {@code
 * RingGossip} stores what they decide, and the nodes tell each other through it, comparing a {@code
 * RingDigest} first. {@code VersionAgreement} raises the cluster version. A {@code MembershipView}
 * is what a node knows at one moment.
 *
 * <p>May import {@code stored}. Start with {@link
 * io.cartwheel.cluster.membership.gossip.ClusterBootstrap}.
 */
package io.cartwheel.cluster.membership.gossip;

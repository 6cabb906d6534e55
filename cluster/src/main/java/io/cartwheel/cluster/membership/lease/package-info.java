/**
 * The leases under which a node outside the ring serves clients. {@code OwnLease} is the gateway's
 * side, and {@code GrantedLeases} the members'. A gateway that has lost its lease lets commands
 * wait for a {@code LeaseGrace}, and restarts if another cluster has taken the place of its own
 * ({@code ReplacementDetector}). A member's {@code GatewayRoster} remembers the gateways that are
 * lost. See {@code docs/internals/gateways.md}.
 *
 * <p>May import {@code health}, {@code gossip} and {@code stored}. Start with {@link
 * io.cartwheel.cluster.membership.lease.OwnLease}.
 */
package io.cartwheel.cluster.membership.lease;

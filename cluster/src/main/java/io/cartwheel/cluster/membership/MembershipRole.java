package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.membership.gossip.ClusterBootstrap;
import io.cartwheel.cluster.membership.gossip.FirstRing;
import io.cartwheel.cluster.membership.gossip.FoundingGuard;
import io.cartwheel.cluster.membership.gossip.RingGossip;
import io.cartwheel.cluster.membership.health.MemberContacts;
import io.cartwheel.cluster.membership.lease.GrantedLeases;
import io.cartwheel.cluster.membership.lease.Leases;
import io.cartwheel.cluster.membership.lease.OwnLease;
import io.cartwheel.cluster.membership.lease.ReplacementDetector;
import io.cartwheel.cluster.membership.settings.ConfiguredKeyspaces;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The parts of membership that a member and a gateway each have in their own way. */
@NullMarked
public interface MembershipRole {
  FirstRing firstRing(NodeName self, FoundingGuard guard);

  /** Whether the node keeps a link to the node with this seat. */
  boolean dials(MemberState seat);

  ConfiguredKeyspaces configuredKeyspaces(
      FileKeyspaces file, ClusterBootstrap bootstrap, RingGossip.Host host);

  /** Why the node cannot take part in such keyspaces with its engine, or null. */
  @Nullable String refusalOfEngine(Keyspaces keyspaces, boolean isDurable);

  /**
   * @param knowsSettings whether the node has heard the members' keyspaces and settings
   */
  Leases leases(
      NodeName self,
      RingGossip.Host host,
      GrantedLeases granted,
      BooleanSupplier knowsSettings,
      OwnLease.Timing timing);

  MemberContacts contacts();

  GateRules gateRules(ReplacementDetector replacement);

  /** Adds to the ring what the node knows of it from elsewhere; returns whether that was news. */
  boolean addToRing(ClusterBootstrap bootstrap);
}

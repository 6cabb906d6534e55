package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.membership.gossip.ClusterBootstrap;
import io.cartwheel.cluster.membership.gossip.FirstRing;
import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.gossip.FoundingGuard;
import io.cartwheel.cluster.membership.gossip.RingGossip;
import io.cartwheel.cluster.membership.health.MemberContacts;
import io.cartwheel.cluster.membership.health.ReportedContacts;
import io.cartwheel.cluster.membership.lease.GrantedLeases;
import io.cartwheel.cluster.membership.lease.Leases;
import io.cartwheel.cluster.membership.lease.OwnLease;
import io.cartwheel.cluster.membership.lease.ReplacementDetector;
import io.cartwheel.cluster.membership.settings.ConfiguredKeyspaces;
import io.cartwheel.cluster.membership.settings.GatewayKeyspaces;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A gateway follows the members' ring, and serves under their leases.
 *
 * @param former null unless the gateway takes the place of a member that has left
 * @param duties not asked before the node starts
 */
@NullMarked
public record GatewayRole(@Nullable FormerSeat former, Supplier<OwnLease.Duties> duties)
    implements MembershipRole {
  @Override
  public FirstRing firstRing(NodeName self, FoundingGuard guard) {
    return FirstRing.FROM_ANY_MEMBER;
  }

  /** A gateway refuses a node without a ring, so it cannot watch one that waits. */
  @Override
  public boolean dials(MemberState seat) {
    return seat.isMember();
  }

  @Override
  public ConfiguredKeyspaces configuredKeyspaces(
      FileKeyspaces file, ClusterBootstrap bootstrap, RingGossip.Host host) {
    return new GatewayKeyspaces(file.withEventualDefaults(), host);
  }

  @Override
  public @Nullable String refusalOfEngine(Keyspaces keyspaces, boolean isDurable) {
    return null;
  }

  @Override
  public Leases leases(
      NodeName self,
      RingGossip.Host host,
      GrantedLeases granted,
      BooleanSupplier knowsSettings,
      OwnLease.Timing timing) {
    return new OwnLease(duties, granted, host, knowsSettings, timing);
  }

  @Override
  public MemberContacts contacts() {
    return new ReportedContacts();
  }

  @Override
  public GateRules gateRules(ReplacementDetector replacement) {
    return new Rules(replacement);
  }

  @Override
  public boolean addToRing(ClusterBootstrap bootstrap) {
    return former != null && bootstrap.onFormerSeat(former);
  }

  private record Rules(ReplacementDetector replacement) implements GateRules {
    @Override
    public @Nullable String refuse(Member peer, ClusterIdentity theirs) {
      return replacement.onHandshake(peer, theirs);
    }

    @Override
    public boolean admitsEmptyNodes() {
      return false;
    }

    @Override
    public boolean adoptsAtOnce() {
      return true;
    }
  }
}

package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.membership.gossip.ClusterBootstrap;
import io.cartwheel.cluster.membership.gossip.FirstRing;
import io.cartwheel.cluster.membership.gossip.Founding;
import io.cartwheel.cluster.membership.gossip.FoundingGuard;
import io.cartwheel.cluster.membership.gossip.RingGossip;
import io.cartwheel.cluster.membership.health.MemberContacts;
import io.cartwheel.cluster.membership.lease.GrantedLeases;
import io.cartwheel.cluster.membership.lease.Leases;
import io.cartwheel.cluster.membership.lease.MemberLeases;
import io.cartwheel.cluster.membership.lease.OwnLease;
import io.cartwheel.cluster.membership.lease.ReplacementDetector;
import io.cartwheel.cluster.membership.settings.ConfiguredKeyspaces;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.KeyspaceCheck;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A member has a seat in the ring, or waits for one. */
@NullMarked
public record MemberRole() implements MembershipRole, GateRules {
  @Override
  public FirstRing firstRing(NodeName self, FoundingGuard guard) {
    return new Founding(self, guard);
  }

  /** A node that waits to join is dialled to see whether it still runs. */
  @Override
  public boolean dials(MemberState seat) {
    return seat.isMember() || seat.status() == MemberState.Status.WAITING;
  }

  @Override
  public ConfiguredKeyspaces configuredKeyspaces(
      FileKeyspaces file, ClusterBootstrap bootstrap, RingGossip.Host host) {
    return () -> file.under(bootstrap.keyspaces().defaults());
  }

  @Override
  public @Nullable String refusalOfEngine(Keyspaces keyspaces, boolean isDurable) {
    return KeyspaceCheck.ofEngine(keyspaces, isDurable);
  }

  @Override
  public Leases leases(
      NodeName self,
      RingGossip.Host host,
      GrantedLeases granted,
      BooleanSupplier knowsSettings,
      OwnLease.Timing timing) {
    return new MemberLeases(self, host, granted);
  }

  @Override
  public MemberContacts contacts() {
    return MemberContacts.NONE;
  }

  @Override
  public GateRules gateRules(ReplacementDetector replacement) {
    return this;
  }

  @Override
  public boolean addToRing(ClusterBootstrap bootstrap) {
    return false;
  }

  @Override
  public @Nullable String refuse(Member peer, ClusterIdentity theirs) {
    return null;
  }

  @Override
  public boolean admitsEmptyNodes() {
    return true;
  }

  @Override
  public boolean adoptsAtOnce() {
    return false;
  }
}

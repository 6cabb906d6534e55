package io.cartwheel.cluster.membership.lease;

import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.membership.gossip.RingGossip;
import io.cartwheel.cluster.membership.health.LocalHealth;
import io.cartwheel.cluster.membership.health.PeerReports;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A member's side of the gateways' leases; {@link OwnLease} is the other. A member that has left
 * the ring counts as a gateway until it has stopped.
 *
 * <p>A gateway's heartbeat asks for a lease, and this member's heartbeat grants it. A lease belongs
 * to one link, and ends with it. The member takes a gateway's requests only under a lease, and
 * waits only for gateways that have one. On the control loop, unless a method says otherwise.
 */
@NullMarked
public final class GrantedLeases {
  /** A lease lasts for so many heartbeat timeouts. */
  public static final int LEASE_TIMEOUTS = 3;

  /**
   * A gateway whose requests never end may hold up a change of keyspaces for this long. That is
   * twice the longest wait for a lock.
   */
  private static final long MAX_LAG_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** Far longer than the messages of a closed link take to pass the shards. */
  private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * @param currentNanos when the holder was last up to date with the keyspaces
   * @param knowsRing whether the holder had a partition table at its last heartbeat
   */
  private record Lease(long renewedNanos, long currentNanos, boolean knowsRing) {}

  private final NodeName self;
  private final RingGossip.Host host;
  private final PeerReports reports;
  private final LocalHealth health;
  private final long leaseNanos;
  private final SortedMap<NodeName, Member> connected = new TreeMap<>();

  /** Members have entries too, so that one which leaves is heard until it has stopped. */
  private final SortedMap<NodeName, Lease> leases = new TreeMap<>();

  /** When the gateways that are not forgotten yet have lost their links. */
  private final Map<NodeName, Long> departedNanos = new TreeMap<>();

  private final GatewayRoster roster = new GatewayRoster();

  private boolean isSuspended;
  private volatile List<Member> holders = List.of();
  private volatile NodeNames fenced = NodeNames.NONE;

  public GrantedLeases(
      NodeName self,
      RingGossip.Host host,
      PeerReports reports,
      LocalHealth health,
      long timeoutNanos) {
    this.self = self;
    this.host = host;
    this.reports = reports;
    this.health = health;
    this.leaseNanos = LEASE_TIMEOUTS * timeoutNanos;
  }

  /** The gateways that hold a lease, silent ones too; from any thread. */
  public List<Member> holders() {
    return holders;
  }

  /** From any thread. */
  public GatewayRoster roster() {
    return roster;
  }

  /** A holder that does not answer, and may yet wake with old rows; from any thread. */
  public Optional<NodeName> silentHolder() {
    NodeNames reachable = host.view().gateways();
    return holders.stream().map(Member::name).filter(name -> !reachable.contains(name)).findFirst();
  }

  /** Whether the peer is a gateway without a lease, whose requests are dropped; from any thread. */
  public boolean isFenced(NodeName peer) {
    return fenced.contains(peer);
  }

  /** While suspended, leases are renewed, but no new one begins. */
  public void suspendGrants(boolean suspends) {
    isSuspended = suspends;
  }

  /** Ends a lease by closing its link. */
  public void revoke(NodeName gateway, String reason) {
    host.disconnect(gateway, reason);
  }

  /** Whether no holder runs a request from before this step; from any thread. */
  public boolean haveAcknowledged(KeyspaceChange step) {
    return holders.stream().allMatch(holder -> hasAcknowledged(holder.name(), step));
  }

  private boolean hasAcknowledged(NodeName gateway, KeyspaceChange step) {
    Control.KeyspaceReport report = reports.keyspacesOf(gateway);
    return report != null && report.isOf(step) && report.partitionsLeft() == 0;
  }

  public boolean hasLease(NodeName peer) {
    return leases.containsKey(peer);
  }

  /** Whether the peer was started as a gateway, and so has no seat in the ring. */
  public boolean isSeatless(NodeName peer) {
    Member known = connected.get(peer);
    return known != null && known.isGateway();
  }

  void onConnected(Member peer) {
    connected.put(peer.name(), peer);
    leases.remove(peer.name());
    departedNanos.remove(peer.name());
    publish();
  }

  void onDisconnected(NodeName peer, long nowNanos) {
    if (isSeatless(peer)) {
      departedNanos.put(peer, nowNanos);
      Lease lease = leases.get(peer);
      long heardNanos = lease == null ? nowNanos : lease.renewedNanos;
      roster.onDisconnected(peer, reports.isStopping(peer), heardNanos, nowNanos);
    }
    connected.remove(peer);
    leases.remove(peer);
    publish();
  }

  /**
   * A heartbeat has come, and is among the reports. Returns whether a gateway's lease has begun.
   */
  public boolean onHeartbeat(NodeName peer, long nowNanos) {
    MembershipView view = host.view();
    if (!connected.containsKey(peer) || !view.hasMember(self)) {
      return false;
    }
    Lease before = leases.get(peer);
    boolean isMember = view.hasMember(peer);
    boolean isCurrent = isMember || hasAcknowledged(peer, view.keyspaceChange());
    boolean knowsRing = reports.keyspacesOf(peer) != null;
    if (before != null) {
      leases.put(peer, new Lease(nowNanos, isCurrent ? nowNanos : before.currentNanos, knowsRing));
    } else if (isMember || (isCurrent && !isSuspended)) {
      leases.put(peer, new Lease(nowNanos, nowNanos, knowsRing));
      publish();
      return !isMember;
    }
    return false;
  }

  /**
   * Enters the holder of a new lease in the roster, unless it is a former member.
   *
   * @param observedAddress as {@link io.cartwheel.cluster.transport.Network.Links#observedAddress}
   */
  public void onLeaseBegun(NodeName peer, @Nullable String observedAddress, long nowNanos) {
    Member holder = Objects.requireNonNull(connected.get(peer));
    if (holder.isGateway()) {
      String peerAddress = Objects.requireNonNullElse(observedAddress, holder.peerAddress());
      roster.onLeaseBegun(peer, peerAddress, holder.respAddress(), nowNanos);
    }
  }

  /** Ends the leases that have run out, and returns the gateways that are to be forgotten. */
  public List<NodeName> onTick(long nowNanos) {
    roster.onTick(nowNanos);
    for (Member holder : holders) {
      Lease lease = Objects.requireNonNull(leases.get(holder.name()));
      // Only the failure detector can tell the holder's silence from a pause of this node.
      if (!host.view().gateways().contains(holder.name())
          && health.discount(nowNanos - lease.renewedNanos) > leaseNanos) {
        revoke(holder.name(), "its lease has run out");
      } else if (!lease.knowsRing) {
        // An empty node that was removed serves nobody, and can acknowledge no change of keyspaces.
        revoke(holder.name(), "it was removed before it had learned the ring");
      } else if (lease.renewedNanos - lease.currentNanos > MAX_LAG_NANOS) {
        revoke(holder.name(), "it holds up a change of the keyspaces");
      }
    }
    List<NodeName> forgotten =
        departedNanos.entrySet().stream()
            .filter(departed -> nowNanos - departed.getValue() > FORGET_NANOS)
            .map(Map.Entry::getKey)
            .toList();
    if (!forgotten.isEmpty()) {
      forgotten.forEach(departedNanos::remove);
      publish();
    }
    return forgotten;
  }

  /** Brings what other threads read up to date, also after a change of the members. */
  void publish() {
    MembershipView view = host.view();
    Set<NodeName> unleased = new TreeSet<>(departedNanos.keySet());

    connected.keySet().stream().filter(this::isSeatless).forEach(unleased::add);
    view.seats().stream()
        .filter(seat -> seat.status() == MemberState.Status.GONE)
        .forEach(seat -> unleased.add(seat.name()));
    unleased.removeAll(leases.keySet());
    holders =
        connected.values().stream()
            .filter(peer -> hasLease(peer.name()) && !view.hasMember(peer.name()))
            .toList();
    fenced = new NodeNames(unleased);
  }
}

package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.membership.gossip.ClusterBootstrap;
import io.cartwheel.cluster.membership.gossip.FirstRing;
import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.gossip.Members;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.membership.gossip.RingGossip;
import io.cartwheel.cluster.membership.gossip.VersionAgreement;
import io.cartwheel.cluster.membership.health.Heartbeats;
import io.cartwheel.cluster.membership.lease.Leases;
import io.cartwheel.cluster.membership.settings.ConfiguredKeyspaces;
import io.cartwheel.cluster.membership.settings.KeyspaceAgreement;
import io.cartwheel.cluster.membership.settings.KeyspaceProposals;
import io.cartwheel.cluster.membership.settings.MemberProfiles;
import io.cartwheel.cluster.membership.settings.MemberSettings;
import io.cartwheel.cluster.membership.settings.SettingsOffer;
import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.transport.Network;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the rest of the node sees of the protocols of membership: {@link ClusterBootstrap}, {@link
 * RingGossip}, {@link Liveness}, and the agreements on keyspaces and versions. On the control loop,
 * unless a method says otherwise.
 */
public final class Membership {
  private final MembershipParts parts;
  private final MembershipEvents events;
  private final DirectChange directChange;

  /**
   * @param memory of a directory whose ring has as many partitions as the settings say
   * @param restore has claimed the directory
   * @throws StartRefusedException if a later version has written the memory
   */
  public Membership(
      MembershipRole role,
      MembershipSettings settings,
      Member self,
      Memory memory,
      Restore restore,
      EventLoop loop,
      MembershipPorts machine) {
    this.parts = new MembershipParts(role, settings, self, memory, restore, loop, machine);
    this.directChange = new DirectChange(parts);
    this.events =
        new MembershipEvents(
            parts, settings.autoJoins() ? new AutoJoin(parts, directChange) : null);
  }

  /** Where the start and the transport's events enter. */
  public MembershipEvents events() {
    return events;
  }

  /** Whether the node has an older data directory, and does not serve yet; from any thread. */
  public boolean awaitsRaise() {
    return parts.raise.isPending();
  }

  /** The members that hold up that raise; from any thread. */
  public List<NodeName> awaitedByRaise() {
    return parts.raise.awaited();
  }

  /**
   * Dials the members only to learn their releases, and makes the {@link VersionRaise}.
   *
   * @param startServices run on an I/O thread afterwards
   */
  public void raiseVersion(Network.Links opened, Runnable startServices) {
    parts.links.open(opened);
    parts.addresses.dialAll(opened);
    parts.raise.start(startServices);
  }

  /** What is known now; from any thread. */
  public MembershipView view() {
    return parts.views.current();
  }

  /** As {@link Network.Links#refusedPeers}; from any thread. */
  public List<RefusedPeer> refusedPeers() {
    return parts.links.isOpen() ? parts.links.opened().refusedPeers() : List.of();
  }

  /** As {@link Network.Links#refusals}; from any thread. */
  public List<String> refusals() {
    return parts.links.isOpen() ? parts.links.opened().refusals() : List.of();
  }

  /**
   * The nodes that announce one of this node's seeds, or have answered at one and not moved since;
   * from any thread.
   */
  public List<NodeName> seedNodes() {
    Set<String> addresses = new TreeSet<>(parts.settings.seeds());
    parts.bootstrap.answeredAtSeeds().forEach(node -> addresses.add(node.peerAddress()));
    return view().seats().stream()
        .filter(seat -> addresses.contains(seat.member().peerAddress()))
        .map(MemberState::name)
        .toList();
  }

  /** As {@link FirstRing#mayBeFounder}. */
  public boolean mayBeFounder() {
    return parts.firstRing.mayBeFounder();
  }

  /** As {@link FirstRing#hasMetFounder}. */
  public boolean hasMetFounder() {
    return parts.firstRing.hasMetFounder();
  }

  /** Decides which peers may connect. */
  public Network.Gate gate() {
    return parts.gate;
  }

  /** Admits no new node while the condition holds, which is asked on the control loop. */
  public void keepOutPeersWhile(BooleanSupplier hasPasswordButNoSecret) {
    parts.gate.keepOutPeersWhile(hasPasswordButNoSecret);
  }

  boolean isConverged() {
    return parts.convergence.hasLasted();
  }

  Completeness completeness() {
    return parts.horizon.in(view());
  }

  /** As {@link io.cartwheel.cluster.membership.health.SyncHorizon#receivedTime}. */
  long reportedReceivedTime() {
    return parts.horizon.receivedTime();
  }

  /** Who is alive. */
  public Liveness liveness() {
    return parts.liveness;
  }

  /** As {@link ConfiguredKeyspaces}; from any thread. */
  public Keyspaces configuredKeyspaces() {
    return parts.configured.get();
  }

  public Leases leases() {
    return parts.leases;
  }

  /** How the members change their keyspaces together. */
  public KeyspaceAgreement keyspaces() {
    return parts.keyspaces;
  }

  public KeyspaceProposals keyspaceProposals() {
    return parts.proposals;
  }

  /** How the members raise the cluster version together. */
  public VersionAgreement versions() {
    return parts.versions;
  }

  /** The members' engines and cluster-wide settings. */
  public MemberSettings memberSettings() {
    return parts.memberSettings;
  }

  public SettingsOffer settingsOffer() {
    return parts.offer;
  }

  public MemberProfiles memberProfiles() {
    return parts.profiles;
  }

  /** What the members tell of themselves. */
  public Heartbeats heartbeats() {
    return parts.heartbeats;
  }

  /** How far the present moves are; from any thread. */
  public MoveProgress progress() {
    return parts.progress;
  }

  /** Who is to be in the ring, and who owns what; on the control loop. */
  RingGossip gossip() {
    return parts.gossip;
  }

  /**
   * An administrator's word about a node that is known; on the control loop.
   *
   * @param done run once it is on the disk
   */
  public void say(MemberState state, Runnable done) {
    parts.gossip.say(state, done);
  }

  /**
   * Makes all that is planned so, and plans where the partitions go; on the control loop.
   *
   * @param done run once it is on the disk
   */
  public void commit(Runnable done) {
    parts.gossip.commit(done);
  }

  /**
   * Has this member begin to leave, unless it has already; on the control loop, and only with a
   * ring.
   *
   * @param done told why not, or null once it is on the disk
   */
  public void retire(Consumer<@Nullable String> done) {
    directChange.retire(done);
  }

  /** Null unless the stored ring says that this node has left it; before the start. */
  public @Nullable FormerSeat formerSeat() {
    return parts.bootstrap.formerSeat();
  }

  /** As {@link Members#directoryOf}; from any thread. */
  long directoryOf(NodeName node) {
    return parts.members.directoryOf(node);
  }

  Machines machines() {
    return parts.machines;
  }

  public Member self() {
    return parts.members.self();
  }

  String rack() {
    return parts.members.self().rack();
  }
}

package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.membership.gossip.DialledAddresses;
import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.cluster.membership.gossip.FoundingGuard;
import io.cartwheel.cluster.membership.health.HeldForOthers;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Control.AskTable;
import io.cartwheel.cluster.message.Control.Heartbeat;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.Network;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Routes the transport's events, the peers' messages and the heartbeat's ticks to the protocols of
 * membership. On the control loop.
 */
@NullMarked
public final class MembershipEvents {
  private final MembershipParts parts;
  private final @Nullable AutoJoin autoJoin;
  private final ConcurrentLeaves leaves;
  private final Departure departure;

  /** Set by {@link #start}. */
  @SuppressWarnings("NullAway.Init")
  private HeldForOthers held;

  MembershipEvents(MembershipParts parts, @Nullable AutoJoin autoJoin) {
    this.parts = parts;
    this.autoJoin = autoJoin;
    this.leaves = new ConcurrentLeaves(parts);
    this.departure = new Departure(parts, () -> autoJoin != null && autoJoin.isToReturn());
  }

  /**
   * Dials the peers and begins to tick.
   *
   * @param opened the links of this node, on which nothing has been dialled
   * @param held what this node holds for others, for its heartbeats
   */
  public void start(Network.Links opened, MembershipListener listener, HeldForOthers held) {
    parts.links.open(opened);
    parts.liveness.start(listener, held);
    parts.listener = listener;
    this.held = held;
    if (parts.bootstrap.table() == null) {
      if (autoJoin != null) {
        parts.loop.schedule(FoundingGuard.LISTEN_MILLIS, this::onListened);
      }
      formIfPossible();
    } else {
      if (parts.lacksKeyspaces) {
        parts.gossip.store(() -> {});
      }
      parts.leases.onRing();
      parts.keyspaces.onPublished();
      listener.onRing();
    }
    parts.addresses.dialAll(opened);
    tick();
  }

  /** As {@link io.cartwheel.cluster.transport.Transport.Listener#onResolved}. */
  public void onResolved(String name, List<String> found) {
    parts.bootstrap.onResolved(name, found);
    formIfPossible();
  }

  /** As {@link io.cartwheel.cluster.transport.Transport.Listener#onAnswered}. */
  public void onAnswered(String address, Member who) {
    if (parts.bootstrap.onAnswered(address, who)) {
      parts.gossip.onMet();
    }
    formIfPossible();
  }

  /** As {@link io.cartwheel.cluster.transport.Transport.Listener#onConnected}. */
  public void onConnected(Member peer) {
    Member before = parts.members.onConnected(peer);
    if (before != null) {
      parts.restore.onMemberConnected();
    }
    boolean hasLostData =
        before != null && before.hasAddresses() && before.dataId() != peer.dataId();
    if (hasLostData) {
      parts.log.onDiskLost(Objects.requireNonNull(before), peer);
      parts.heartbeats.reports().forget(peer.name());
    }
    parts.heartbeats.reports().onConnected(peer.name());
    parts.leases.onConnected(peer);
    if (!peer.isGateway()) {
      parts.gossip.change(() -> parts.bootstrap.onConnected(peer));
    }
    parts.links.send(peer.name(), parts.gossip.greeting());
    parts.memberSettings.onConnected(peer.name());
    parts.machines.onConnected(peer);
    parts.offer.onConnected(peer);
    parts.profiles.onLinkChanged(peer.name());
    parts.configured.onConnected(peer.name());
    parts.keyspaces.onConnected(peer.name());
    parts.liveness.onConnected(peer.name(), hasLostData);
    formIfPossible();
  }

  /** As {@link io.cartwheel.cluster.transport.Transport.Listener#onDisconnected}. */
  public void onDisconnected(NodeName peer) {
    parts.bootstrap.onDisconnected(peer);
    parts.leases.onDisconnected(peer, parts.clock.monotonicNanos());
    parts.liveness.onDisconnected(peer);
    parts.machines.onDisconnected(peer);
    parts.offer.onDisconnected(peer);
    parts.profiles.onLinkChanged(peer);
    formIfPossible();
  }

  /** A peer tells or asks something. */
  public void onMessage(NodeName from, Control message) {
    switch (message) {
      case Heartbeat heartbeat -> onHeartbeat(from, heartbeat);
      case Control.TellTable told -> {
        parts.keyspaces.checkEngine(told.keyspaces());
        onGossip(from, told);
        parts.proposals.onTable(from, told);
      }
      case AskTable _,
          Control.AskEntry _,
          Control.CompareRing _,
          Control.TellRing _,
          Control.TellRestore _ ->
          onGossip(from, message);
      case Control.AskConfigured _ -> onAskConfigured(from);
      case Control.TellConfigured told -> parts.configured.onTold(from, told);
      case Control.MissingPeers notice -> parts.liveness.onMissingPeers(from, notice);
      case Control.LostLocks _ -> parts.heartbeats.reports().onLostLocks(from);
      case Control.TellKeyspaces told -> parts.keyspaces.onTold(told);
      case Control.TellVersion told -> parts.versions.onTold(from, told);
      case Control.TellSettings told -> {
        parts.memberSettings.onTold(from, told);
        parts.profiles.review();
      }
      case Control.TellMachine told -> parts.machines.onTold(from, told);
      case Control.OfferSettings offer -> parts.profiles.onOffer(from, offer);
      case Control.SettingsReceived received -> parts.offer.onReceived(from, received);
      case Control.AskAddresses asked -> onAskAddresses(from, asked);
      case Control.TellAddresses told -> parts.addresses.onTold(told, parts.links.opened());
      case Control.OfDisk _, Control.OfBackup _ ->
          throw new IllegalArgumentException(message + " is not for membership");
    }
  }

  private void onHeartbeat(NodeName from, Heartbeat heartbeat) {
    parts.liveness.onHeartbeat(from, heartbeat);
    // A gateway has no news of the ring, and asks for what it lacks.
    if (!parts.leases.granted().isSeatless(from)) {
      parts.gossip.onDigest(from, heartbeat.ring());
    }
    parts.keyspaces.onReport(from, heartbeat.keyspaces());
    parts.proposals.resume();
  }

  private void onGossip(NodeName from, Control message) {
    parts.gossip.onMessage(from, message);
    parts.gossip.change(() -> parts.role.addToRing(parts.bootstrap));
    leaves.review();
    formIfPossible();
  }

  /** Without a ring this node does not know what its file means; the gateway asks again. */
  private void onAskConfigured(NodeName gateway) {
    if (parts.bootstrap.table() != null) {
      Keyspaces configured = parts.configured.get();
      boolean knowsTokens = Feature.TOKENS.isActiveAt(parts.versions.own().stored().active());
      parts.links.send(
          gateway,
          new Control.TellConfigured(knowsTokens ? configured : configured.withoutTokens()));
    }
  }

  private void onAskAddresses(NodeName from, Control.AskAddresses asked) {
    parts.links.send(
        from,
        DialledAddresses.answer(
            asked, parts.bootstrap.seats(), parts.reachability.connected(), parts.links.opened()));
  }

  /** Whether {@link MembershipListener#onLeaveDue} has been told. */
  public boolean isLeaveDue() {
    return departure.isDue();
  }

  /**
   * Gives up this member's seat, unless it has been given rows or partitions since its leave was
   * due.
   *
   * @param stored told once the ring is on the disk; null if the node is to start as a member again
   */
  public void completeLeave(Consumer<@Nullable FormerSeat> stored) {
    departure.complete(held, stored);
  }

  private void onListened() {
    parts.founding.onListened();
    formIfPossible();
  }

  private void formIfPossible() {
    if (parts.gossip.change(this::form)) {
      parts.log.onFormed(
          parts.bootstrap.identity(), parts.settings.partitions(), parts.bootstrap.members());
    } else if (parts.bootstrap.table() == null) {
      parts.views.publish();
    }
  }

  private boolean form() {
    boolean isFormed = parts.bootstrap.form();
    if (isFormed) {
      parts.versions.onFounding();
      parts.keyspaces.onFounding(parts.versions.firstVersion());
    }
    return isFormed;
  }

  private void tick() {
    long now = parts.clock.monotonicNanos();
    SortedSet<NodeName> connected = parts.reachability.connected();
    parts.liveness.onTick(now);
    parts.leases.granted().onTick(now).forEach(this::forget);
    for (NodeName peer : parts.bootstrap.silentPeers()) {
      parts.links.send(
          peer, parts.bootstrap.identity().isCopy() ? parts.bootstrap.statement() : new AskTable());
    }
    leaves.review();

    parts.gossip.onTick();
    parts.convergence.onTick(parts.views.current(), held, now);
    parts.horizon.onTick(parts.views.current(), now, parts.expiry.knownMillis());
    parts.keyspaces.onTick();
    parts.proposals.onTick();
    parts.versions.onTick();
    parts.memberSettings.onTick(connected);
    parts.machines.onTick();
    parts.offer.onTick();
    parts.configured.onTick(connected);
    parts.addresses.onTick(parts.views.current().seats(), connected, parts.links.opened());
    if (parts.views.current().isFirst(parts.members.self().name())) {
      parts.gossip.mendPlan();
    }
    if (autoJoin != null) {
      autoJoin.onTick(now);
    }
    departure.onTick(held, now);
    parts.log.onTick(parts.views.current().notReadyReason());
    parts.loop.schedule(parts.settings.heartbeatIntervalMillis(), this::tick);
  }

  /** Gateways come and go under new names, so nothing may be kept of those that are gone. */
  private void forget(NodeName gateway) {
    parts.members.forget(gateway);
    parts.reachability.forget(gateway);
    parts.heartbeats.reports().onConnected(gateway);
    parts.heartbeats.reports().forget(gateway);
    parts.versions.forget(gateway);
    parts.listener.onForgotten(gateway);
  }
}

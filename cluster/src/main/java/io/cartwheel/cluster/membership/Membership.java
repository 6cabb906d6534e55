package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Control.AskTable;
import io.cartwheel.cluster.message.Control.Heartbeat;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.SharedSettings;
import io.cartwheel.cluster.time.ClockAheadException;
import io.cartwheel.cluster.time.ClockSettings;
import io.cartwheel.cluster.time.MemberClocks;
import io.cartwheel.cluster.transport.Network;
import io.cartwheel.cluster.version.ExpiryClock;
import io.cartwheel.cluster.version.HybridClock;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Routes the control loop's events, the transport's and the peers', to the protocols of membership:
 * {@link ClusterBootstrap}, {@link RingGossip}, {@link Liveness}, and the agreements on keyspaces
 * and versions. On the control loop, unless a method says otherwise.
 */
public final class Membership {
  /**
   * What membership is told at the start.
   *
   * @param seeds {@code host:port} of all members, with or without this node
   * @param keyspaces of this node's configuration file
   * @param clockToleranceMillis a member's clock that is off by more is wrong
   */
  public record Settings(
      List<String> seeds,
      int partitions,
      Keyspaces keyspaces,
      int heartbeatIntervalMillis,
      int heartbeatTimeoutMillis,
      long clockToleranceMillis,
      long clockStepDelayMillis,
      SharedSettings shared) {}

  /**
   * The machine, as membership sees it.
   *
   * @param hybrid follows the members' clocks
   * @param diskLow whether this node accepts no more values because its disk is low on space; asked
   *     from any thread
   * @param io runs what waits for the disk
   * @param onClockAhead must restart the node
   */
  public record Machine(
      Clock clock,
      HybridClock hybrid,
      BooleanSupplier diskLow,
      Executor io,
      VersionStore versions,
      Consumer<ClockAheadException> onClockAhead) {}

  private final Settings settings;
  private final EventLoop loop;
  private final Clock clock;
  private final ExpiryClock expiry;
  private final MemberClocks clocks;
  private final Heartbeats heartbeats;
  private final Convergence convergence;
  private final SyncHorizon horizon;
  private final Members members;
  private final Restore restore;
  private final PeerGate gate;
  private final ClusterBootstrap bootstrap;
  private final Reachability reachability;
  private final RingGossip gossip;
  private final KeyspaceAgreement keyspaces;
  private final KeyspaceProposals proposals;
  private final VersionAgreement versions;
  private final MemberSettings memberSettings;
  private final DialledAddresses addresses;
  private final Views views;
  private final Liveness liveness;
  private final Leases leases;
  private final ConfiguredKeyspaces configured;
  private final ControlLinks links = new ControlLinks();
  private final MembershipLog log = new MembershipLog(LoggerFactory.getLogger(Membership.class));

  /** Whether the ring was stored by a release that did not store keyspaces. */
  private final boolean lacksKeyspaces;

  private volatile MoveProgress progress = MoveProgress.NONE;

  /** Set by {@link #start}, like the next field. */
  @SuppressWarnings("NullAway.Init")
  private MembershipListener listener;

  @SuppressWarnings("NullAway.Init")
  private HeldForOthers held;

  /**
   * @param memory of a directory whose ring has as many partitions as the settings say
   * @param restore has claimed the directory
   * @throws StartRefusedException if a later version has written the memory
   */
  public Membership(
      Settings settings,
      Member self,
      Memory memory,
      Restore restore,
      EventLoop loop,
      Machine machine) {
    this.restore = restore;
    this.settings = settings;
    this.loop = loop;
    this.clock = machine.clock;
    this.expiry = machine.hybrid.expiry();
    this.clocks =
        new MemberClocks(
            self.name(),
            clock,
            machine.hybrid,
            new ClockSettings(
                settings.clockToleranceMillis(),
                settings.clockStepDelayMillis(),
                settings.heartbeatTimeoutMillis(),
                CounterHistory.read(memory).inSyncMillis()),
            machine.onClockAhead);
    this.heartbeats = new Heartbeats(self.name(), machine.diskLow, clocks);
    this.convergence = new Convergence(self.name(), heartbeats);
    this.horizon = new SyncHorizon(self.name(), heartbeats);
    PersistedRingState persisted = RingNotes.read(memory);
    List<String> seeds =
        persisted != null && restore.isCopy()
            ? RestoreElection.seedsOf(self, settings.seeds(), persisted)
            : settings.seeds();
    this.bootstrap = new ClusterBootstrap(self, seeds, settings.partitions(), settings.keyspaces());
    long intervalNanos = settings.heartbeatIntervalMillis() * 1_000_000L;
    long timeoutNanos = settings.heartbeatTimeoutMillis() * 1_000_000L;
    this.reachability = new Reachability(intervalNanos, timeoutNanos);
    DeafPeers deafPeers = new DeafPeers(intervalNanos, timeoutNanos);
    this.gossip =
        new RingGossip(
            self.name(),
            bootstrap,
            new GossipHost(),
            memory,
            loop,
            clock,
            machine.io,
            settings.partitions());
    this.addresses = new DialledAddresses(self.name(), seeds);
    if (persisted == null) {
      this.members = new Members(self, List.of());
    } else if (restore.isCopy()) {
      bootstrap.restore(persisted);
      this.members = new Members(self, List.of());
    } else {
      bootstrap.recall(persisted, restore.restoredFrom());
      this.members = new Members(self, persisted.members());
      closeRing();
      addresses.addAll(persisted.addressesBeside(settings.seeds(), self.name()));
      log.onRecalled(persisted, settings.seeds(), members.self());
    }
    this.lacksKeyspaces = persisted != null && persisted.keyspaces() == null;
    this.versions =
        new VersionAgreement(
            self.name(), machine.versions, bootstrap, new GossipHost(), loop, machine.io);
    this.memberSettings =
        new MemberSettings(self.name(), settings.shared(), new GossipHost(), versions);
    this.configured =
        new ConfiguredKeyspaces(settings.keyspaces(), self.isGateway(), new GossipHost());
    this.leases =
        new Leases(
            new GrantedLeases(
                new GossipHost(), heartbeats.reports(), reachability.health(), timeoutNanos),
            new OwnLease(
                self.name(),
                new GossipHost(),
                versions,
                configured,
                new OwnLease.Timing(clock, expiry, reachability.health(), timeoutNanos)));
    this.keyspaces =
        new KeyspaceAgreement(
            self.name(),
            settings.keyspaces(),
            bootstrap,
            gossip,
            new GossipHost(),
            new KeyspaceAgreement.Peers(heartbeats.reports(), memberSettings, versions, leases));
    this.proposals = new KeyspaceProposals(self.name(), keyspaces, gossip, new GossipHost());
    this.gate = new PeerGate(members, bootstrap, restore, versions);
    this.views = new Views(self.name(), bootstrap, reachability, clock, configured::get, leases);
    this.liveness =
        new Liveness(
            new Liveness.Parts(
                members, heartbeats, reachability, deafPeers, views, keyspaces, leases, versions),
            links,
            loop,
            clock,
            log);
  }

  /**
   * Dials the peers and begins to tick.
   *
   * @param opened the links of this node, on which nothing has been dialled
   * @param held what this node holds for others, for its heartbeats
   */
  public void start(Network.Links opened, MembershipListener listener, HeldForOthers held) {
    links.open(opened);
    liveness.start(listener, held);
    this.listener = listener;
    this.held = held;
    if (bootstrap.table() == null) {
      formIfPossible();
    } else {
      if (lacksKeyspaces) {
        gossip.store(() -> {});
      }
      leases.onRing();
      keyspaces.onPublished();
      listener.onRing();
    }
    addresses.dialAll(opened);
    tick();
  }

  /** What is known now; from any thread. */
  public MembershipView view() {
    return views.current();
  }

  /** As {@link Network.Links#refusals}; from any thread. */
  public List<String> refusals() {
    return links.isOpen() ? links.opened().refusals() : List.of();
  }

  /** Decides which peers may connect. */
  public Network.Gate gate() {
    return gate;
  }

  /** As {@link io.cartwheel.cluster.transport.Transport.Listener#onResolved}. */
  public void onResolved(String name, List<String> found) {
    bootstrap.onResolved(name, found);
    formIfPossible();
  }

  /** As {@link io.cartwheel.cluster.transport.Transport.Listener#onAnswered}. */
  public void onAnswered(String address, Member who) {
    if (bootstrap.onAnswered(address, who)) {
      gossip.onMet();
    }
    formIfPossible();
  }

  /** As {@link io.cartwheel.cluster.transport.Transport.Listener#onConnected}. */
  public void onConnected(Member peer) {
    Member before = members.onConnected(peer);
    if (before != null) {
      restore.onMemberConnected();
    }
    if (before != null && before.hasAddresses() && before.dataId() != peer.dataId()) {
      log.onDiskLost(before, peer);
      heartbeats.reports().forget(peer.name());
    }
    heartbeats.reports().onConnected(peer.name());
    leases.onConnected(peer);
    if (!peer.isGateway()) {
      gossip.change(() -> bootstrap.onConnected(peer));
    }
    links.send(peer.name(), gossip.greeting());
    memberSettings.onConnected(peer.name());
    configured.onConnected(peer.name());
    keyspaces.onConnected(peer.name());
    liveness.onConnected(peer.name());
    formIfPossible();
  }

  /** As {@link io.cartwheel.cluster.transport.Transport.Listener#onDisconnected}. */
  public void onDisconnected(NodeName peer) {
    bootstrap.onDisconnected(peer);
    leases.onDisconnected(peer, clock.monotonicNanos());
    liveness.onDisconnected(peer);
    formIfPossible();
  }

  boolean isConverged() {
    return convergence.hasLasted();
  }

  Completeness completeness() {
    return horizon.in(view());
  }

  /** A peer tells or asks something. */
  public void onMessage(NodeName from, Control message) {
    if (message instanceof Heartbeat heartbeat) {
      liveness.onHeartbeat(from, heartbeat);
      // A gateway has no news of the ring, and asks for what it lacks.
      if (!leases.granted().isSeatless(from)) {
        gossip.onDigest(from, heartbeat.ring());
      }
      keyspaces.onReport(from, heartbeat.keyspaces());
      proposals.resume();
    } else if (message instanceof Control.TellTable told) {
      keyspaces.checkEngine(told.keyspaces());
      gossip.onMessage(from, told);
      formIfPossible();
      proposals.onTable(from, told);
    } else if (message instanceof Control.AskConfigured) {
      links.send(from, new Control.TellConfigured(configured.get()));
    } else if (message instanceof Control.TellConfigured told) {
      configured.onTold(from, told);
    } else if (message instanceof Control.MissingPeers notice) {
      liveness.onMissingPeers(from, notice);
    } else if (message instanceof Control.TellKeyspaces told) {
      keyspaces.onTold(told);
    } else if (message instanceof Control.TellVersion told) {
      versions.onTold(from, told);
    } else if (message instanceof Control.TellSettings told) {
      memberSettings.onTold(from, told);
    } else if (message instanceof Control.AskAddresses asked) {
      links.send(from, DialledAddresses.answer(asked, bootstrap.seats(), reachability.connected()));
    } else if (message instanceof Control.TellAddresses told) {
      addresses.onTold(told, links.opened());
    } else {
      gossip.onMessage(from, message);
      formIfPossible();
    }
  }

  /** Who is alive. */
  public Liveness liveness() {
    return liveness;
  }

  /** As {@link ConfiguredKeyspaces}; from any thread. */
  public Keyspaces configuredKeyspaces() {
    return configured.get();
  }

  public Leases leases() {
    return leases;
  }

  /** How the members change their keyspaces together. */
  public KeyspaceAgreement keyspaces() {
    return keyspaces;
  }

  public KeyspaceProposals keyspaceProposals() {
    return proposals;
  }

  /** How the members raise the cluster version together. */
  public VersionAgreement versions() {
    return versions;
  }

  /** The members' engines and cluster-wide settings. */
  public MemberSettings memberSettings() {
    return memberSettings;
  }

  /** What the members tell of themselves. */
  public Heartbeats heartbeats() {
    return heartbeats;
  }

  /** How far the present moves are; from any thread. */
  public MoveProgress progress() {
    return progress;
  }

  /** Who is to be in the ring, and who owns what; on the control loop. */
  RingGossip gossip() {
    return gossip;
  }

  /**
   * An administrator's word about a node that is known; on the control loop.
   *
   * @param done run once it is on the disk
   */
  public void say(MemberState state, Runnable done) {
    gossip.say(state, done);
  }

  /**
   * Makes all that is planned so, and plans where the partitions go; on the control loop.
   *
   * @param done run once it is on the disk
   */
  public void commit(Runnable done) {
    gossip.commit(done);
  }

  private void formIfPossible() {
    if (gossip.change(this::form)) {
      log.onFormed(bootstrap.identity(), settings.partitions(), bootstrap.members());
    } else if (bootstrap.table() == null) {
      views.publish();
    }
  }

  private boolean form() {
    boolean isFormed = bootstrap.form();
    if (isFormed) {
      versions.onFounding();
      keyspaces.onFounding();
    }
    return isFormed;
  }

  private void closeRing() {
    clocks.onRing(Views.namesOf(bootstrap.members()));
  }

  private void publishRing() {
    if (views.current().table() == null && bootstrap.table() != null) {
      versions.onFirstRing();
    }
    gate.onRing(links.opened());
    closeRing();
    SortedSet<NodeName> before = views.current().reachable().inOrder();
    views.publish();
    PartitionTable table = bootstrap.table();
    if (table != null) {
      progress = progress.with(table, clock.monotonicNanos());
    }
    addresses.onRing(bootstrap.seats(), links.opened());
    leases.onRing();
    keyspaces.onPublished();
    listener.onRing();
    liveness.onRing(before);
  }

  /** What the gossip needs of this node. */
  private final class GossipHost implements RingGossip.Host {
    @Override
    public MembershipView view() {
      return views.current();
    }

    @Override
    public void publish() {
      views.publish();
    }

    @Override
    public void publishRing() {
      Membership.this.publishRing();
    }

    @Override
    public SortedSet<NodeName> connected() {
      return reachability.connected();
    }

    @Override
    public void send(NodeName peer, Control message) {
      links.send(peer, message);
    }

    @Override
    public void disconnect(NodeName peer, String reason) {
      links.opened().disconnect(peer, reason);
    }
  }

  private void tick() {
    long now = clock.monotonicNanos();
    SortedSet<NodeName> connected = reachability.connected();
    liveness.onTick(now);
    leases.granted().onTick(now).forEach(this::forget);
    for (NodeName peer : bootstrap.silentPeers()) {
      links.send(peer, bootstrap.identity().isCopy() ? bootstrap.statement() : new AskTable());
    }
    gossip.change(() -> bootstrap.leaveIfEmpty(held.isAllHandedOn()));
    gossip.onTick();
    convergence.onTick(views.current(), held, now);
    horizon.onTick(views.current(), now, expiry.knownMillis());
    keyspaces.onTick();
    proposals.onTick();
    versions.onTick();
    memberSettings.onTick(connected);
    configured.onTick(connected);
    addresses.onTick(views.current().seats(), connected, links.opened());
    if (views.current().isFirst(members.self().name())) {
      gossip.mendPlan();
    }
    log.onTick(views.current().notReadyReason());
    loop.schedule(settings.heartbeatIntervalMillis(), this::tick);
  }

  /** Gateways come and go under new names, so nothing may be kept of those that are gone. */
  private void forget(NodeName gateway) {
    members.forget(gateway);
    reachability.forget(gateway);
    heartbeats.reports().onConnected(gateway);
    heartbeats.reports().forget(gateway);
    versions.forget(gateway);
    listener.onForgotten(gateway);
  }

  /** Whether this node was started as a gateway; from any thread. */
  public boolean isGateway() {
    return members.self().isGateway();
  }

  /** As {@link Members#directoryOf}; from any thread. */
  long directoryOf(NodeName node) {
    return members.directoryOf(node);
  }
}

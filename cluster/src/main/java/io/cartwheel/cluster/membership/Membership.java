package io.cartwheel.cluster.membership;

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
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.transport.Network;
import io.cartwheel.cluster.version.ExpiryClock;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/**
 * Who is there and who is alive, as one node sees it. Passes the transport's events and the peers'
 * messages to {@link Members}, {@link ClusterBootstrap} and {@link Reachability}, stores what they
 * decide, and tells the node and the peers. On the control loop, unless a method says otherwise.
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
      long clockToleranceMillis) {}

  /**
   * The machine, as membership sees it.
   *
   * @param expiry follows the members' clocks
   * @param diskLow whether this node accepts no more values because its disk is low on space; asked
   *     from any thread
   * @param io runs what waits for the disk
   */
  public record Machine(
      Clock clock,
      ExpiryClock expiry,
      BooleanSupplier diskLow,
      Executor io,
      VersionStore versions) {}

  /** Told of changes, after the view has changed. */
  public interface Listener {
    /** The members or the table have changed. */
    void onRing();

    /** A peer has become reachable or unreachable. */
    void onReachability(NodeName peer, boolean reachable);

    /**
     * The peer had found this node unreachable, and sees it again; it may have done without this
     * node meanwhile.
     */
    void onHadUsDown(NodeName peer);
  }

  private final Settings settings;
  private final EventLoop loop;
  private final Clock clock;
  private final MemberClocks clocks;
  private final Heartbeats heartbeats;
  private final Convergence convergence;
  private final Members members;
  private final Restore restore;
  private final PeerGate gate;
  private final ClusterBootstrap bootstrap;
  private final Reachability reachability;
  private final RingGossip gossip;
  private final KeyspaceAgreement keyspaces;
  private final VersionAgreement versions;
  private final DialledAddresses addresses;
  private final Views views;
  private final MembershipLog log = new MembershipLog(LoggerFactory.getLogger(Membership.class));

  /** Peers whose {@link #onHeard} is on its way to the loop. */
  private final Set<NodeName> heardAgain = Collections.synchronizedSet(new TreeSet<>());

  /** Whether the ring was stored by a release that did not store keyspaces. */
  private final boolean lacksKeyspaces;

  private volatile MembershipView view;
  private volatile MoveProgress progress = MoveProgress.NONE;

  /** Set by {@link #start}, like the next two fields; before, nothing is sent. */
  @SuppressWarnings("NullAway.Init")
  private volatile Network.Links links;

  @SuppressWarnings("NullAway.Init")
  private Listener listener;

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
    this.clocks =
        new MemberClocks(
            self.name(),
            clock,
            machine.expiry,
            settings.clockToleranceMillis(),
            settings.heartbeatTimeoutMillis());
    this.heartbeats = new Heartbeats(self.name(), machine.diskLow, clocks);
    this.convergence = new Convergence(self.name(), heartbeats);
    PersistedRingState persisted = RingNotes.read(memory);
    List<String> seeds =
        persisted != null && restore.isCopy()
            ? RestoreElection.seedsOf(self, settings.seeds(), persisted)
            : settings.seeds();
    this.bootstrap = new ClusterBootstrap(self, seeds, settings.partitions(), settings.keyspaces());
    this.reachability =
        new Reachability(
            settings.heartbeatIntervalMillis() * 1_000_000L,
            settings.heartbeatTimeoutMillis() * 1_000_000L);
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
    this.keyspaces =
        new KeyspaceAgreement(
            self.name(),
            settings.keyspaces(),
            bootstrap,
            gossip,
            new GossipHost(),
            heartbeats.reports());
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
    this.gate = new PeerGate(members, bootstrap, restore, versions);
    this.views = new Views(self.name(), bootstrap, reachability, clock, settings.keyspaces());
    this.view = views.after(null);
  }

  /**
   * Dials the peers and begins to tick.
   *
   * @param links of this node, on which nothing has been dialled
   * @param held what this node holds for others, for its heartbeats
   */
  public void start(Network.Links links, Listener listener, HeldForOthers held) {
    this.links = links;
    this.listener = listener;
    this.held = held;
    if (bootstrap.table() == null) {
      formIfPossible();
    } else {
      if (lacksKeyspaces) {
        gossip.store(() -> {});
      }
      keyspaces.onPublished();
      listener.onRing();
    }
    addresses.dialAll(links);
    tick();
  }

  /** What is known now; from any thread. */
  public MembershipView view() {
    return view;
  }

  /** As {@link Network.Links#refusals}; from any thread. */
  public List<String> refusals() {
    return links == null ? List.of() : links.refusals();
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
    gossip.change(() -> bootstrap.onConnected(peer));
    send(peer.name(), gossip.greeting());
    keyspaces.onConnected(peer.name());
    if (heartbeats.isDrained(members.self().name())) {
      // Until it hears otherwise, the peer sends writes here, where they are held up.
      sendHeartbeats(new TreeSet<>(Set.of(peer.name())));
    }
    announce(reachability.onConnected(peer.name(), clock.monotonicNanos()));
    formIfPossible();
  }

  /** As {@link io.cartwheel.cluster.transport.Transport.Listener#onDisconnected}. */
  public void onDisconnected(NodeName peer) {
    bootstrap.onDisconnected(peer);
    members.onGone(peer);
    clocks.onDisconnected(peer);
    announce(reachability.onDisconnected(peer));
    formIfPossible();
  }

  /** Something has arrived from a peer; from any thread. */
  public void onHeard(NodeName peer) {
    if (!view.reachable().contains(peer)) {
      heardAgain.add(peer);
      loop.execute(
          () -> {
            announce(reachability.onHeard(peer, clock.monotonicNanos()));
            heardAgain.remove(peer);
          });
    }
  }

  /** As {@link io.cartwheel.cluster.shard.Ring#isAboutToBeReachable}; from any thread. */
  boolean isHeardAgain(NodeName peer) {
    return heardAgain.contains(peer);
  }

  /** As {@link io.cartwheel.cluster.shard.Ring#silentNanos}; from any thread. */
  long silentNanos(NodeName peer) {
    return links == null ? Long.MAX_VALUE : discount(links.silentNanos(peer));
  }

  /** As {@link LocalHealth#discount}. */
  public long discount(long silentNanos) {
    return reachability.health().discount(silentNanos);
  }

  boolean isConverged() {
    return convergence.hasLasted();
  }

  /** A peer tells or asks something. */
  public void onMessage(NodeName from, Control message) {
    if (message instanceof Heartbeat heartbeat) {
      boolean wasDrained = heartbeats.isDrained(from);
      if (heartbeats.onHeartbeat(heartbeat)) {
        listener.onHadUsDown(heartbeat.from());
      }
      if (wasDrained != heartbeat.isDrained()) {
        // The peer holds writes up until it knows that it was heard.
        sendHeartbeats(new TreeSet<>(Set.of(from)));
      }
      gossip.onDigest(from, heartbeat.ring());
      keyspaces.onReport(from, heartbeat.keyspaces());
    } else if (message instanceof Control.TellKeyspaces told) {
      keyspaces.onTold(told);
    } else if (message instanceof Control.TellVersion told) {
      versions.onTold(from, told);
    } else if (message instanceof Control.AskAddresses asked) {
      send(from, DialledAddresses.answer(asked, bootstrap.seats(), reachability.connected()));
    } else if (message instanceof Control.TellAddresses told) {
      addresses.onTold(told, links);
    } else {
      gossip.onMessage(from, message);
      formIfPossible();
    }
  }

  /**
   * Tells the peers at once that this node is about to end; on the control loop.
   *
   * @return whether there are any
   */
  public boolean sayStopping() {
    heartbeats.onStopping();
    SortedSet<NodeName> connected = reachability.connected();
    if (!connected.isEmpty()) {
      sendHeartbeats(connected);
    }
    return !connected.isEmpty();
  }

  /**
   * Tells the peers at once whether this node is drained.
   *
   * @return tells whether all reachable peers have heard it
   */
  public BooleanSupplier sayDrained(boolean isDrained) {
    long nowNanos = clock.monotonicNanos();
    heartbeats.onDrained(isDrained);
    if (links != null) {
      sendHeartbeats(reachability.connected());
    }
    return () ->
        reachability.reachable().stream()
            .allMatch(peer -> heartbeats.reports().hasHeard(peer, nowNanos));
  }

  /** How the members change their keyspaces together. */
  public KeyspaceAgreement keyspaces() {
    return keyspaces;
  }

  /** How the members raise the cluster version together. */
  public VersionAgreement versions() {
    return versions;
  }

  /** What the members tell of themselves. */
  public Heartbeats heartbeats() {
    return heartbeats;
  }

  /**
   * Whether any peer holds rows of the partition for others, by their last heartbeats; from any
   * thread.
   */
  public boolean isAnyPeerHandingOn(int partition) {
    for (Member member : view.members()) {
      if (!member.name().equals(members.self().name())
          && heartbeats.reports().isHandingOn(member.name(), partition)) {
        return true;
      }
    }
    return false;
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
      versions.onFounded();
    } else if (bootstrap.table() == null) {
      publish();
    }
  }

  private boolean form() {
    boolean isFormed = bootstrap.form();
    if (isFormed) {
      versions.onFounding();
    }
    return isFormed;
  }

  private void closeRing() {
    clocks.onRing(Views.namesOf(bootstrap.members()));
  }

  private void publishRing() {
    gate.onRing(links);
    closeRing();
    SortedSet<NodeName> before = view.reachable().inOrder();
    publish();
    PartitionTable table = bootstrap.table();
    if (table != null) {
      progress = progress.with(table, clock.monotonicNanos());
    }
    addresses.onRing(bootstrap.seats(), links);
    keyspaces.onPublished();
    listener.onRing();
    // Who becomes a member, or is one no more, may be connected all the time.
    SortedSet<NodeName> now = view.reachable().inOrder();
    before.stream().filter(peer -> !now.contains(peer)).forEach(this::tellReachability);
    now.stream().filter(peer -> !before.contains(peer)).forEach(this::tellReachability);
  }

  private void tellReachability(NodeName peer) {
    listener.onReachability(peer, view.reachable().contains(peer));
  }

  private void publish() {
    view = views.after(view);
  }

  private void send(NodeName peer, Control message) {
    if (links != null) {
      links.send(Share.CONTROL, peer, message);
    }
  }

  /** What the gossip needs of this node. */
  private final class GossipHost implements RingGossip.Host {
    @Override
    public MembershipView view() {
      return view;
    }

    @Override
    public void publish() {
      Membership.this.publish();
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
      Membership.this.send(peer, message);
    }

    @Override
    public void disconnect(NodeName peer, String reason) {
      links.disconnect(peer, reason);
    }
  }

  private void tick() {
    long now = clock.monotonicNanos();
    clocks.onTick();
    reachability.health().onSample(clock.runnableThreadsPerCore());
    SortedSet<NodeName> connected = reachability.connected();
    sendHeartbeats(connected);
    for (NodeName peer : connected) {
      long silentNanos = links.silentNanos(peer);
      if (silentNanos != Long.MAX_VALUE) {
        reachability.onSign(peer, now - silentNanos);
      }
    }
    announce(reachability.onTick(now));
    for (NodeName peer : reachability.deaf(now)) {
      links.disconnect(peer, "silent");
    }
    for (NodeName peer : bootstrap.silentPeers()) {
      send(peer, bootstrap.identity().isCopy() ? bootstrap.statement() : new AskTable());
    }
    gossip.change(() -> bootstrap.leaveIfEmpty(held.isAllHandedOn()));
    gossip.onTick();
    convergence.onTick(view, held, now);
    keyspaces.onTick(versions.own().stored().active());
    versions.onTick();
    addresses.onTick(view.seats(), connected, links);
    if (view.isFirst(members.self().name())) {
      gossip.mendPlan();
    }
    log.onTick(view.notReadyReason());
    loop.schedule(settings.heartbeatIntervalMillis(), this::tick);
  }

  private void sendHeartbeats(SortedSet<NodeName> peers) {
    // In this order: a node that has finished a step has made the hints that belong to it.
    Control.KeyspaceReport report = keyspaces.report();
    byte[] handingOn = held.handingOn();
    for (NodeName peer : peers) {
      send(
          peer,
          heartbeats.to(
              peer,
              reachability.losses(peer),
              held.hintsFor(peer),
              handingOn,
              view.digest().all(),
              report));
    }
  }

  private void announce(List<Reachability.Change> changes) {
    if (changes.isEmpty()) {
      return;
    }
    SortedSet<NodeName> before = view.reachable().inOrder();
    publish();
    for (Reachability.Change change : changes) {
      if (change.reachable()) {
        members.onBack(change.peer());
      } else {
        members.onGone(change.peer());
      }
      log.onReachability(change);
      if (before.contains(change.peer()) != view.reachable().contains(change.peer())) {
        tellReachability(change.peer());
      }
    }
  }

  /** As {@link Members#directoryOf}; from any thread. */
  long directoryOf(NodeName node) {
    return members.directoryOf(node);
  }
}

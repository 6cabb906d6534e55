package io.cartwheel.cluster.node;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.antientropy.AntiEntropy;
import io.cartwheel.cluster.antientropy.RepairShard;
import io.cartwheel.cluster.antientropy.ReplicaSyncState;
import io.cartwheel.cluster.antientropy.ShardSyncState;
import io.cartwheel.cluster.antientropy.VoteKeeper;
import io.cartwheel.cluster.bus.NodeBus;
import io.cartwheel.cluster.coordinate.CoordinatorShard;
import io.cartwheel.cluster.coordinate.ServingCoordinator;
import io.cartwheel.cluster.coordinate.ShardedCoordinator;
import io.cartwheel.cluster.coordinate.WriteHold;
import io.cartwheel.cluster.coordinate.transaction.Transactions;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.eviction.Evictor;
import io.cartwheel.cluster.handoff.Handoff;
import io.cartwheel.cluster.handoff.HandoffShard;
import io.cartwheel.cluster.handoff.OwnershipShard;
import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.membership.DirectoryOwner;
import io.cartwheel.cluster.membership.HeldForOthers;
import io.cartwheel.cluster.membership.MemberRing;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.MembershipView;
import io.cartwheel.cluster.membership.Restore;
import io.cartwheel.cluster.membership.VersionStore;
import io.cartwheel.cluster.memory.MemoryMetrics;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.reap.ExpiryShard;
import io.cartwheel.cluster.reap.ReapShard;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.eviction.CheckpointCaches;
import io.cartwheel.cluster.replica.hashtree.HashRoots;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.replica.rows.RowLimits;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.FreeSpace;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.Reclaimer;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.replica.rows.disk.SystemTable;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Batcher;
import io.cartwheel.cluster.shard.Promise;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.shard.Shards;
import io.cartwheel.cluster.site.SiteMetrics;
import io.cartwheel.cluster.site.SiteView;
import io.cartwheel.cluster.site.Sites;
import io.cartwheel.cluster.system.SystemReplica;
import io.cartwheel.cluster.transport.Network;
import io.cartwheel.cluster.transport.Transport;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.VectorLimit;
import io.cartwheel.storage.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node: K shards (each with a loop, its rows and its coordinator), membership, and the messages
 * between them. Knows neither sockets nor threads: those come in through {@link NodePorts}.
 *
 * <p>Partition p belongs to shard p modulo K, and so does every message about it; replies go to the
 * shard that asked. Membership has a loop of its own, the control loop, so that a shard that is
 * held up does not make the node look dead.
 */
public final class Node {
  /** The tables with which the engine is opened. */
  public static final List<Table> TABLES = NodeStore.TABLES;

  /**
   * How long a node that stops still takes writes from its peers, who have been told: what they had
   * sent before arrives meanwhile. A read-modify-write that came later would get no answer, and
   * could not be sent again.
   */
  private static final int FAREWELL_MILLIS = 100;

  private final NodeSettings settings;
  private final NodePorts ports;
  private final NodeBudgets budgets;
  private final HybridClock clock;
  private final FreeSpace space;
  private final NodeStore store;
  private final Transactions transactions;
  private final Membership membership;
  private final NodeRing ring;
  private final WarmUp warmUp;
  private final NodeDrain drain;
  private final ReplicaService replica;
  private final OwnLoad load;
  private final ReplicaSyncState freshness;
  private final Shards shards;
  private final List<CoordinatorShard> coordinators;
  private final Handoff handoff;
  private final List<VoteKeeper> votes;
  private final AntiEntropy antiEntropy;
  private final Checkpoints checkpoints;
  private final SystemReplica system;
  private final @Nullable Sites sites;
  private final Inspector inspector;
  private final NodeBus notices;
  private final ServingCoordinator coordinator;
  private final Member self;
  private final List<Batcher> batchers = new ArrayList<>();
  private final List<Runnable> whenReady = new ArrayList<>();

  /** Null before the start. */
  private volatile Network.@Nullable Links links;

  private volatile boolean closed;

  /**
   * Claims the data directory.
   *
   * @param decoder reads the front end's updates
   * @param metrics where this node's are registered
   * @param onBroken called once, on any thread, when the disk has failed: the process must end at
   *     once, without {@link #stop}
   * @throws io.cartwheel.cluster.membership.StartRefusedException if the settings contradict what
   *     the directory remembers
   * @throws io.cartwheel.storage.StorageException if the directory was written by other rules
   */
  public Node(
      NodeSettings settings,
      NodePorts ports,
      Update.Decoder decoder,
      MetricRegistry metrics,
      Consumer<Throwable> onBroken) {
    this.settings = settings;
    this.ports = ports;
    this.budgets = NodeBudgets.of(settings.limits(), ports.memory());
    MemoryMetrics.register(ports.memory(), metrics);
    this.clock = new HybridClock(ports.clock());
    this.space =
        new FreeSpace(
            ports.space().leaving(ports.engine()::compactionRoomBytes),
            ports.engine()::waitingBytes,
            ports.io(),
            ports.control(),
            metrics);
    Reclaimer reclaimer =
        new Reclaimer(ports.engine(), space, ports.io(), ports.control(), ports.clock(), metrics);
    this.store = NodeStore.open(ports.engine(), settings.partitions(), ports.random()::nextLong);
    VersionStore versions = new VersionStore(store, ports.build());
    Restore restore =
        new Restore(
            settings.restore(), settings.limits().tombstoneGraceMillis(), store, ports.clock());
    this.self = self(store, restore);
    this.membership = membership(store, restore, versions);
    store.raiseFormat();
    versions.claim();
    if (restore.isRejoining()) {
      CheckpointCaches.drop(ports.engine(), membership.view().keyspaceChange().to());
    }
    metrics.register(NodeMetrics.CLOCK_AHEAD, (Gauge<Long>) this::clockAheadMillis);
    metrics.register(
        NodeMetrics.CLOCKS_WRONG, (Gauge<Integer>) () -> membership.heartbeats().clocks().wrong());
    SiteView siteView =
        new SiteView(
            () -> system().contents(),
            () -> membership.gate().identity().id(),
            () -> membership.view().keyspaces(),
            settings.partitions(),
            ports.clock());
    Ring seen = new MemberRing(self.name(), membership, siteView);
    for (EventLoop loop : ports.loops()) {
      batchers.add(new Batcher(batchers.size(), loop, this::transmit, seen::isReachable));
    }
    Shard.Node common = new Shard.Node(ports.clock(), clock, seen, this::send);
    HintBudget budget = new HintBudget(settings.repair().hintsMaxBytes(), ports.clock(), metrics);
    Disk disk =
        new Disk(
            ports.engine(),
            ports.io(),
            ports.readers(),
            ports.readLimiter(),
            ports.clock(),
            new StorageMetrics(metrics, ports.engine()),
            failure -> {
              if (!closed) {
                onBroken.accept(failure);
              }
            });
    disk.listen(space::onWritten);
    List<Shard> all = shards(common);
    this.freshness = freshness(all, store);
    metrics.register(NodeMetrics.NOT_CURRENT, (Gauge<Integer>) freshness::notCurrent);
    membership.heartbeats().reportSync(freshness::areAllCurrent);
    this.replica = replica(disk, all, budget);
    this.load =
        new OwnLoad(ports.control(), disk, replica, clock.expiry(), membership.heartbeats());
    ShardAssembly assembly = new ShardAssembly(settings, all, replica, freshness, metrics);
    this.notices = assembly.notices(ports.memory());
    this.coordinators = assembly.coordinators(decoder, budgets, notices, ports.random().split());
    for (int i = 0; i < all.size(); i++) {
      replica.elements(i).listen(coordinators.get(i)::settleAt);
    }
    List<ShardService> elementAnswers =
        all.stream().map(shard -> replica.elements(shard.index()).answers(freshness)).toList();
    this.transactions =
        assembly.transactions(coordinators, elementAnswers, ports.io(), ports.memory());

    List<HandoffShard> handoffs = assembly.handoffs(budget);
    this.votes = assembly.voteKeepers();
    List<OwnershipShard> successions = assembly.successions(budget, votes);
    this.handoff =
        new Handoff(handoffs, successions, settings.partitions(), transactions::hasOverdueRecords);
    List<ReapShard> reapers = assembly.reapers(isAnyHandingOn(handoff));
    List<ExpiryShard> expiries = assembly.expiries(notices, coordinators);
    List<RepairShard> exchanges = assembly.exchanges(ports.random());
    this.antiEntropy = new AntiEntropy(exchanges, freshness, membership, common);
    List<KeyspaceWork> keyspaceWork =
        assembly.keyspaceWork(coordinators, successions, transactions);
    membership
        .keyspaces()
        .awaitWork(
            change -> keyspaceWork.stream().mapToInt(work -> work.partitionsLeft(change)).sum());
    this.inspector =
        new Inspector(all, replica, settings.partitions(), settings.timeouts().request());
    metrics.register(NodeMetrics.CONFLICTS, (Gauge<Long>) inspector::conflictCount);
    this.warmUp = new WarmUp(seen, disk, replica.roots(), membership.heartbeats().reports());
    this.drain =
        new NodeDrain(
            ports,
            settings.timeouts(),
            new NodeDrain.Parts(
                seen,
                membership,
                coordinators,
                freshness,
                new DrainMark(store, ports.io()),
                warmUp));
    WriteHold hold = new WriteHold();
    this.system = assembly.system(new SystemTable(ports.engine(), disk), this::memberNames);
    this.sites =
        ports.site() == null
            ? null
            : new Sites(
                ports.site(),
                siteView,
                assembly.sitePorts(coordinators, hold, isAnyHandingOn(handoff), ports.memory()),
                system,
                membership.gate(),
                metrics);
    if (sites == null) {
      SiteMetrics.registerZeros(metrics);
    }
    this.ring =
        new NodeRing(
            settings.clusterName(),
            seen,
            membership,
            new NodeAdmin(
                self.name(),
                membership,
                ports.control(),
                ports.clock(),
                assembly.snapshots(ports.io(), hold, transactions, disk),
                new NodeKeyspaces(membership, ports.control(), settings.keyspaces()),
                drain,
                new NodeUpgrade(self.name(), membership, ports.control(), metrics),
                sites == null ? null : sites.admin(),
                transactions),
            handoff,
            antiEntropy,
            inspector,
            reclaimer::compact);
    this.checkpoints =
        new Checkpoints(all.get(0), settings.timeouts().request(), this::memberNames);

    List<List<ShardService>> parts = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      parts.add(
          List.of(
              coordinators.get(i),
              transactions.readGate(i),
              replica.part(i),
              elementAnswers.get(i),
              transactions.service(i),
              handoffs.get(i),
              successions.get(i),
              reapers.get(i),
              expiries.get(i),
              exchanges.get(i),
              votes.get(i),
              keyspaceWork.get(i),
              replica.liveKeys(i),
              notices.part(i),
              inspector,
              checkpoints.part()));
    }
    Evictor evictor = assembly.evictor(coordinators, reapers, disk);
    // The first shard gets the messages that name no partition.
    parts.set(0, Stream.concat(parts.get(0).stream(), Stream.of(system, evictor)).toList());
    for (int i = 0; sites != null && i < all.size(); i++) {
      parts.set(i, Stream.concat(parts.get(i).stream(), sites.services(i).stream()).toList());
    }
    this.shards = new Shards(all, parts);
    this.coordinator =
        new ServingCoordinator(
            new ShardedCoordinator(coordinators, seen, clock),
            transactions,
            common,
            hold,
            evictor,
            () -> membership.view().notReadyReason());
  }

  private List<Shard> shards(Shard.Node common) {
    List<Shard> all = new ArrayList<>();
    for (EventLoop loop : ports.loops()) {
      Share share = new Share(all.size(), ports.loops().size());
      all.add(new Shard(share, loop, common, ports.random().nextLong()));
    }
    return all;
  }

  /**
   * Whether any member, this node among them, holds rows of a partition for others. While the
   * keyspaces change, former owners do so before they have made hints.
   */
  private IntPredicate isAnyHandingOn(HeldForOthers own) {
    return partition ->
        own.isHandingOn(partition)
            || membership.view().keyspaceChange().isUnderWay()
            || membership.isAnyPeerHandingOn(partition);
  }

  private List<NodeName> memberNames() {
    MembershipView view = membership.view();
    return view.table() == null ? List.of() : view.members().stream().map(Member::name).toList();
  }

  private long clockAheadMillis() {
    Long ahead = membership.heartbeats().clocks().aheadMillis(self.name());
    return ahead == null ? 0 : ahead;
  }

  private Member self(NodeStore store, Restore restore) {
    NodeSettings.Self told = settings.self();
    restore.claim(
        new DirectoryOwner(settings.clusterName(), told.name()), ports.random()::nextLong);
    return new Member(
        told.name(),
        restore.dataId(store.dataId()),
        told.peerAnnounce(),
        told.respAnnounce(),
        told.clusterAnnounce(),
        told.rack(),
        told.weight(),
        told.tlsAnnounce());
  }

  private Membership membership(NodeStore store, Restore restore, VersionStore versions) {

    int partitions = settings.partitions();
    return new Membership(
        new Membership.Settings(
            settings.peering().seeds(),
            partitions,
            settings.keyspaces(),
            settings.timeouts().heartbeatInterval(),
            settings.timeouts().heartbeatTimeout(),
            settings.limits().clockToleranceMillis()),
        self,
        store,
        restore,
        ports.control(),
        new Membership.Machine(ports.clock(), clock.expiry(), space::isLow, ports.io(), versions));
  }

  private ReplicaSyncState freshness(List<Shard> all, NodeStore store) {
    return new ReplicaSyncState(
        all,
        membership.heartbeats().reports(),
        new ShardSyncState.Settings(
            settings.partitions(),
            settings.timeouts().replica(),
            settings.timeouts().missedAfter(),
            !store.isFilled()),
        () -> ports.io().execute(store::onFilled));
  }

  private ReplicaService replica(Disk disk, List<Shard> all, HintBudget budget) {
    NodeSettings.Limits limits = settings.limits();
    VectorLimit limit = new VectorLimit(limits.vectorEntries(), limits.tombstoneGraceMillis());
    return new ReplicaService(
        new ReplicaService.Settings(
            settings.partitions(),
            membership.view().keyspaces(),
            limit,
            settings.repair().maxRowAgeMillis(),
            new RowLimits(
                ReplicaService.Settings.DEFAULT_MAX_WAITING,
                limits.rowCacheBytes() / ports.loops().size(),
                limits.versionCacheBytes() / ports.loops().size(),
                ports.memory().caches().rowGrowthBytes() / ports.loops().size(),
                budgets.merges(),
                budgets.loaded(),
                NodeBudgets.ofElements(limits, ports.memory()),
                limits.packing(),
                ports.memory().caches())),
        disk,
        all,
        freshness,
        budget,
        ports.random().split());
  }

  /**
   * Listens for peers and dials them. Requests get {@link
   * io.cartwheel.cluster.request.Failure.NotReady} until the node serves. Once, from any thread but
   * a loop's. If the network cannot listen, its exception is passed on.
   */
  public void start() {
    List<Promise> promises = transactions.restore(store.recordChunks(), settings.partitions());
    votes.forEach(keeper -> keeper.restore(promises, votes.size()));
    boolean needsWarmUp = warmUp.isNeeded();
    space.start();
    replica.start();
    load.start();
    PeerEvents events = new PeerEvents(membership, shards);
    Network.Links opened = ports.network().open(self, clock, events, membership.gate());
    links = opened;
    if (sites != null) {
      sites.open(self);
    }
    ports
        .control()
        .execute(
            () -> {
              drain.start(needsWarmUp);
              membership.start(opened, new MembershipEvents(), handoff);
              events.start();
            });
    shards.start();
  }

  /** Also for tests that inject a message. */
  boolean send(int shard, NodeName to, Message message) {
    if (to.equals(self.name())) {
      int receiver = Transport.shardOf(message, ports.loops().size());
      ports.loops().get(receiver).execute(() -> shards.onMessage(receiver, to, message));
      return true;
    }
    if (sites != null && sites.isRemote(to)) {
      return sites.send(shard, to, message);
    }
    return shard == Share.CONTROL
        ? transmit(shard, to, message)
        : batchers.get(shard).send(to, message);
  }

  private boolean transmit(int shard, NodeName to, Message message) {
    Network.Links opened = links;
    return opened != null && opened.send(shard, to, message);
  }

  /** Runs {@code action} on the control loop once this node serves; from any thread. */
  public void whenReady(Runnable action) {
    ports
        .control()
        .execute(
            () -> {
              if (membership.view().table() != null) {
                action.run();
              } else {
                whenReady.add(action);
              }
            });
  }

  /** What a front end uses; safe for all threads. */
  public Coordinator coordinator() {
    return coordinator;
  }

  /** What a front end tells and hears; safe for all threads. */
  public ClusterBus notices() {
    return notices;
  }

  /** What every node holds for the front end; safe for all threads. */
  public SystemDatabase system() {
    return system;
  }

  /** The copies of what this node and others store. */
  public Checkpoints checkpoints() {
    return checkpoints;
  }

  /** What operators ask of the cluster; safe for all threads. */
  public Inspector inspector() {
    return inspector;
  }

  /** Sets who knows how many requests of clients this node answers per second. */
  public void measure(LongSupplier requestsPerSecond) {
    load.measure(requestsPerSecond);
  }

  /** For tests that tell the time by it. */
  HybridClock clock() {
    return clock;
  }

  /** The roots of all hash trees; for tests that replicas are equal. */
  HashRoots roots() {
    return replica.roots();
  }

  /** Which of its replicas are current; for tests, on the loop of the partition's shard. */
  ReplicaSyncState freshness() {
    return freshness;
  }

  /** What this node keeps for others; for tests. */
  Handoff handoff() {
    return handoff;
  }

  /** The ring as this node sees it. */
  public RingView ring() {
    return ring;
  }

  /**
   * Takes no more requests of clients, tells the peers, and takes none of theirs a moment later.
   * Gives those under way the time of one request to end, commits, and drops the connections to the
   * peers. Returns at once; loops, engine and I/O threads are the caller's to close afterwards.
   *
   * @param stopped run when that is done, on an I/O thread; never if the disk fails or hangs
   */
  public void stop(Runnable stopped) {
    coordinator.closeToClients();
    ports
        .control()
        .execute(
            () -> {
              int farewellMillis = membership.sayStopping() ? FAREWELL_MILLIS : 0;
              ports.control().schedule(farewellMillis, () -> endRequests(stopped));
            });
  }

  private void endRequests(Runnable stopped) {
    coordinator.close(
        settings.timeouts().request(),
        () -> replica.whenAnswered(() -> ports.io().execute(() -> closeLinks(stopped))));
  }

  /** What the coordinators have under way; for tests that nothing is left behind. */
  int inFlight() {
    return coordinators.stream().mapToInt(CoordinatorShard::inFlight).sum();
  }

  /**
   * The loops end before {@link #stop} has finished: errors of the engine are no longer failures.
   */
  void abandon() {
    closed = true;
  }

  private void closeLinks(Runnable stopped) {
    closed = true;
    if (links != null) {
      links.close();
    }
    if (sites != null) {
      sites.close();
    }
    stopped.run();
  }

  /** Tells the shards what membership finds. */
  private final class MembershipEvents implements Membership.Listener {
    @Override
    public void onRing() {
      List<Runnable> actions = List.copyOf(whenReady);
      whenReady.clear();
      actions.forEach(Runnable::run);
      shards.onRing();
    }

    @Override
    public void onHadUsDown(NodeName peer) {
      shards.onHadUsDown(peer);
    }

    @Override
    public void onReachability(NodeName peer, boolean reachable) {
      if (!reachable) {
        freshness.onUnreachable(peer);
      }
      shards.onReachability(peer, reachable);
    }
  }
}

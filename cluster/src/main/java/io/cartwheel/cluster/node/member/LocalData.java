package io.cartwheel.cluster.node.member;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.antientropy.ReplicaSyncState;
import io.cartwheel.cluster.antientropy.ShardSyncState;
import io.cartwheel.cluster.coordinate.transaction.execute.context.OwnReplica;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.inspect.InspectedReplica;
import io.cartwheel.cluster.inspect.ReplicaInspection;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.memory.CacheStats;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.node.NodeBudgets;
import io.cartwheel.cluster.node.NodePorts;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.node.RequestServices;
import io.cartwheel.cluster.node.ShardLayer;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.Scrub;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.replica.rows.RowLimits;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.Reclaimer;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.replica.rows.disk.SystemStore;
import io.cartwheel.cluster.replica.rows.disk.SystemTable;
import io.cartwheel.cluster.replica.salvage.LostRows;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.shard.LocalRows;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.VectorLimit;
import io.cartwheel.storage.StorageException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Assembles the rows that a member's shards store. */
final class LocalData implements RequestServices.Replica {
  final HintBudget hints;
  final Disk disk;
  final Reclaimer reclaimer;
  final List<Shard> shards;
  final ReplicaSyncState freshness;
  final ReplicaService replica;
  final Scrub scrub;

  private final NodeBudgets budgets;
  private final NodeSettings settings;
  private final NodePorts ports;
  private final Membership membership;

  /**
   * @param onFailure told when the disk has failed
   */
  LocalData(ShardLayer layer, DataDirectory directory, Consumer<StorageException> onFailure) {
    ControlPlane control = layer.control;
    MetricRegistry metrics = control.metrics;
    this.settings = control.settings;
    this.ports = control.ports;
    this.membership = control.membership;
    this.budgets = layer.budgets;
    this.hints =
        new HintBudget(settings.repair().hintsMaxBytes(), ports.memory(), ports.clock(), metrics);
    this.disk =
        new Disk(
            ports.engine(),
            ports.io(),
            ports.readers(),
            ports.readLimiter(),
            ports.clock(),
            new StorageMetrics(metrics, ports.engine()),
            onFailure);
    disk.listen(directory.space::onWritten);
    disk.limitBy(directory.space::admitsWrite);
    this.reclaimer =
        new Reclaimer(
            ports.engine(), directory.space, ports.io(), ports.control(), ports.clock(), metrics);
    this.shards = layer.shards;
    this.freshness = freshness(shards, directory.store, directory.lostRows);
    metrics.register(NodeMetrics.NOT_CURRENT, (Gauge<Integer>) freshness::notCurrent);
    membership.heartbeats().reportSync(freshness::areAllCurrent);
    membership.heartbeats().reportSpare(directory.space::spareBytes);
    membership.heartbeats().reportLostLocks(freshness::hasLostLocks);
    membership.heartbeats().reportFetched(freshness::fetched, freshness::hasFetched);
    membership.heartbeats().reportFullHints(hints::isFull);
    this.replica = replica(disk, shards, hints);
    reclaimer.yieldTo(this::rowReads);
    if (control.ring.table() == null && !directory.store.isFilled() && directory.lostRows == null) {
      replica.scan().onNewNode();
    }
    membership.heartbeats().reportScan(replica::unscanned);
    membership.heartbeats().reportStall(this::isStalled);
    metrics.register(NodeMetrics.UNSCANNED, (Gauge<Integer>) replica.scan()::partitionsLeft);
    this.scrub =
        new Scrub(
            new Scrub.Settings(settings.partitions(), settings.repair().scrubIntervalMillis()),
            new Scrub.Storage(ports.engine(), disk, directory.store),
            replica,
            metrics);
  }

  @Override
  public LocalRows rows(int shard) {
    return replica.part(shard);
  }

  @Override
  public LocalElements elements(int shard) {
    return replica.elements(shard);
  }

  @Override
  public InSyncState syncState(int shard) {
    return freshness;
  }

  @Override
  public OwnReplica forExecutors() {
    return new OwnReplica(
        shards.stream()
            .map(shard ->
                new OwnReplica.Part(shard.locks(), replica.transactions(shard.index()).reads()))
            .toList(),
        settings.limits().packing());
  }

  @Override
  public InspectedReplica forInspector() {
    return new ReplicaInspection(shards, replica, settings.partitions());
  }

  @Override
  public SystemStore systemStore() {
    return new SystemTable(ports.engine(), disk);
  }

  @Override
  public boolean startedEmpty() {
    return freshness.startedEmpty();
  }

  /** Measures the stored keys and bytes, and tells them on the control loop. */
  void measure(Consumer<Load> done) {
    EventLoop control = ports.control();
    disk.onIo(
        disk::rowBytes,
        control,
        bytes ->
            replica.countLive(
                shards.getFirst().hybrid().expiry().knownMillis(),
                control,
                keys -> done.accept(new Load(keys, bytes, 0))));
  }

  private long rowReads() {
    long reads = replica.largeRowHits();
    for (int i = 0; i < shards.size(); i++) {
      CacheStats cache = replica.rows(i).lookup().cache().records();
      reads += cache.hits() + cache.misses();
    }
    return reads;
  }

  private boolean isStalled() {
    for (int i = 0; i < shards.size(); i++) {
      if (replica.rows(i).isStalledForLong()) {
        return true;
      }
    }
    return false;
  }

  private ReplicaSyncState freshness(List<Shard> all, NodeStore store, @Nullable LostRows lost) {
    boolean isFilled = store.isFilled();
    PartitionSet salvaged =
        lost == null
            ? null
            : PartitionSet.of(
                settings.partitions(), p -> !isFilled && lost.partitions().contains(p));
    return new ReplicaSyncState(
        all,
        membership.heartbeats().reports(),
        new ShardSyncState.Settings(
            settings.partitions(),
            settings.timeouts().replica(),
            settings.timeouts().missedAfter(),
            !isFilled || lost != null,
            salvaged),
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
                NodeBudgets.ofSiblings(limits),
                limits.packing(),
                limits.blocks(),
                ports.memory().caches())),
        disk,
        all,
        freshness,
        budget,
        ports.random().split());
  }
}

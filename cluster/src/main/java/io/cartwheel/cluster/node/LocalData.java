package io.cartwheel.cluster.node;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.antientropy.ReplicaSyncState;
import io.cartwheel.cluster.antientropy.ShardSyncState;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.memory.CacheStats;
import io.cartwheel.cluster.memory.MemoryMetrics;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.Scrub;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.replica.rows.RowLimits;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.Reclaimer;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.replica.salvage.LostRows;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.VectorLimit;
import io.cartwheel.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Assembles a node's shards and the rows that they store. */
final class LocalData {
  final NodeBudgets budgets;
  final Shard.Node common;
  final HintBudget hints;
  final Disk disk;
  final Reclaimer reclaimer;
  final List<Shard> shards;
  final ReplicaSyncState freshness;
  final ReplicaService replica;
  final Scrub scrub;

  private final NodeSettings settings;
  private final NodePorts ports;
  private final Membership membership;

  /**
   * @param onFailure told when the disk has failed
   */
  LocalData(
      ControlPlane control,
      Outbox outbox,
      MetricRegistry metrics,
      Consumer<StorageException> onFailure) {
    this.settings = control.settings;
    this.ports = control.ports;
    this.membership = control.membership;
    this.budgets = NodeBudgets.of(settings.limits(), ports.memory());
    MemoryMetrics.register(ports.memory(), metrics);
    this.common =
        new Shard.Node(
            ports.clock(), control.clock, control.ring, outbox::send, ports.thresholds());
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
    disk.listen(control.space::onWritten);
    disk.limitBy(control.space::admitsWrite);
    this.reclaimer =
        new Reclaimer(
            ports.engine(), control.space, ports.io(), ports.control(), ports.clock(), metrics);
    this.shards = shards(common);
    this.freshness = freshness(shards, control.store, control.lostRows);
    metrics.register(NodeMetrics.NOT_CURRENT, (Gauge<Integer>) freshness::notCurrent);
    membership.heartbeats().reportSync(freshness::areAllCurrent);
    membership.heartbeats().reportSpare(control.space::spareBytes);
    membership.heartbeats().reportLostLocks(freshness::hasLostLocks);
    membership.heartbeats().reportFetched(freshness::fetched, freshness::hasFetched);
    membership.heartbeats().reportFullHints(hints::isFull);
    this.replica = replica(disk, shards, hints);
    reclaimer.yieldTo(this::rowReads);
    if (control.ring.table() == null && !control.store.isFilled() && control.lostRows == null) {
      replica.scan().onNewNode();
    }
    membership.heartbeats().reportScan(replica::unscanned);
    membership.heartbeats().reportStall(this::isStalled);
    metrics.register(NodeMetrics.UNSCANNED, (Gauge<Integer>) replica.scan()::partitionsLeft);
    this.scrub =
        new Scrub(
            new Scrub.Settings(settings.partitions(), settings.repair().scrubIntervalMillis()),
            new Scrub.Storage(ports.engine(), disk, control.store),
            replica,
            metrics);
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

  private List<Shard> shards(Shard.Node common) {
    List<Shard> all = new ArrayList<>();
    for (EventLoop loop : ports.loops()) {
      Share share = new Share(all.size(), ports.loops().size());
      all.add(new Shard(share, loop, common, ports.random().nextLong()));
    }
    return all;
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

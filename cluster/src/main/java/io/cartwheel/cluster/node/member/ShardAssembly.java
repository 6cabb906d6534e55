package io.cartwheel.cluster.node.member;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.antientropy.CursorSaver;
import io.cartwheel.cluster.antientropy.RepairMetrics;
import io.cartwheel.cluster.antientropy.RepairPorts;
import io.cartwheel.cluster.antientropy.RepairSettings;
import io.cartwheel.cluster.antientropy.RepairShard;
import io.cartwheel.cluster.antientropy.ReplicaSyncState;
import io.cartwheel.cluster.antientropy.StoredCursors;
import io.cartwheel.cluster.antientropy.VoteKeeper;
import io.cartwheel.cluster.bus.NodeBus;
import io.cartwheel.cluster.coordinate.CoordinatorShard;
import io.cartwheel.cluster.coordinate.RemoteWrites;
import io.cartwheel.cluster.coordinate.WriteHold;
import io.cartwheel.cluster.coordinate.transaction.Participants;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.eviction.EvictionPorts;
import io.cartwheel.cluster.eviction.Evictor;
import io.cartwheel.cluster.handoff.GatewayWait;
import io.cartwheel.cluster.handoff.HandoffPorts;
import io.cartwheel.cluster.handoff.HandoffShard;
import io.cartwheel.cluster.handoff.OwnershipShard;
import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.node.NodeBudgets;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import io.cartwheel.cluster.reap.DeadRows;
import io.cartwheel.cluster.reap.ExpiryPorts;
import io.cartwheel.cluster.reap.ExpiryShard;
import io.cartwheel.cluster.reap.ReapMetrics;
import io.cartwheel.cluster.reap.ReapPorts;
import io.cartwheel.cluster.reap.ReapShard;
import io.cartwheel.cluster.replica.HandedOffRows;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.eviction.CollectionSizes;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.replica.rows.VersionReader;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.restore.RestoreService;
import io.cartwheel.cluster.restore.RestoreShard;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.Promises;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.site.FairQueue;
import io.cartwheel.cluster.site.ShardPorts;
import io.cartwheel.cluster.stream.RateLimit;
import io.cartwheel.cluster.stream.StreamMeter;
import io.cartwheel.cluster.stream.StreamPorts;
import io.cartwheel.cluster.stream.StreamQueue;
import io.cartwheel.cluster.stream.StreamShard;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntPredicate;

/** Makes the parts of a member's shards that work on the rows of its replica. */
record ShardAssembly(
    NodeSettings settings,
    List<Shard> shards,
    ReplicaService replica,
    ReplicaSyncState freshness,
    MetricRegistry metrics) {

  private <P> List<P> each(Function<Shard, P> part) {
    return shards.stream().map(part).toList();
  }

  Participants participants(
      List<CoordinatorShard> coordinators, List<ShardService> elementAnswers, NodeMemory memory) {
    List<Participants.Ports> ports =
        each(shard -> {
          int i = shard.index();
          Handlers elements = Handlers.of(List.of(elementAnswers.get(i)));
          return coordinators.get(i).participantPorts(elements::dispatch, replica.transactions(i));
        });
    return new Participants(
        ports, settings.limits().transactionBytes(), memory, settings.shared().isDurable());
  }

  NodeSnapshots snapshots(
      Executor io, WriteHold hold, GatewayHolds gateways, Participants participants, Disk disk) {
    Shard first = shards.get(0);
    HandedOffRows handedOff = new HandedOffRows(first.ring()::isForeign);
    shards.forEach(shard -> replica.rows(shard.index()).listen(handedOff));
    return new NodeSnapshots(
        first,
        io,
        new NodeSnapshots.Parts(hold, gateways, participants, handedOff, disk, freshness));
  }

  RestoreService restores(NodeBus notices) {
    return new RestoreService(
        each(shard ->
            new RestoreShard(
                shard, replica.rows(shard.index()), freshness, notices.events(shard.index()))));
  }

  List<HandoffShard> handoffs(HintBudget budget) {
    return each(shard ->
        new HandoffShard(handoffPorts(shard, budget), settings.repair().hintsMaxAgeMillis()));
  }

  private HandoffPorts handoffPorts(Shard shard, HintBudget budget) {
    int i = shard.index();
    return new HandoffPorts(
        shard, replica.rows(i), replica.survey(i).walker(), replica.hints(i), budget);
  }

  List<VoteKeeper> voteKeepers() {
    return each(shard -> {
      int i = shard.index();
      Promises promises = new Promises(shard.ring(), replica.transactions(i), replica.part(i));
      return new VoteKeeper(
          shard, freshness.ofShard(i), promises, metrics.counter(NodeMetrics.WITHOUT_VOTE));
    });
  }

  List<OwnershipShard> successions(HintBudget budget, List<VoteKeeper> votes, Inspector inspector) {
    GatewayWait gatewayWait = new GatewayWait(shards.get(0), inspector::links);
    return each(shard ->
        new OwnershipShard(
            handoffPorts(shard, budget),
            replica.ranges(shard.index()),
            votes.get(shard.index()),
            gatewayWait));
  }

  List<KeyspaceWork> keyspaceWork(
      List<CoordinatorShard> coordinators,
      List<OwnershipShard> successions,
      Participants participants) {
    return each(shard ->
        new KeyspaceWork(
            shard,
            settings.partitions(),
            new KeyspaceWork.Parts(
                coordinators.get(shard.index()),
                replica,
                successions.get(shard.index()),
                freshness.ofShard(shard.index()),
                participants)));
  }

  private DeadRows deadRows() {
    return new DeadRows(
        settings.limits().clockToleranceMillis(),
        settings.limits().tombstoneGraceMillis(),
        settings.repair().reapFloorMillis());
  }

  List<ExpiryShard> expiries(NodeBus notices, List<CoordinatorShard> coordinators) {
    return each(shard -> {
      CoordinatorShard coordinator = coordinators.get(shard.index());
      ExpiryPorts ports =
          new ExpiryPorts(
              shard,
              replica.rows(shard.index()),
              replica.expiries(shard.index()),
              replica.versions(shard.index()),
              notices::onExpired,
              () -> notices.isAnnouncingBusy(shard.index()),
              key -> coordinator.settleAt(key, 0),
              coordinator::isSettlingBusy);
      return new ExpiryShard(deadRows(), ports, new ReapMetrics(metrics));
    });
  }

  Evictor evictor(
      List<CoordinatorShard> coordinators,
      List<ReapShard> reapers,
      List<ExpiryShard> expiries,
      Disk disk) {
    List<EvictionPorts> ports =
        each(shard -> {
          int i = shard.index();
          return new EvictionPorts(
              shard,
              replica.rows(i),
              replica.survey(i),
              new VersionReader(replica.rows(i), disk, shard.loop()),
              replica.elements(i),
              new CollectionSizes(replica.rows(i), disk, shard.loop()),
              coordinators.get(i).evictions()::evict,
              reapers.get(i)::onDeadInCache);
        });
    long policyBytes = NodeBudgets.ofCachePolicy(settings.limits());
    Evictor evictor = new Evictor(ports, settings.partitions(), disk, policyBytes, metrics);
    for (Shard shard : shards) {
      int i = shard.index();
      expiries.get(i).listen((key, row) -> evictor.onCollectionExpired(i, key, row));
    }
    return evictor;
  }

  List<ReapShard> reapers(IntPredicate isAnyHandingOn, NodeBus notices) {
    ReapMetrics reapMetrics = new ReapMetrics(metrics);
    return each(shard -> {
      int i = shard.index();
      ReapPorts ports =
          new ReapPorts(
              shard,
              replica.rows(i),
              replica.walk(i),
              replica.survey(i).walker(),
              replica.elements(i),
              isAnyHandingOn,
              () -> notices.isAnnouncingBusy(i));
      ReapShard reaper = new ReapShard(deadRows(), ports, settings.partitions(), reapMetrics);
      replica.summaries().enlist(i, reaper.schedule());
      replica.summaries().enlist(i, reaper.cacheTombstones());
      return reaper;
    });
  }

  List<ShardPorts> sitePorts(
      List<CoordinatorShard> coordinators,
      WriteHold hold,
      List<StreamShard> streams,
      List<RepairShard> exchanges,
      IntPredicate isAnyHandingOn,
      NodeMemory memory) {
    ByteBudget budget = memory.newBudget(MemoryUse.SENT, NodeBudgets.ofSites(settings.limits()));
    FairQueue fairQueue = new FairQueue(budget);
    return each(shard ->
        new ShardPorts(
            shard,
            replica,
            freshness,
            exchanges.get(shard.index()).newCatchUp(),
            new RemoteWrites(coordinators.get(shard.index()), hold),
            streams.get(shard.index()),
            isAnyHandingOn,
            budget,
            fairQueue,
            settings.repair().maxRowAgeMillis(),
            settings.repair().siteRepairIntervalMillis()));
  }

  List<StreamShard> streams(StreamMeter meter, RateLimit limit) {
    // The pages of all running streams take at most a sixteenth of the memory for data in transit.
    int pages = StreamQueue.STREAMS_AT_ONCE * shards.size();
    long affordable = Math.max(64 << 10, settings.limits().waitingBytes() / 16 / pages);
    StreamPorts.Settings streaming =
        new StreamPorts.Settings(
            (int) Math.min(settings.repair().pageBytes(), affordable),
            2 * settings.timeouts().request(),
            settings.repair().maxRowAgeMillis());
    return each(shard -> {
      int i = shard.index();
      return new StreamShard(
          new StreamPorts(
              shard, replica.rows(i), replica.ranges(i), replica.hints(i), meter, limit, streaming),
          freshness.ofShard(i).copies());
    });
  }

  List<CursorSaver> cursorSavers(Disk disk, NodeStore store) {
    StoredCursors stored = new StoredCursors(store, store.salvages());
    return each(shard -> {
      int i = shard.index();
      return new CursorSaver(shard, freshness.ofShard(i).copies(), replica.rows(i), disk, stored);
    });
  }

  List<RepairShard> exchanges(List<StreamShard> streams, SplittableRandom random) {
    RepairMetrics repairMetrics = new RepairMetrics(metrics);
    RepairSettings repairing =
        new RepairSettings(
            settings.repair().antiEntropyIntervalMillis(),
            2 * settings.timeouts().request(),
            settings.repair().maxRowAgeMillis());
    return each(shard ->
        new RepairShard(
            new RepairPorts(
                shard, replica, freshness, streams.get(shard.index()).queue(), random.split()),
            repairing,
            repairMetrics));
  }
}

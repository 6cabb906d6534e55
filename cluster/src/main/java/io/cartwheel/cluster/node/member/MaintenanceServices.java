package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.antientropy.AntiEntropy;
import io.cartwheel.cluster.antientropy.CursorSaver;
import io.cartwheel.cluster.antientropy.RepairShard;
import io.cartwheel.cluster.antientropy.VoteKeeper;
import io.cartwheel.cluster.coordinate.transaction.Participants;
import io.cartwheel.cluster.handoff.Handoff;
import io.cartwheel.cluster.handoff.HandoffShard;
import io.cartwheel.cluster.handoff.OwnershipShard;
import io.cartwheel.cluster.message.Transit;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.node.RequestServices;
import io.cartwheel.cluster.reap.ExpiryShard;
import io.cartwheel.cluster.reap.ReapShard;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.stream.RateLimit;
import io.cartwheel.cluster.stream.StreamMeter;
import io.cartwheel.cluster.stream.StreamShard;
import java.util.BitSet;
import java.util.List;

/** Assembles the services that move, repair and remove rows in the background. */
final class MaintenanceServices {
  final Handoff handoff;
  final List<VoteKeeper> votes;
  final List<ReapShard> reapers;
  final List<ExpiryShard> expiries;
  final AntiEntropy antiEntropy;
  final RateLimit streamLimit;
  final List<StreamShard> streams;
  final List<RepairShard> exchanges;

  private final List<List<? extends ShardService>> services;

  MaintenanceServices(
      LocalData data,
      ShardAssembly assembly,
      RequestServices requests,
      Participants participants,
      NodeStore store) {
    ControlPlane control = requests.layer.control;
    List<HandoffShard> handoffs = assembly.handoffs(data.hints);
    this.votes = assembly.voteKeepers();
    List<OwnershipShard> successions = assembly.successions(data.hints, votes, requests.inspector);
    this.handoff =
        new Handoff(
            handoffs, successions, control.settings.partitions(), participants::hasOverdueRecords);
    this.reapers = assembly.reapers(control.mayBringOldRows(handoff), requests.notices);
    this.expiries = assembly.expiries(requests.notices, requests.coordinators);
    StreamMeter meter =
        new StreamMeter(data.shards.size(), control.ports.clock(), assembly.metrics());
    control.membership.heartbeats().reportIntake(meter::intake);

    control
        .membership
        .heartbeats()
        .reportTransit(() -> transit(control, data, participants.undeliveredPartitions()));
    this.streamLimit = new RateLimit(control.ports.clock());
    this.streams = assembly.streams(meter, streamLimit);
    List<CursorSaver> cursors = assembly.cursorSavers(data.disk, store);
    this.exchanges = assembly.exchanges(streams, control.ports.random());
    this.antiEntropy =
        new AntiEntropy(exchanges, data.freshness, control.membership, requests.layer.common);
    List<KeyspaceWork> keyspaceWork =
        assembly.keyspaceWork(requests.coordinators, successions, participants);
    control
        .membership
        .keyspaces()
        .awaitWork(
            change -> keyspaceWork.stream().mapToInt(work -> work.partitionsLeft(change)).sum());
    this.services =
        List.of(
            handoffs,
            successions,
            reapers,
            expiries,
            exchanges,
            streams,
            cursors,
            votes,
            keyspaceWork);
  }

  private static Transit transit(ControlPlane control, LocalData data, BitSet undelivered) {
    BitSet behind = new BitSet();
    data.freshness.addLagTo(behind, undelivered);
    // Without linked sites the time has no limit, which would be wrong once one is linked.
    long receivedTime = control.siteView.receivedTime();
    return new Transit(behind, undelivered, receivedTime == Long.MAX_VALUE ? 0 : receivedTime);
  }

  List<ShardService> ofShard(int i) {
    return services.stream().<ShardService>map(byShard -> byShard.get(i)).toList();
  }
}

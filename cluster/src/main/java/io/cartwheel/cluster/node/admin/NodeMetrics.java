package io.cartwheel.cluster.node.admin;

import static io.cartwheel.cluster.metric.Metric.Unit.MILLISECONDS;
import static io.cartwheel.cluster.metric.Metric.gauge;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.antientropy.RepairMetrics;
import io.cartwheel.cluster.bus.delivery.BusMetrics;
import io.cartwheel.cluster.coordinate.operation.CoordinatorMetrics;
import io.cartwheel.cluster.coordinate.operation.TransactionMetrics;
import io.cartwheel.cluster.eviction.EvictionMetrics;
import io.cartwheel.cluster.memory.MemoryMetrics;
import io.cartwheel.cluster.metric.Metric;
import io.cartwheel.cluster.reap.ReapMetrics;
import io.cartwheel.cluster.replica.Scrub;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.site.SiteMetrics;
import io.cartwheel.cluster.stream.StreamMeter;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.cluster.transport.tls.TlsMetrics;
import java.util.List;
import java.util.stream.Stream;

/** All metrics of a node. */
public final class NodeMetrics {
  /** Whoever reads the settings file registers this gauge. */
  public static final String SETTINGS_UNUSABLE = "settings.unusable";

  public static final String NOT_CURRENT = "ring.partitions.not-current";
  public static final String UNSCANNED = "ring.partitions.unscanned";
  public static final String WITHOUT_VOTE = "ring.partitions.without-vote";
  public static final String SALVAGES = "storage.salvages";
  public static final String CONFLICTS = "conflicting.keys";
  public static final String CLOCK_AHEAD = "clock.ahead.ms";
  public static final String CLOCK_WRONG = "clock.wrong";
  public static final String CLOCK_CONFIRMED = "clock.confirmed";
  public static final String CLOCKS_WRONG = "clock.wrong.members";
  public static final String SETTINGS_DIFFERING = "settings.differing";
  public static final String CLUSTER_VERSION = "cluster.version";
  public static final String UPGRADE_PENDING = "upgrade.pending";
  public static final String GATEWAYS = "ring.gateways";
  public static final String WORK_WAITING = "work.waiting";

  private static final List<Metric> OWN =
      List.of(
          gauge(
              NOT_CURRENT,
              "partitions of this node that may have missed a write and wait to be"
                  + " compared with their other owners; all, while it has no ring"),
          gauge(UNSCANNED, "partitions that this node has yet to scan after its start"),
          gauge(
              WITHOUT_VOTE,
              "partitions in which this node does not count for transactional and linearizable keys until it has compared its data with all other owners"),
          gauge(GATEWAYS, "gateways that hold a lease from this node"),
          gauge(WORK_WAITING, "kinds of background work that are held up by a node or site"),
          gauge(SALVAGES, "how often this data directory has been salvaged after damage"),
          gauge(
              CONFLICTS,
              "keys with siblings of which this node is the first reachable owner; the sum over all nodes"
                  + " is the cluster's"),
          gauge(
                  CLOCK_AHEAD,
                  "how far this machine's clock is ahead of the time by which keys expire")
              .in(MILLISECONDS),
          gauge(CLOCK_WRONG, "1 if this machine's clock is off by more than clock.tolerance"),
          gauge(
              CLOCK_CONFIRMED,
              "0 while no peer confirms the time, so that no expired data is removed"),
          gauge(CLOCKS_WRONG, "members whose clocks are off by more than clock.tolerance"),
          gauge(
              SETTINGS_DIFFERING,
              "cluster-wide settings in which another member differs from this node"),
          gauge(
              SETTINGS_UNUSABLE,
              "1 if the settings file or the ACL file has changed and would not start the node, else 0"),
          gauge(
              CLUSTER_VERSION,
              "the active cluster version, whose formats this node sends and stores"),
          gauge(
              UPGRADE_PENDING,
              "1 from the first upgraded member until RING UPGRADE FINALIZE has ended, else 0"));

  public static final List<Metric> ALL =
      Stream.of(
              OWN,
              CoordinatorMetrics.ALL,
              TransactionMetrics.ALL,
              StorageMetrics.ALL,
              MemoryMetrics.ALL,
              RepairMetrics.ALL,
              StreamMeter.METRICS,
              ReapMetrics.ALL,
              Scrub.METRICS,
              PointMetrics.ALL,
              SiteMetrics.ALL,
              EvictionMetrics.ALL,
              BusMetrics.ALL,
              TransportMetrics.ALL,
              TlsMetrics.ALL)
          .flatMap(List::stream)
          .toList();

  private NodeMetrics() {}

  /** Registers zeros for all that only a member measures; once a gateway's parts are assembled. */
  public static void registerZerosOfReplica(MetricRegistry registry) {
    List<String> own = List.of(NOT_CURRENT, UNSCANNED, WITHOUT_VOTE, SALVAGES);
    Stream.of(
            OWN.stream().filter(metric -> own.contains(metric.name())).toList(),
            StorageMetrics.ALL,
            RepairMetrics.ALL,
            StreamMeter.METRICS,
            ReapMetrics.ALL,
            Scrub.METRICS,
            SiteMetrics.ALL,
            EvictionMetrics.ALL,
            PointMetrics.ALL)
        .flatMap(List::stream)
        .filter(
            metric -> !metric.name().contains("<") && !registry.getNames().contains(metric.name()))
        .forEach(metric -> metric.registerZero(registry));
  }
}

package io.cartwheel.server.monitoring;

import static io.cartwheel.cluster.metric.Metric.Unit.BYTES;
import static io.cartwheel.cluster.metric.Metric.Unit.MILLISECONDS;
import static io.cartwheel.cluster.metric.Metric.gauge;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.Severity;
import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.backup.LatestBackup;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Gauges of what INFO and RING NODES compute on demand, and the registry therefore lacks. */
public final class StateGauges {
  private record Computed(Metric metric, ToLongFunction<Services> value) {}

  private static final List<Computed> COMPUTED =
      List.of(
          new Computed(
              gauge("ready", "1 if the node passes the readiness probe, else 0"),
              node -> node.ring().state().isReady() ? 1 : 0),
          new Computed(
              gauge("degraded", "1 if the node is ready, but some keys or writes fail, else 0"),
              node -> node.ring().state().severity() == Severity.DEGRADED ? 1 : 0),
          new Computed(
              gauge("drained", "1 if the node is drained, and so not ready, else 0"),
              node ->
                  Stream.of(Condition.WARMING_UP, Condition.DRAINED)
                          .anyMatch(node.ring().state()::has)
                      ? 1
                      : 0),
          new Computed(
              gauge(
                  "lease.missing",
                  "1 if this gateway has no lease, and so refuses data commands, else 0"),
              node -> lacksLease(node.ring()) ? 1 : 0),
          new Computed(
              gauge("members", "nodes that belong to the cluster"),
              node -> node.ring().members().size()),
          new Computed(
              gauge("members.reachable", "members that this node can reach, itself included"),
              node -> node.ring().members().stream().filter(RingView.Peer::reachable).count()),
          new Computed(
              gauge("ring.partitions.owned", "partitions of which this node keeps a copy"),
              node -> ownedPartitions(node.ring())),
          new Computed(
              gauge(
                  "ring.copies.moving", "copies of partitions that are yet to move to new owners"),
              node -> node.ring().admin().progress().left()),
          new Computed(
              gauge(
                  "ring.keyspaces.changing",
                  "1 while a change of the keyspaces is under way, else 0"),
              node -> node.ring().admin().keyspaces().status().change().isUnderWay() ? 1 : 0),
          new Computed(
              gauge(
                  "ring.keyspaces.partitions.left",
                  "copies of partitions, on all nodes, with work left in the present step of that change"),
              node -> node.ring().admin().keyspaces().status().partitionsLeft()),
          new Computed(
              gauge("keys", "live keys of which this node keeps a copy"),
              node -> ownLoad(node.ring()).keys()),
          new Computed(
              gauge("storage.used", "about how much this node's rows take on the disk").in(BYTES),
              node -> ownLoad(node.ring()).bytes()),
          new Computed(
              gauge(
                      "backup.age",
                      "age of the data in the cluster's latest complete backup; negative if none is recorded")
                  .in(MILLISECONDS),
              LatestBackup::ageMillis),
          new Computed(
              gauge(
                  "import.following",
                  "1 while an import follows the changes of its source, else 0"),
              node -> importOf(node).state().equals("following") ? 1 : 0),
          new Computed(
              gauge(
                  "import.stalled",
                  "1 while an import waits for its source or for the cluster, else 0"),
              node -> importOf(node).isStalled() ? 1 : 0),
          new Computed(
              gauge("import.lag", "how far a running import is behind its source").in(MILLISECONDS),
              node -> TimeUnit.SECONDS.toMillis(importOf(node).lagSeconds())),
          new Computed(
              gauge("clients.connected", "open connections of clients"),
              node -> node.clients().count()),
          new Computed(
              gauge("clients.blocked", "clients that wait in a blocking command"),
              node -> node.clients().blocked()),
          new Computed(gauge("clients.limit", "maxclients"), node -> node.config().maxClients()),
          new Computed(
              gauge("clients.memory", "memory that clients' requests and replies take").in(BYTES),
              node -> node.clients().memoryBytes()));

  public static final List<Metric> ALL = COMPUTED.stream().map(Computed::metric).toList();

  private StateGauges() {}

  static MetricRegistry of(Services node) {
    MetricRegistry registry = new MetricRegistry();
    for (Computed gauge : COMPUTED) {
      registry.register(gauge.metric.name(), (Gauge<Long>) () -> gauge.value.applyAsLong(node));
    }
    return registry;
  }

  /** A gateway that no member has accepted yet has not even a ring. */
  private static boolean lacksLease(RingView ring) {
    return ring.lacksLease() || (ring.isGateway() && ring.ownership() == null);
  }

  private static Migrations.ImportHealth importOf(Services node) {
    return node.process().migrations().importHealth();
  }

  private static long ownedPartitions(RingView ring) {
    Ownership ownership = ring.ownership();
    return ownership == null
        ? 0
        : ownership.all().filter(owners -> owners.include(ring.self())).count();
  }

  private static Load ownLoad(RingView ring) {
    return ring.members().stream()
        .filter(peer -> peer.member().name().equals(ring.self()))
        .map(RingView.Peer::load)
        .findFirst()
        .orElse(Load.NONE);
  }
}

package io.cartwheel.cluster.node.member;

import static io.cartwheel.cluster.node.StateCheck.when;

import io.cartwheel.cluster.coordinate.operation.TransactionMetrics;
import io.cartwheel.cluster.coordinate.transaction.Participants;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.node.StateCheck;
import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.node.admin.NodeMetrics;
import io.cartwheel.cluster.replica.salvage.LostRows;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.site.OwnSite;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.state.Condition;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides the conditions of a member's replica, locks and site port. Safe for use by all threads.
 */
record MemberConditions(
    ControlPlane control,
    LocalData data,
    RefillWatch refill,
    DrainAdmin drain,
    Participants participants,
    NodePoints points,
    @Nullable SiteAdmin sites)
    implements StateCheck.OfRole {
  @Override
  public @Nullable String reason(Condition condition, StateCheck node) {
    return switch (condition) {
      case WARMING_UP -> drainedAs(DrainAdmin.WARMING_UP);
      case DRAINED -> drainedAs(DrainAdmin.DRAINED);
      case SITE_UNREACHABLE ->
          sites == null
              ? new OwnSite(control.siteView).missingPort()
              : new OwnSite(control.siteView).missingRoutes();
      case KEYS_BLOCKED ->
          counted(
              "has ",
              count(TransactionMetrics.BLOCKED_KEYS),
              " blocked keys, whose transactions only missing nodes can decide"
                  + named(participants.awaitedNodes()));
      case STORAGE_STALLED ->
          when(
              data.disk.metrics().stalled.getCount() > 0,
              "has a storage engine that accepts no writes");
      // The engine of a node that stops may be closed already.
      case STORAGE_UNREACHABLE ->
          when(
              !node.has(Condition.STOPPING) && data.disk.metrics().unreachable.getValue() > 0,
              "cannot reach its database");
      case DISK_LOW ->
          when(
              control.ring.health().isDiskLow(control.ring.self()),
              "stores no more values: its disk is nearly full");
      case REFILLING -> when(isRefilling(node), "is still fetching its data from the other nodes");
      case SCANNING -> data.replica.scan().progress();
      case SALVAGED -> salvaged();
      case WITHOUT_VOTE ->
          counted(
              "does not count for transactional keys in ",
              count(NodeMetrics.WITHOUT_VOTE),
              " partitions");
      case SITE_LAGGING -> laggingSite();
      case SITE_DIFFERS -> differingSite();
      case SCRUB_FINDINGS ->
          counted("has rebuilt ", data.scrub.findings(), " summaries that did not match its rows");
      case RECOVERY_POINT_OVERDUE -> points.overdueReason();
      case SCRUB_OVERDUE ->
          when(
              data.scrub.isOverdue(),
              "has not completed a scrub for "
                  + TimeUnit.MILLISECONDS.toHours(data.scrub.ageMillis())
                  + " hours");
      default -> null;
    };
  }

  private long count(String metric) {
    return control.metrics.counter(metric).getCount();
  }

  private @Nullable String drainedAs(String reason) {
    return when(
        control.ring.health().isDrained(control.ring.self()) && drain.reason().equals(reason),
        reason);
  }

  /** The nodes of a new cluster start empty too, but have nothing to fetch. */
  private boolean isRefilling(StateCheck node) {
    return !control.ring.lease().isMissing()
        && !data.freshness.isFilled()
        && refill.outstanding() == null
        && node.hasKeys();
  }

  private @Nullable String salvaged() {
    LostRows lost = refill.outstanding();
    return lost == null
        ? null
        : "has salvaged %s, and refills %d partitions"
            .formatted(String.join(", ", lost.files()), lost.partitions().size());
  }

  private @Nullable String laggingSite() {
    if (sites == null) {
      return null;
    }
    String lagging =
        sites.status().links().stream()
            .filter(link -> link.lagMillis() > SiteAdmin.WORRYING_LAG_MILLIS)
            .map(link -> "site " + link.site().name() + " " + link.lagMillis() / 1000 + " s behind")
            .collect(Collectors.joining(", "));
    return when(!lagging.isEmpty(), "finds " + lagging);
  }

  /** A new cluster has other defaults than an old one, so their levels can differ by no choice. */
  private @Nullable String differingSite() {
    return sites == null
        ? null
        : sites.status().differences().stream()
            .filter(one -> one.setting().equals(KeyspaceOptions.CONSISTENCY))
            .findFirst()
            .map(one ->
                "has %s keys where site %s has %s ones"
                    .formatted(one.here(), one.site(), one.there()))
            .orElse(null);
  }

  private static String named(Set<NodeName> nodes) {
    return nodes.isEmpty()
        ? ""
        : nodes.stream().map(NodeName::value).collect(Collectors.joining(", ", ": ", ""));
  }

  private static @Nullable String counted(String before, long count, String after) {
    return when(count > 0, before + count + after);
  }
}

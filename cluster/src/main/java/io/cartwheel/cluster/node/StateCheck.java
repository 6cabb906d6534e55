package io.cartwheel.cluster.node;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.coordinate.operation.TransactionMetrics;
import io.cartwheel.cluster.coordinate.transaction.Transactions;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.replica.salvage.LostRows;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.site.OwnSite;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The one place that decides which conditions hold at this node. Safe for use by all threads. */
final class StateCheck implements NodeState {
  /** A reason names at most so many refusals. */
  private static final int MAX_REFUSALS = 3;

  private final Ring ring;
  private final Membership membership;
  private final OwnSite site;
  private final LocalData data;
  private final RefillWatch refill;
  private final DrainAdmin drain;
  private final WaitingWork waiting;
  private final @Nullable SiteAdmin sites;
  private final Transactions transactions;
  private final NodePoints points;
  private final Counter blockedKeys;
  private final Counter withoutVote;
  private volatile NodeState process = NodeState.OK;

  StateCheck(
      ControlPlane control,
      LocalData data,
      NodeServices services,
      RefillWatch refill,
      DrainAdmin drain,
      WaitingWork waiting,
      MetricRegistry metrics) {
    this.ring = control.ring;
    this.membership = control.membership;
    this.site = new OwnSite(control.siteView);
    this.data = data;
    this.refill = refill;
    this.drain = drain;
    this.waiting = waiting;
    this.sites = services.sites == null ? null : services.sites.admin();
    this.transactions = services.requests.transactions;
    this.points = services.points;
    this.blockedKeys = metrics.counter(TransactionMetrics.BLOCKED_KEYS);
    this.withoutVote = metrics.counter(NodeMetrics.WITHOUT_VOTE);
  }

  /** Sets who knows the conditions of the process around the node. */
  void include(NodeState ofProcess) {
    process = ofProcess;
  }

  @Override
  public @Nullable String reason(Condition condition) {
    String reason = check(condition);
    // Prefixes and refusals are others' text, and must not add lines to INFO.
    return reason == null ? null : reason.replaceAll("\\p{Cntrl}", " ");
  }

  private @Nullable String check(Condition condition) {
    return switch (condition) {
      case STOPPING, STARTING, STUCK, NO_USERS -> process.reason(condition);
      case WARMING_UP -> drainedAs(DrainAdmin.WARMING_UP);
      case DRAINED -> drainedAs(DrainAdmin.DRAINED);
      case NO_RING -> withRefusals(missingRing());
      case NO_LEASE -> withRefusals(membership.leases().own().refusal());
      case FOUNDING -> founding();
      case NO_QUORUM -> withRefusals(missingQuorum(QuorumCheck::ofNode));
      case SITE_FILLING ->
          when(
              site.lacksData() && site.removal() == null,
              "this site is being filled; see RING SITE STATUS");
      case SITE_INCOMPLETE ->
          when(
              site.lacksData() && site.removal() != null,
              "this site was removed before it was filled");
      case SITE_REMOVED -> site.lacksData() ? null : site.removal();
      case SITE_OUTDATED -> site.rollback();
      case SITE_UNREACHABLE ->
          sites == null && !membership.isGateway() ? site.missingPort() : site.missingRoutes();
      case KEYS_WITHOUT_QUORUM ->
          has(Condition.NO_QUORUM) ? null : missingQuorum(QuorumCheck::ofLevels);
      case KEYS_BLOCKED ->
          counted(
              "has ",
              blockedKeys.getCount(),
              " blocked keys, whose transactions only missing nodes can decide"
                  + named(transactions.awaitedNodes()));
      case STORAGE_STALLED ->
          when(
              data.disk.metrics().stalled.getCount() > 0,
              "has a storage engine that accepts no writes");
      // The engine of a node that stops may be closed already.
      case STORAGE_UNREACHABLE ->
          when(
              !has(Condition.STOPPING) && data.disk.metrics().unreachable.getValue() > 0,
              "cannot reach its database");
      case DISK_LOW ->
          when(
              ring.health().isDiskLow(ring.self()),
              "stores no more values: its disk is nearly full");
      case REFILLING -> when(isRefilling(), "is still fetching its data from the other nodes");
      case SCANNING -> data.replica.scan().progress();
      case SALVAGED -> salvaged();
      case WITHOUT_VOTE ->
          counted(
              "does not count for transactional keys in ", withoutVote.getCount(), " partitions");
      case SETTINGS_DIFFER -> differingSettings();
      case TIME_DISPUTED ->
          when(
              membership.heartbeats().clocks().isDisputed(),
              "disagrees with its peers on the time, and removes no expired data");
      case CLOCKS_DIFFER -> wrongClocks();
      case SITE_LAGGING -> laggingSite();
      case SITE_DIFFERS -> differingSite();
      case PURGE_WAITING,
          HINTS_WAITING,
          REPAIR_WAITING,
          MOVES_WAITING,
          KEYSPACES_WAITING,
          UPGRADE_WAITING,
          SITES_WAITING ->
          waiting.reason(condition);
      case SCRUB_FINDINGS ->
          counted("has rebuilt ", data.scrub.findings(), " summaries that did not match its rows");
      case RECOVERY_POINT_OVERDUE -> points.overdueReason();
      case SCRUB_OVERDUE ->
          when(
              data.scrub.isOverdue(),
              "has not completed a scrub for "
                  + TimeUnit.MILLISECONDS.toHours(data.scrub.ageMillis())
                  + " hours");
    };
  }

  private @Nullable String drainedAs(String reason) {
    return when(ring.health().isDrained(ring.self()) && drain.reason().equals(reason), reason);
  }

  private @Nullable String missingRing() {
    String reason = membership.view().notReadyReason();
    return reason != null
        ? reason
        : when(ring.ownership() == null, "the first table is being made");
  }

  /**
   * Clients that wait for a new cluster must find all its commands and levels. An absent member is
   * not waited for, and a cluster that has begun to serve without it is not taken out of service at
   * its arrival.
   */
  private @Nullable String founding() {
    MembershipView view = membership.view();
    if (!view.isWhole()) {
      return null;
    } else if (membership.versions().isFounding()) {
      return "the new cluster is activating its version";
    }
    return when(
        membership.keyspaces().isSettingUp()
            && view.lasting().size() >= Consistency.STRICT_COPIES
            && !hasKeys(),
        "the new cluster is setting up its keyspaces");
  }

  private @Nullable String missingQuorum(Function<QuorumCheck, @Nullable String> which) {
    Ownership ownership = ring.ownership();
    if (ownership == null || missingRing() != null) {
      return null;
    }
    String missing =
        which.apply(
            new QuorumCheck(
                ownership, ring.keyspaces().all(), ring.health()::isReachable, this::hasVote));
    if (missing == null) {
      return null;
    }
    List<String> unreachable =
        members().filter(name -> !ring.health().isReachable(name)).map(NodeName::value).toList();
    return unreachable.isEmpty()
        ? missing
        : missing + "; unreachable: " + String.join(" ", unreachable);
  }

  private boolean hasVote(int partition) {
    return !data.shards
        .get(Share.shardOf(partition, data.shards.size()))
        .votes()
        .abstainsIn(partition);
  }

  private @Nullable String withRefusals(@Nullable String reason) {
    return reason == null
        ? null
        : Stream.concat(Stream.of(reason), membership.refusals().stream().limit(MAX_REFUSALS))
            .collect(Collectors.joining("; "));
  }

  /** The nodes of a new cluster start empty too, but have nothing to fetch. */
  private boolean isRefilling() {
    return !ring.isOutside()
        && !data.freshness.isFilled()
        && refill.outstanding() == null
        && hasKeys();
  }

  private @Nullable String salvaged() {
    LostRows lost = refill.outstanding();
    return lost == null
        ? null
        : "has salvaged %s, and refills %d partitions"
            .formatted(String.join(", ", lost.files()), lost.partitions().size());
  }

  private boolean hasKeys() {
    return members().anyMatch(name -> membership.heartbeats().loadOf(name).keys() > 0);
  }

  private @Nullable String wrongClocks() {
    List<String> names =
        membership.heartbeats().clocks().wrong().stream().map(NodeName::value).toList();
    return when(
        !names.isEmpty(),
        "finds the clock of " + String.join(", ", names) + " off by more than clock.tolerance");
  }

  private @Nullable String differingSettings() {
    List<String> names = membership.memberSettings().differing();
    return when(!names.isEmpty(), "differs from another member in " + String.join(", ", names));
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

  private Stream<NodeName> members() {
    return membership.view().members().stream().map(Member::name);
  }

  private static @Nullable String when(boolean holds, String reason) {
    return holds ? reason : null;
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

package io.cartwheel.cluster.node;

import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.node.admin.WaitingWork;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.site.OwnSite;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which conditions hold at this node. Safe for use by all threads. */
public final class StateCheck implements NodeState {
  /** A reason names at most so many refusals. */
  private static final int MAX_REFUSALS = 3;

  /** Decides the conditions that depend on the role's own parts. */
  public interface OfRole {
    /**
     * @param node for the other conditions
     */
    @Nullable String reason(Condition condition, StateCheck node);
  }

  private final Ring ring;
  private final Membership membership;
  private final OwnSite site;
  private final List<Shard> shards;
  private final WaitingWork waiting;
  private final OfRole ofRole;
  private volatile NodeState process = NodeState.OK;

  StateCheck(ShardLayer layer, WaitingWork waiting, OfRole ofRole) {
    this.ring = layer.control.ring;
    this.membership = layer.control.membership;
    this.site = new OwnSite(layer.control.siteView);
    this.shards = layer.shards;
    this.waiting = waiting;
    this.ofRole = ofRole;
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
      case NO_RING -> withRefusals(missingRing());
      case NO_LEASE -> withRefusals(membership.leases().refusal());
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
      case KEYS_WITHOUT_QUORUM ->
          has(Condition.NO_QUORUM) ? null : missingQuorum(QuorumCheck::ofLevels);
      case SETTINGS_DIFFER -> differingSettings();
      case TIME_DISPUTED ->
          when(
              membership.heartbeats().clocks().isDisputed(),
              "disagrees with its peers on the time, and removes no expired data");
      case CLOCKS_DIFFER -> wrongClocks();
      case PURGE_WAITING,
          HINTS_WAITING,
          REPAIR_WAITING,
          MOVES_WAITING,
          KEYSPACES_WAITING,
          UPGRADE_WAITING,
          SITES_WAITING ->
          waiting.reason(condition);
      case SITE_UNREACHABLE,
          WARMING_UP,
          DRAINED,
          KEYS_BLOCKED,
          STORAGE_STALLED,
          STORAGE_UNREACHABLE,
          DISK_LOW,
          REFILLING,
          SCANNING,
          SALVAGED,
          WITHOUT_VOTE,
          SITE_LAGGING,
          SITE_DIFFERS,
          SCRUB_FINDINGS,
          RECOVERY_POINT_OVERDUE,
          SCRUB_OVERDUE ->
          ofRole.reason(condition, this);
    };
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
    return !shards.get(Share.shardOf(partition, shards.size())).votes().abstainsIn(partition);
  }

  private @Nullable String withRefusals(@Nullable String reason) {
    return reason == null
        ? null
        : Stream.concat(Stream.of(reason), membership.refusals().stream().limit(MAX_REFUSALS))
            .collect(Collectors.joining("; "));
  }

  /** Whether any member stores a key. */
  public boolean hasKeys() {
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

  private Stream<NodeName> members() {
    return membership.view().members().stream().map(Member::name);
  }

  public static @Nullable String when(boolean holds, String reason) {
    return holds ? reason : null;
  }
}

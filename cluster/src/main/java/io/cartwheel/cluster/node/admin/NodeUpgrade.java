package io.cartwheel.cluster.node.admin;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.membership.gossip.VersionAgreement;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.LinkedSites;
import io.cartwheel.cluster.site.SiteAdmin;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@link UpgradeAdmin} by way of the {@link VersionAgreement}. */
public final class NodeUpgrade implements UpgradeAdmin {
  private static final int LOOK_MILLIS = 20;

  /** How long the command waits for the members; the agreement goes on without it. */
  private static final int PATIENCE_MILLIS = 10_000;

  private final NodeName self;
  private final Membership membership;
  private final VersionAgreement versions;
  private final EventLoop control;
  private final @Nullable SiteAdmin sites;
  private final LinkedSites linked;

  public NodeUpgrade(
      NodeName self,
      Membership membership,
      EventLoop control,
      @Nullable SiteAdmin sites,
      LinkedSites linked,
      MetricRegistry metrics) {
    this.self = self;
    this.membership = membership;
    this.versions = membership.versions();
    this.control = control;
    this.sites = sites;
    this.linked = linked;
    metrics.register(NodeMetrics.CLUSTER_VERSION, (Gauge<Integer>) this::active);
    metrics.register(NodeMetrics.UPGRADE_PENDING, (Gauge<Integer>) () -> isPending() ? 1 : 0);
  }

  /** A node that does not serve has no version to finalize. */
  private boolean isPending() {
    return membership.view().table() != null
        && !membership.awaitsRaise()
        && status().state() != State.FINALIZED;
  }

  @Override
  public int active() {
    return versions.own().stored().active();
  }

  @Override
  public boolean isFounding() {
    return membership.versions().isFounding();
  }

  @Override
  public Status status() {
    List<MemberStatus> members = members();
    if (membership.awaitsRaise()) {
      return new Status(
          State.RAISING, DataFormat.OLDEST_SERVED, members, membership.awaitedByRaise());
    }
    int required = highest(members, known -> known.stored().required());
    if (required > active() || members.stream().anyMatch(member -> isBehind(member, required))) {
      List<NodeName> awaited = lacking(members, known -> known.stored().required() >= required);
      return new Status(
          State.FINALIZING,
          required,
          members,
          awaited.isEmpty()
              ? lacking(members, known -> known.stored().active() >= required)
              : awaited);
    }
    if (Feature.STRICT_QUORUMS.isActiveAt(required)
        && membership.view().keyspaceChange().hasSloppyKeys()) {
      return new Status(State.FINALIZING, required, members, membership.keyspaces().awaited());
    }
    int newest = highest(members, known -> known.supported().newest());
    if (newest <= required) {
      return new Status(State.FINALIZED, required, members, List.of());
    }
    List<NodeName> old = lacking(members, known -> known.supported().newest() > required);
    return old.isEmpty()
        ? new Status(State.READY, versions.newestOfAll(), members, old)
        : new Status(State.MIXED, newest, members, old);
  }

  /** A member that is away learns the active version when it returns, and holds nothing up. */
  private static boolean isBehind(MemberStatus member, int version) {
    NodeVersions known = member.versions();
    return member.isReachable() && known != null && known.stored().active() < version;
  }

  @Override
  public void finalizeUpgrade(Consumer<@Nullable String> done) {
    control.execute(() -> begin(PATIENCE_MILLIS, done));
  }

  private void begin(int leftMillis, Consumer<@Nullable String> done) {
    Status status = status();
    String refusal = refusal(status);
    if (refusal != null || status.state() == State.FINALIZED) {
      done.accept(refusal);
      return;
    }
    // The members may have been upgraded again since an unfinished finalization began.
    int target = Math.max(status.target(), versions.newestOfAll());
    if (status.state() == State.READY || target > status.target()) {
      SiteAdmin.UpgradeObstacle obstacle = obstacleAtSites(target);
      if (obstacle != null) {
        if (obstacle.mayPass() && leftMillis > 0) {
          control.schedule(LOOK_MILLIS, () -> begin(leftMillis - LOOK_MILLIS, done));
        } else {
          done.accept("cannot finalize while " + obstacle.reason());
        }
        return;
      }
      versions.raise();
    }
    await(target, PATIENCE_MILLIS, done);
  }

  private SiteAdmin.@Nullable UpgradeObstacle obstacleAtSites(int version) {
    if (sites != null) {
      return sites.obstacleTo(version);
    }
    return linked.isLinked()
        ? new SiteAdmin.UpgradeObstacle(
            "this node has no site port to reach the other sites", false)
        : null;
  }

  private @Nullable String refusal(Status status) {
    String notReady = membership.view().notReadyReason();
    if (notReady != null) {
      return notReady;
    }
    // A member that is away may have been rolled back, or upgraded.
    List<NodeName> away =
        status.members().stream()
            .filter(one -> !one.isReachable())
            .map(MemberStatus::name)
            .toList();
    if (!away.isEmpty()) {
      return "cannot finalize while members are unreachable: "
          + names(away)
          + "; start them, or remove them from the ring";
    }
    return status.state() == State.MIXED
        ? "cannot finalize while members support no cluster version above %d: %s; upgrade them"
            .formatted(active(), names(status.awaited()))
        : null;
  }

  private void await(int target, int leftMillis, Consumer<@Nullable String> done) {
    if (lacking(members(), known -> known.stored().active() >= target).isEmpty()) {
      announce(() -> done.accept(null));
    } else if (leftMillis > 0) {
      control.schedule(LOOK_MILLIS, () -> await(target, leftMillis - LOOK_MILLIS, done));
    } else {
      done.accept(
          "cluster version "
              + target
              + " is not active on all members yet; it will be once all"
              + " run a build that supports it, see RING UPGRADE STATUS");
    }
  }

  /**
   * Programs use the new features right after the last site's command. If this write fails, the
   * site repeats it by itself.
   */
  private void announce(Runnable done) {
    if (sites != null && linked.isLinked()) {
      sites.announceVersion(refusal -> done.run());
    } else {
      done.run();
    }
  }

  private List<MemberStatus> members() {
    MembershipView view = membership.view();
    return view.members().stream()
        .map(Member::name)
        .map(name ->
            new MemberStatus(
                name, name.equals(self) || view.reachable().contains(name), versions.of(name)))
        .toList();
  }

  private int highest(List<MemberStatus> members, ToIntFunction<NodeVersions> number) {
    return members.stream()
        .map(MemberStatus::versions)
        .filter(Objects::nonNull)
        .mapToInt(number)
        .reduce(number.applyAsInt(versions.own()), Math::max);
  }

  /** The members that were not met, or do not fulfil the condition. */
  private static List<NodeName> lacking(
      List<MemberStatus> members, Predicate<NodeVersions> condition) {
    return members.stream()
        .filter(member -> member.versions() == null || !condition.test(member.versions()))
        .map(MemberStatus::name)
        .toList();
  }

  private static String names(List<NodeName> names) {
    return names.stream().map(NodeName::value).collect(Collectors.joining(", "));
  }
}

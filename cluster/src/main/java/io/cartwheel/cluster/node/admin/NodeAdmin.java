package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.MoveProgress;
import io.cartwheel.cluster.restore.RestoreService;
import io.cartwheel.cluster.ring.Intake;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Planner;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.site.SiteWait;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** {@link RingAdmin} by way of membership. */
public record NodeAdmin(
    NodeName self,
    Membership membership,
    EventLoop control,
    Clock clock,
    KeyspaceAdmin keyspaces,
    UpgradeAdmin upgrade,
    ReplicaAdmin replica,
    WaitingWork waiting)
    implements RingAdmin {
  @Override
  public int copies() {
    return membership.view().keyspaceChange().owners();
  }

  @Override
  public List<MemberState> seats() {
    return membership.view().seats();
  }

  @Override
  public List<MemberState> waitingSeats() {
    return membership.view().waiting();
  }

  @Override
  public void say(MemberState state, Runnable done) {
    control.execute(() -> membership.say(state, done));
  }

  @Override
  public void commit(Runnable done) {
    control.execute(() -> membership.commit(done));
  }

  @Override
  public void retire(Consumer<@Nullable String> done) {
    control.execute(() -> membership.retire(done));
  }

  @Override
  public Progress progress() {
    MoveProgress now = membership.progress();
    long nanos = now.left() == 0 ? 0 : clock.monotonicNanos() - now.sinceNanos();
    return new Progress(
        now.moved(), now.left(), TimeUnit.NANOSECONDS.toMillis(nanos), waiting.awaitedByMoves());
  }

  @Override
  public Intake intakeOf(NodeName member) {
    return membership.heartbeats().intakeOf(member);
  }

  @Override
  public int unconfirmedOf(NodeName member) {
    PartitionTable table = membership.view().table();
    int count = 0;
    for (int p = 0; table != null && p < table.partitions(); p++) {
      boolean isOwner = table.entry(p).isOwner(member);
      count += isOwner && !membership.heartbeats().hasFetched(member, p) ? 1 : 0;
    }
    return count;
  }

  @Override
  public @Nullable Ownership planned() {
    PartitionTable table = membership.view().table();
    List<Member> lasting =
        seats().stream()
            .map(MemberState::commit)
            .filter(state -> state.status() == MemberState.Status.MEMBER)
            .map(MemberState::member)
            .toList();
    return table == null || lasting.isEmpty()
        ? null
        : new Ownership(self, Planner.plan(lasting, copies(), table), lasting);
  }

  @Override
  public void unblock(IntConsumer done) {
    replica.unblock(done);
  }

  @Override
  public SnapshotAdmin snapshots() {
    return replica.snapshots();
  }

  @Override
  public PointAdmin points() {
    return replica.points();
  }

  @Override
  public RestoreService restores() {
    return replica.restores();
  }

  @Override
  public DrainAdmin drain() {
    return replica.drain();
  }

  @Override
  public @Nullable SiteAdmin sites() {
    return replica.sites();
  }

  @Override
  public @Nullable SiteWait siteWait() {
    return replica.siteWait();
  }
}

package io.cartwheel.resp.fake;

import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.node.admin.PointAdmin;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.node.admin.UpgradeAdmin;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Takes note of what an administrator says. */
public final class FixedAdmin implements RingAdmin {
  private final Supplier<List<Member>> members;
  private final Supplier<PartitionTable> table;

  /** What has been said, and nodes that are no members. */
  public final List<MemberState> said = new ArrayList<>();

  public int commits;
  public Progress progress = new Progress(0, 0, 0, List.of());
  private final DrainAdmin drain = new FixedDrain();
  private final KeyspaceAdmin keyspaces = new FixedKeyspaces();

  FixedAdmin(Supplier<List<Member>> members, Supplier<PartitionTable> table) {
    this.members = members;
    this.table = table;
  }

  @Override
  public List<MemberState> seats() {
    List<MemberState> seats = new ArrayList<>();
    members.get().forEach(member -> seats.add(MemberState.of(member, MemberState.Status.MEMBER)));
    for (MemberState state : said) {
      seats.removeIf(other -> other.name().equals(state.name()));
      seats.add(state);
    }
    return seats;
  }

  @Override
  public List<MemberState> waitingSeats() {
    return seats().stream().filter(seat -> seat.status() == MemberState.Status.WAITING).toList();
  }

  @Override
  public int copies() {
    return 3;
  }

  @Override
  public void say(MemberState state, Runnable done) {
    said.add(state);
    done.run();
  }

  @Override
  public void commit(Runnable done) {
    commits++;
    done.run();
  }

  @Override
  public void retire(Consumer<String> done) {
    done.accept(null);
  }

  @Override
  public Ownership planned() {
    List<Member> lasting =
        seats().stream()
            .filter(state -> state.planned() == MemberState.Status.MEMBER)
            .map(state -> state.commit().member())
            .toList();
    return new Ownership(lasting.get(0).name(), Planner.plan(lasting, 3, table.get()), lasting);
  }

  @Override
  public Progress progress() {
    return progress;
  }

  @Override
  public Intake intakeOf(NodeName member) {
    return Intake.NONE;
  }

  @Override
  public int unconfirmedOf(NodeName member) {
    return 0;
  }

  @Override
  public KeyspaceAdmin keyspaces() {
    return keyspaces;
  }

  @Override
  public UpgradeAdmin upgrade() {
    return new FixedUpgrade();
  }

  @Override
  public DrainAdmin drain() {
    return drain;
  }

  @Override
  public RestoreService restores() {
    throw new UnsupportedOperationException("a fixed ring has no rows");
  }

  @Override
  public PointAdmin points() {
    throw new UnsupportedOperationException("a fixed ring has no rows");
  }

  @Override
  public SnapshotAdmin snapshots() {
    throw new UnsupportedOperationException("a fixed ring has no rows");
  }

  @Override
  public void unblock(IntConsumer done) {
    done.accept(0);
  }

  @Override
  public @Nullable SiteAdmin sites() {
    return null;
  }

  @Override
  public @Nullable SiteWait siteWait() {
    return sites();
  }
}

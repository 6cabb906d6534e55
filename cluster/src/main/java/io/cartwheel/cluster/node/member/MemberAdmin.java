package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.antientropy.RepairView;
import io.cartwheel.cluster.coordinate.transaction.Participants;
import io.cartwheel.cluster.handoff.HintsView;
import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.node.admin.PointAdmin;
import io.cartwheel.cluster.node.admin.ReplicaAdmin;
import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.restore.RestoreService;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.site.SiteWait;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** {@link ReplicaAdmin} by way of a member's services. */
record MemberAdmin(
    LocalData data,
    MaintenanceServices maintenance,
    Participants participants,
    SnapshotAdmin snapshots,
    PointAdmin points,
    RestoreService restores,
    DrainAdmin drain,
    @Nullable SiteAdmin sites)
    implements ReplicaAdmin {
  @Override
  public HintsView hints() {
    return maintenance.handoff;
  }

  @Override
  public RepairView repair() {
    return maintenance.antiEntropy;
  }

  @Override
  public void compact() {
    data.reclaimer.compact();
  }

  @Override
  public void scrub() {
    data.scrub.hurry();
  }

  @Override
  public void unblock(IntConsumer done) {
    participants.unblock(done);
  }

  @Override
  public @Nullable SiteWait siteWait() {
    return sites;
  }
}

package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.antientropy.RepairView;
import io.cartwheel.cluster.handoff.HintsView;
import io.cartwheel.cluster.restore.RestoreService;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.site.SiteWait;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What operators see of a member's replica, and ask it to do. A gateway shows an empty one; the
 * front end refuses the commands that would need more. Safe for use by all threads.
 */
public interface ReplicaAdmin {
  HintsView hints();

  RepairView repair();

  /** Begins a compaction, and returns at once. */
  void compact();

  /** Begins to read and check all that the node stores, and returns at once. */
  void scrub();

  SnapshotAdmin snapshots();

  PointAdmin points();

  RestoreService restores();

  /** As {@link RingAdmin#unblock}. */
  void unblock(IntConsumer done);

  DrainAdmin drain();

  /** Null without a site port. */
  @Nullable SiteAdmin sites();

  /** Null at a member without a site port. */
  @Nullable SiteWait siteWait();
}

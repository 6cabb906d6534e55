package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.node.admin.SnapshotAdmin.Callback;
import java.util.List;
import java.util.function.IntConsumer;

/** What operators ask of a member's {@link RecoveryPoint}s. Safe for use by all threads. */
public interface PointAdmin {
  /** Those of which this member keeps its part, the oldest first. */
  List<RecoveryPoint> list();

  /** Has all members take one now, or tells why it was skipped. */
  void take(Callback<RecoveryPoint> done);

  /** Makes a point the snapshot of a backup, which goes on with {@link SnapshotAdmin#read}. */
  void open(String backup, long point, Callback<RecoveryPoint> done);

  /** Drops all at this member, tells how many there were, and compacts what they have kept. */
  void dropAll(IntConsumer done);
}

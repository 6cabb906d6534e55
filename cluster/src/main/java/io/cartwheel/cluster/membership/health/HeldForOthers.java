package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.ring.NodeName;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of which this node holds rows to hand on to others; its heartbeats report them.
 * Called on membership's loop and on those of the shards; bitmaps as in {@link
 * io.cartwheel.cluster.message.Control.Heartbeat}.
 */
public interface HeldForOthers {
  /** What a gateway holds. */
  HeldForOthers NOTHING =
      new HeldForOthers() {
        @Override
        public byte[] hintsFor(NodeName peer) {
          return new byte[0];
        }

        @Override
        public byte[] handingOn() {
          return new byte[0];
        }

        @Override
        public @Nullable NodeName soleTarget() {
          return null;
        }

        @Override
        public boolean isAllHandedOn() {
          return true;
        }
      };

  /** The partitions with hints for this peer. */
  byte[] hintsFor(NodeName peer);

  /**
   * The partitions with hints for anybody, or with rows that others own; all partitions while that
   * is not known.
   */
  byte[] handingOn();

  /** The node that everything in {@link #handingOn} is for; null unless there is just one. */
  @Nullable NodeName soleTarget();

  /** Whether this node holds nothing any more that others own. */
  boolean isAllHandedOn();

  /** Whether this partition is among {@link #handingOn}. */
  default boolean isHandingOn(int partition) {
    return PeerReports.contains(handingOn(), partition);
  }
}

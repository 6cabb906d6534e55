package io.cartwheel.server.backup;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.ring.ClusterLimits;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * How large the keys may be that a restore writes.
 *
 * @param siblingLimit the setting, which binds a restore only unless {@code takesMergedSiblings}
 * @param takesMergedSiblings whether every node lets a restore write what a merge can leave
 */
record TargetLimits(long maxValueBytes, long siblingLimit, boolean takesMergedSiblings) {
  // More than a row takes for each sibling's version, and for the rest.
  private static final int SIBLING_OVERHEAD_BYTES = 96;
  private static final int ROW_OVERHEAD_BYTES = 16 << 10;

  private static final String OR_UPGRADE =
      ", or upgrade the target to cluster version " + Feature.RESTORED_SIBLINGS.version();

  static TargetLimits of(RedisConnection target) throws IOException {
    return new TargetLimits(
        setting(target, "max-value-size"),
        setting(target, "version.sibling-limit"),
        Feature.RESTORED_SIBLINGS.isActiveAt(RingInfo.of(target).clusterVersion()));
  }

  private static long setting(RedisConnection target, String name) throws IOException {
    return Replies.number(Replies.items(Retries.call(target, "CONFIG", "GET", name), 2).get(1));
  }

  /** Why the target would refuse such a key, and what helps; null if it takes the key. */
  @Nullable String refusalOf(KeySizes key) {
    if (key.valueBytes() > maxValueBytes) {
      return "it needs a max-value-size of %d, and the target has %d; raise that"
          .formatted(key.valueBytes(), maxValueBytes);
    } else if (!takesMergedSiblings && key.siblings() > siblingLimit) {
      return "it has %d siblings, and the target's version.sibling-limit is %d; raise that%s"
          .formatted(key.siblings(), siblingLimit, OR_UPGRADE);
    }
    // A merge unites the rows of two sides.
    long roomBytes =
        (takesMergedSiblings ? 2 : 1) * ClusterLimits.rowLimitBytes(maxValueBytes)
            - (long) key.siblings() * SIBLING_OVERHEAD_BYTES
            - ROW_OVERHEAD_BYTES;
    return key.siblingBytes() <= roomBytes
        ? null
        : "its %d siblings have %d bytes, too many for the target's max-value-size; raise that%s"
            .formatted(key.siblings(), key.siblingBytes(), takesMergedSiblings ? "" : OR_UPGRADE);
  }
}

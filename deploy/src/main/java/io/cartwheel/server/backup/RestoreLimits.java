package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.ClusterLimits;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** How large the keys may be that a restore writes. */
record RestoreLimits(long maxValueBytes) {
  // More than a row takes for each sibling's version, and for the rest.
  private static final int SIBLING_OVERHEAD_BYTES = 96;
  private static final int ROW_OVERHEAD_BYTES = 16 << 10;

  static RestoreLimits of(RedisConnection target) throws IOException {
    Reply setting = Retries.call(target, "CONFIG", "GET", "max-value-size");
    return new RestoreLimits(Replies.number(Replies.items(setting, 2).get(1)));
  }

  /** Why the target would refuse such a key, and what helps; null if it takes the key. */
  @Nullable String refusalOf(KeySizes key) {
    if (key.valueBytes() > maxValueBytes) {
      return "it needs a max-value-size of %d, and the target has %d; raise that"
          .formatted(key.valueBytes(), maxValueBytes);
    }
    // A merge unites the rows of two sides.
    long roomBytes =
        2 * ClusterLimits.rowLimitBytes(maxValueBytes)
            - (long) key.siblings() * SIBLING_OVERHEAD_BYTES
            - ROW_OVERHEAD_BYTES;
    return key.siblingBytes() <= roomBytes
        ? null
        : "its %d siblings have %d bytes, too many for the target's max-value-size; raise that"
            .formatted(key.siblings(), key.siblingBytes());
  }
}

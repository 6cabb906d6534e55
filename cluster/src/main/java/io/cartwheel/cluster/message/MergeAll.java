package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.MergeMessages.Merge;
import java.util.List;

/**
 * The writes that one turn of a coordinator's loop has for a replica. Each part succeeds or fails
 * by itself. The reply is a {@link MergedAll}, or several if the parts are stored at different
 * times.
 *
 * @param parts at least one; their ids are distinct, and less than {@link #MAX_PARTS}
 */
public record MergeAll(long id, List<Merge> parts) implements Message {
  /** The reply has a bit for each. */
  public static final int MAX_PARTS = Long.SIZE;

  @Override
  public long batchedBytes() {
    long bytes = 0;
    for (int i = 0; i < parts.size(); i++) {
      bytes += parts.get(i).batchedBytes();
    }
    return bytes;
  }
}

package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Position;
import java.util.List;

/**
 * Decides whether a request runs as a single step at one coordinator, or needs a transaction, which
 * locks its keys. Front ends and the {@link Coordinator} all ask here, so that they cannot
 * disagree.
 */
public final class SingleStep {
  /** A message between nodes always holds so many of the longest values. */
  private static final long FULL_VALUES = 4;

  /** For names, short replies and versions; a message between nodes holds twice as much. */
  private static final int BESIDE_VALUES_BYTES = 512 << 10;

  private SingleStep() {}

  /** Whether an update on these keys can be a single step. */
  public static boolean canRun(List<? extends EntryId> keys, Update<?> update) {
    return shareCoordinator(keys) && !update.traits().has(Trait.USES_UNDECLARED_KEYS);
  }

  /** The same for a request that may be too large for a message to the coordinator. */
  public static boolean canRun(
      List<? extends EntryId> keys, Update<?> update, long requestBytes, long maxValueSizeBytes) {
    return requestBytes <= maxBytes(maxValueSizeBytes) && canRun(keys, update);
  }

  /** Whether the keys have the same coordinator in any ring, as those of one slot do. */
  public static boolean shareCoordinator(List<? extends EntryId> keys) {
    for (int k = 1; k < keys.size(); k++) {
      if (!shareCoordinator(keys.get(0), keys.get(k))) {
        return false;
      }
    }
    return true;
  }

  /** The same for two keys. */
  public static boolean shareCoordinator(EntryId one, EntryId other) {
    return Position.slot(one.position()) == Position.slot(other.position());
  }

  /** How many bytes of values a step may write, or answer. */
  public static long maxValueBytes(long maxValueSizeBytes) {
    return FULL_VALUES * maxValueSizeBytes;
  }

  /** How many bytes the request or the reply of a step may have in all. */
  public static long maxBytes(long maxValueSizeBytes) {
    return maxValueBytes(maxValueSizeBytes) + BESIDE_VALUES_BYTES;
  }
}

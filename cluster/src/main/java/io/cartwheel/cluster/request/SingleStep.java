package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Position;
import java.util.List;

/**
 * Decides whether a request runs as a single step at one coordinator, or needs a transaction, which
 * locks its keys.
 *
 * <p>{@link #canRun} judges a request's keys and size. Front ends ask it before they hand a request
 * to the {@link Coordinator} as a write or a query. {@link #canWrite} has the last word on a write:
 * {@code ServingCoordinator.beginWrite} asks it, and so turns even a plain SET of a transactional
 * key into a transaction. If the key's level rises after that, {@code ForwardOperation.attempt}
 * does.
 */
public final class SingleStep {
  /** A message between nodes always holds so many of the longest values. */
  private static final long FULL_VALUES = 4;

  /** For names, short replies and versions; a message between nodes holds twice as much. */
  private static final int BESIDE_VALUES_BYTES = 512 << 10;

  private SingleStep() {}

  /**
   * Whether a write is a single step.
   *
   * @param isAnyReadOnly whether this site may not change one of the keys. Only a transaction can
   *     refuse a request by the keys that it turns out to change
   */
  public static boolean canWrite(
      Coordinator.WriteRequest<?> write, Keyspaces keyspaces, boolean isAnyReadOnly) {
    return !isAnyReadOnly
        && needsNoLocks(write.entries(), write.hasToken(), keyspaces)
        && canRun(write.entries(), write.update());
  }

  /** Only eventual keys are written without locks, and others if their keyspace takes tokens. */
  public static boolean needsNoLocks(
      List<? extends EntryId> keys, boolean hasToken, Keyspaces keyspaces) {
    return !keyspaces.consistencyOf(keys).isTransactional()
        || (hasToken && keyspaces.takeTokens(keys));
  }

  /** Whether an update on these keys fits into a single step, whatever their level. */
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

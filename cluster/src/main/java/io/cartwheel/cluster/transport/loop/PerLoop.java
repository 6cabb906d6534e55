package io.cartwheel.cluster.transport.loop;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Something that every request adds to, kept once for each shard's loop of a node. A loop changes
 * its own without an atomic step, and without taking a line of the processor's cache from another
 * loop. Safe for use by all threads.
 *
 * @param <T> must bear being read while it is changed
 */
public final class PerLoop<T> {
  private final Supplier<T> fresh;

  /** By the loops' indexes; null for a loop that has not asked yet. */
  private volatile Object[] parts = {};

  /**
   * @param fresh makes a part, on the loop that it is for
   */
  public PerLoop(Supplier<T> fresh) {
    this.fresh = fresh;
  }

  /** The part of the calling loop; null if the caller is no shard's loop. */
  @SuppressWarnings("unchecked")
  public @Nullable T own() {
    int index = NettyEventLoop.presentIndex();
    if (index < 0) {
      return null;
    }
    Object[] known = parts;
    return index < known.length && known[index] != null ? (T) known[index] : make(index);
  }

  private synchronized T make(int index) {
    T part = fresh.get();
    Object[] more = Arrays.copyOf(parts, Math.max(parts.length, index + 1));
    more[index] = part;
    parts = more;
    return part;
  }

  /** The parts that there are; what another loop has just added may not show in its part yet. */
  @SuppressWarnings("unchecked")
  public List<T> all() {
    List<T> all = new ArrayList<>();
    for (Object part : parts) {
      if (part != null) {
        all.add((T) part);
      }
    }
    return all;
  }
}

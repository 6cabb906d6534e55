package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/** Several look-ups of which each may need the disk. */
public final class Together {
  private Together() {}

  /**
   * Tries all before it gives up, so that the command is not run again for each.
   *
   * @throws CacheMiss if any look-up does
   */
  public static <T, R> List<R> map(Collection<T> all, Function<T, R> lookUp) {
    List<R> found = new ArrayList<>(all.size());
    CacheMiss missing = null;
    for (T one : all) {
      try {
        found.add(lookUp.apply(one));
      } catch (CacheMiss cold) {
        missing = cold;
      }
    }
    if (missing != null) {
      throw missing;
    }
    return found;
  }
}

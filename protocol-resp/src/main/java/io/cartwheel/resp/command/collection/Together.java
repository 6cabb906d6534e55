package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/** Several look-ups of which each may need the disk. */
public final class Together {
  /** So many elements are worth reading in vain, if that may save a round trip. */
  private static final int LEAST_READ_AHEAD = 16_384;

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

  /** Works on one of a command's keys. */
  @FunctionalInterface
  public interface RemovalPart<T, X extends Exception> {
    void run(T key) throws X;
  }

  /**
   * Works on the keys in their order. After a miss it goes on, only to find out what the later ones
   * miss. These may then read more than they will in the end, so it stops once the work has
   * doubled: the command runs a logarithmic number of times, and not once for each key.
   *
   * @throws CacheMiss if any part does
   */
  public static <T, X extends Exception> void forEach(
      ExecutionContext execution, List<T> keys, RemovalPart<T, X> part) throws X {
    CacheMiss missing = null;
    long maxWork = Long.MAX_VALUE;
    for (int k = 0; k < keys.size() && execution.work() <= maxWork; k++) {
      try {
        part.run(keys.get(k));
      } catch (CacheMiss cold) {
        maxWork = missing == null ? 2 * execution.work() + LEAST_READ_AHEAD : maxWork;
        missing = cold;
      } catch (StepTooLarge tooMuch) {
        throw missing != null ? missing : tooMuch;
      }
    }
    if (missing != null) {
      throw missing;
    }
  }
}

package io.cartwheel.resp.command.argument;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import java.util.List;

/** The short path: keys of one slot have one coordinator, which runs a request in one step. */
public final class OneSlot {
  /** A message between nodes always has room for so many of the longest values. */
  private static final long FULL_VALUES = 4;

  private OneSlot() {}

  /** How many bytes of values one step may write, or answer. */
  public static long maxValueBytes(Call call) {
    return FULL_VALUES * call.maxValueSizeBytes();
  }

  /** Whether all these keys are in one slot. */
  public static boolean holds(List<Key> keys) {
    for (Key key : keys) {
      if (key.slot() != keys.get(0).slot()) {
        return false;
      }
    }
    return true;
  }
}

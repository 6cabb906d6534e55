package io.cartwheel.resp.command;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.push.AccessedKeys;
import io.cartwheel.resp.push.AccessedKeys.Access;
import java.util.List;

/** Which of its keys a command reads or writes, as client tracking needs to know. */
public final class CommandKeys {
  private CommandKeys() {}

  /** Adds the accesses of a call that is no script. */
  public static void addTo(AccessedKeys accessed, CommandSpec spec, Call call) {
    if (spec.handler() instanceof CompoundHandler compound) {
      for (CompoundHandler.Inner inner : compound.innerCommands(call.argv())) {
        List<Key> keys = inner.spec().keysOf(inner.argv(), call.database());
        add(accessed, inner.spec(), inner.argv(), keys);
      }
    } else {
      add(accessed, spec, call.argv(), call.keys());
    }
  }

  private static void add(AccessedKeys accessed, CommandSpec spec, byte[][] argv, List<Key> keys) {
    if (spec.has("readonly")) {
      // No client could tell which replies the key of a SORT pattern concerns. So the sorted key
      // counts as changed, which keeps the reply out of the cache.
      boolean readsOthers = spec.orderOf(argv) == CommandSpec.Order.ALONE;
      keys.forEach(key -> accessed.add(key, readsOthers ? Access.READ_AFTER_WRITE : Access.READ));
    } else if (spec.isWrite() && (keys.size() < 2 || spec.acrossDatabases() != null)) {
      keys.forEach(key -> accessed.add(key, Access.WRITTEN));
    } else if (spec.isWrite()) {
      int[] positions = spec.keyPositions(argv).toArray();
      for (int k = 0; k < positions.length; k++) {
        if (!isSource(spec.keySpecs(), positions[k], argv.length)) {
          accessed.add(keys.get(k), Access.WRITTEN);
        }
      }
    }
  }

  /** Whether a write leaves the key at this position unchanged, as SUNIONSTORE does its sources. */
  private static boolean isSource(List<KeySpec> specs, int position, int argc) {
    for (KeySpec spec : specs) {
      if (spec instanceof KeySpec.Range range
          && position >= range.first()
          && position <= (range.last() < 0 ? argc + range.last() : range.last())) {
        return range.flags().contains("RO");
      }
    }
    // A command treats all its movable keys alike.
    return !specs.isEmpty() && specs.get(specs.size() - 1).flags().contains("RO");
  }
}

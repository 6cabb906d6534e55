package io.cartwheel.cluster.coordinate.transaction.execute.workspace;

import io.cartwheel.cluster.request.WakeUp;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The keys to which an attempt's commands have added what blocked clients wait for. Such clients
 * are served before the writer's next command, so a pipeline ends at a key that has any. For one
 * thread at a time.
 */
@NullMarked
public final class FilledKeys {
  private static final Supplier<@Nullable WakeUp> NOBODY = () -> null;

  private final KeySources sources;

  /** In the order of the commands, and so with repeats. */
  private final List<WorkspaceKey> keys = new ArrayList<>(0);

  /** The keys past which a pipeline has gone on. */
  private final BitSet passed = new BitSet(0);

  FilledKeys(KeySources sources) {
    this.sources = sources;
  }

  public void add(WorkspaceKey key) {
    keys.add(key);
  }

  /** Where the keys of the next run begin. */
  public int size() {
    return keys.size();
  }

  /** Whether the run whose keys begin there may go on with another command of its pipeline. */
  public boolean tryPass(int from) {
    int unchecked = Math.max(from, passed.length());
    for (int k = unchecked; k < keys.size(); k++) {
      if (keys.get(k).awaitedAt() != null) {
        return false;
      }
    }
    passed.set(unchecked, keys.size());
    return true;
  }

  /** A passed key whose blocked clients only the validation has shown; null if there is none. */
  public @Nullable Key passedInError() {
    for (int k = passed.nextSetBit(0); k >= 0; k = passed.nextSetBit(k + 1)) {
      if (keys.get(k).awaitedAt() != null) {
        return keys.get(k).key();
      }
    }
    return null;
  }

  /**
   * The blocked clients of the run whose keys begin there, which has ended. They are known only
   * once the attempt is validated.
   */
  public Supplier<@Nullable WakeUp> wakeUpSince(int from) {
    int to = keys.size();
    return from == to ? NOBODY : () -> wakeUpOf(keys.subList(from, to));
  }

  private @Nullable WakeUp wakeUpOf(List<WorkspaceKey> filled) {
    Map<Key, NodeName> lines = new LinkedHashMap<>(0);
    for (WorkspaceKey key : filled) {
      NodeName owner = key.awaitedAt();
      if (owner != null) {
        lines.put(key.key(), owner);
      }
    }
    return lines.isEmpty()
        ? null
        : new ServedQuery(sources.executor().shard(), sources.attempt().id(), lines);
  }
}

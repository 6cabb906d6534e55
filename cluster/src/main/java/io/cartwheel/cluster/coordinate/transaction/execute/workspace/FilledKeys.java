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

  /** Nodes can disagree on cluster time by about this much. */
  private static final long SKEW_MICROS = 10_000;

  /**
   * @param untilMicros only the clients count that have blocked by then
   */
  private record Filled(WorkspaceKey key, long untilMicros) {
    boolean isAwaited() {
      return key.lock().awaitedSinceMicros() <= untilMicros;
    }
  }

  private final KeySources sources;

  /** In the order of the commands, and so with repeats. */
  private final List<Filled> keys = new ArrayList<>(0);

  /** The keys past which a pipeline has gone on. */
  private final BitSet passed = new BitSet(0);

  private long arrivalMicros;

  FilledKeys(KeySources sources) {
    this.sources = sources;
  }

  public void add(WorkspaceKey key) {
    long nowMicros = sources.executor().shard().hybrid().expiry().wallMicros();
    keys.add(new Filled(key, Math.min(arrivalMicros, nowMicros) + SKEW_MICROS));
  }

  /** Returns where the keys of the new run begin. */
  public int beginRun() {
    arrivalMicros = Long.MAX_VALUE;
    return keys.size();
  }

  /** Whether the run whose keys begin there may go on with another command of its pipeline. */
  public boolean tryPass(int from, long nextArrivalMicros) {
    arrivalMicros = nextArrivalMicros;
    int unchecked = Math.max(from, passed.length());
    for (int k = unchecked; k < keys.size(); k++) {
      if (keys.get(k).isAwaited()) {
        return false;
      }
    }
    passed.set(unchecked, keys.size());
    return true;
  }

  /** A passed key whose blocked clients only the validation has shown; null if there is none. */
  public @Nullable Key passedInError() {
    for (int k = passed.nextSetBit(0); k >= 0; k = passed.nextSetBit(k + 1)) {
      if (keys.get(k).isAwaited()) {
        return keys.get(k).key.key();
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

  private @Nullable WakeUp wakeUpOf(List<Filled> filled) {
    long untilMicros = 0;
    Map<Key, NodeName> lines = new LinkedHashMap<>(0);
    for (Filled one : filled) {
      NodeName owner = one.key.lock().awaitedAt();
      if (owner != null && one.isAwaited()) {
        lines.put(one.key.key(), owner);
        untilMicros = Math.max(untilMicros, one.untilMicros);
      }
    }
    return lines.isEmpty()
        ? null
        : new ServedQuery(sources.executor().shard(), sources.attempt().id(), lines, untilMicros);
  }
}

package io.cartwheel.cluster.bus.blocking;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.WakeUp;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The writers that wait until the blocked clients of their keys are served. They are given up once
 * no called client has come for {@link WakeUp#MAX_SILENCE_MILLIS}. On the shard's loop only.
 */
@NullMarked
final class WaitingWriters {
  private record Writer(long untilMicros, Runnable served) {}

  private static final class OfKey {
    private final List<Writer> writers = new ArrayList<>(1);
    private EventLoop.@Nullable Timer silence;
  }

  private final EventLoop loop;
  private final ToLongFunction<Key> oldestUnserved;

  /** Looked up by key only, never iterated over. */
  private final Map<Key, OfKey> byKey = new HashMap<>();

  /**
   * @param oldestUnserved the oldest rank in those lines of a key that may have something to take
   */
  WaitingWriters(EventLoop loop, ToLongFunction<Key> oldestUnserved) {
    this.loop = loop;
    this.oldestUnserved = oldestUnserved;
  }

  /** Runs the task once the clients that have blocked by that time are served, or are silent. */
  void add(Key key, long untilMicros, Runnable served) {
    if (oldestUnserved.applyAsLong(key) > untilMicros) {
      served.run();
      return;
    }
    OfKey waiting = byKey.computeIfAbsent(key, _ -> new OfKey());
    waiting.writers.add(new Writer(untilMicros, served));
    if (waiting.silence == null) {
      awaitProgress(key, waiting);
    }
  }

  /** A client of the key has answered its call, or has taken its turn in a wave. */
  void onProgress(Key key) {
    OfKey waiting = byKey.get(key);
    if (waiting != null) {
      Objects.requireNonNull(waiting.silence).cancel();
      awaitProgress(key, waiting);
    }
  }

  private void awaitProgress(Key key, OfKey waiting) {
    waiting.silence = loop.schedule(WakeUp.MAX_SILENCE_MILLIS, () -> release(key, Long.MAX_VALUE));
  }

  /** A line of the key may have been served; the rest of this step can still stir it again. */
  void review(Key key) {
    if (byKey.containsKey(key)) {
      loop.execute(() -> release(key, oldestUnserved.applyAsLong(key)));
    }
  }

  private void release(Key key, long oldestMicros) {
    OfKey waiting = byKey.get(key);
    if (waiting == null) {
      return;
    }
    List<Writer> released =
        waiting.writers.stream().filter(writer -> writer.untilMicros < oldestMicros).toList();
    waiting.writers.removeIf(writer -> writer.untilMicros < oldestMicros);
    if (waiting.writers.isEmpty()) {
      Objects.requireNonNull(waiting.silence).cancel();
      byKey.remove(key);
    }
    released.forEach(writer -> writer.served.run());
  }
}

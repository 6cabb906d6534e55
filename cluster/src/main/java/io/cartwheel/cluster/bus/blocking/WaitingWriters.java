package io.cartwheel.cluster.bus.blocking;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.WakeUp;
import io.cartwheel.cluster.ring.Key;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The writers that wait until the blocked clients of their keys are served. None waits for longer
 * than {@link WakeUp#MAX_WAIT_MILLIS}. On the shard's loop only.
 */
@NullMarked
final class WaitingWriters {
  private final EventLoop loop;
  private final Predicate<Key> isServed;

  /** Looked up by key only, never iterated over. */
  private final Map<Key, Set<Runnable>> byKey = new HashMap<>();

  WaitingWriters(EventLoop loop, Predicate<Key> isServed) {
    this.loop = loop;
    this.isServed = isServed;
  }

  /** Runs the task once the key's clients are served, unless that takes too long. */
  void add(Key key, Runnable task) {
    if (isServed.test(key)) {
      task.run();
      return;
    }
    Set<Runnable> tasks = byKey.computeIfAbsent(key, _ -> new LinkedHashSet<>(2));
    tasks.add(task);
    loop.schedule(
        WakeUp.MAX_WAIT_MILLIS,
        () -> {
          if (tasks.remove(task) && tasks.isEmpty()) {
            byKey.remove(key, tasks);
          }
        });
  }

  /** A line of the key may have been served; the rest of this step can still stir it again. */
  void review(Key key) {
    if (byKey.containsKey(key)) {
      loop.execute(() -> {
        Set<Runnable> tasks = isServed.test(key) ? byKey.remove(key) : null;
        if (tasks != null) {
          tasks.forEach(Runnable::run);
        }
      });
    }
  }
}

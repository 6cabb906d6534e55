package io.cartwheel.cluster.replica.rows.commit;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Answers that wait until what was committed is on the disk, while everybody may see it and nobody
 * else waits: those to nodes that then forget what they have handed over. On the shard's loop only.
 *
 * <p>If the disk breaks, they are never given.
 */
final class SyncWaiters {
  /**
   * @param commit as {@link Disk#commit} has returned it
   */
  private record Answer(long commit, Runnable task) {}

  private final EventLoop loop;
  private final Disk disk;
  private final Deque<Answer> waiting = new ArrayDeque<>();
  private boolean syncing;

  SyncWaiters(EventLoop loop, Disk disk) {
    this.loop = loop;
    this.disk = disk;
  }

  /** Runs the task once this commit is on the disk, and all before it are. */
  void await(long commit, Runnable task) {
    if (disk.isSynced(commit)) {
      task.run();
    } else {
      waiting.add(new Answer(commit, task));
      answer();
    }
  }

  private void answer() {
    while (!waiting.isEmpty() && disk.isSynced(waiting.element().commit)) {
      waiting.remove().task.run();
    }
    if (!syncing && !waiting.isEmpty()) {
      syncing = true;
      disk.afterSync(
          loop,
          () -> {
            syncing = false;
            answer();
          });
    }
  }
}

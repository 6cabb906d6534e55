package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.environment.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * One sync at a time for all shards that wait for the disk. If each began its own, they would take
 * turns at the log, and twice as many syncs would carry half as many rows each. Safe for use by all
 * threads.
 */
final class SharedSync {
  private record Waiter(EventLoop loop, Runnable then) {}

  private final Executor io;
  private final BooleanSupplier sync;

  /** Empty unless a sync is under way. */
  private final List<Waiter> waiters = new ArrayList<>();

  /**
   * @param sync may wait for the disk; returns false if that is broken
   */
  SharedSync(Executor io, BooleanSupplier sync) {
    this.io = io;
    this.sync = sync;
  }

  /**
   * Runs {@code then} on the loop when the sync that is under way has ended, or else one that
   * begins now; never if the disk breaks. That sync may have begun before the caller's commit.
   */
  void await(EventLoop loop, Runnable then) {
    boolean isFirst;
    synchronized (this) {
      isFirst = waiters.isEmpty();
      waiters.add(new Waiter(loop, then));
    }
    if (isFirst) {
      io.execute(this::run);
    }
  }

  private void run() {
    if (sync.getAsBoolean()) {
      takeWaiters().forEach(waiter -> waiter.loop.execute(waiter.then));
    }
  }

  private synchronized List<Waiter> takeWaiters() {
    List<Waiter> all = List.copyOf(waiters);
    waiters.clear();
    return all;
  }
}

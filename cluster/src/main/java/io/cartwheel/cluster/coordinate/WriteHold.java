package io.cartwheel.cluster.coordinate;

import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets a backup pause the writes of this node's clients that can change more than one row, so that
 * its snapshots contain no half of one. Held writes have not begun, so they hold no lock and their
 * timeouts do not run. The front end's admission limits bound their number. Safe for use by all
 * threads.
 */
public final class WriteHold {
  private final AtomicInteger running = new AtomicInteger();
  private final List<Runnable> held = new ArrayList<>();

  /** A gateway holds writes for each of the members. */
  private volatile int holds;

  /** A write of one row is whole wherever it is stored, and is never held. */
  static boolean appliesTo(WriteRequest<?> request) {
    return request.entries().size() > 1
        || request.update().traits().has(Trait.USES_ELEMENTS)
        || request.update().traits().has(Trait.USES_UNDECLARED_KEYS);
  }

  /**
   * Whether a write may begin. If so, {@link #onEnded} must follow, and otherwise {@link #defer}.
   */
  boolean tryBegin() {
    // Counted before the flag is read, so that a write either sees the hold or is seen by it.
    running.incrementAndGet();
    if (holds > 0) {
      running.decrementAndGet();
      return false;
    }
    return true;
  }

  void onEnded() {
    running.decrementAndGet();
  }

  /** Submits a write again when the hold ends. */
  void defer(Runnable resubmit) {
    synchronized (this) {
      if (holds > 0) {
        held.add(resubmit);
        return;
      }
    }
    resubmit.run();
  }

  /** Begins a hold, which one {@link #release} must end. */
  public synchronized void hold() {
    holds++;
  }

  /** Whether every write that began before the hold has been answered. */
  public boolean isDrained() {
    return running.get() == 0;
  }

  /** Ends a hold. After the last one, the held writes start in the order of their arrival. */
  public void release() {
    List<Runnable> due;
    synchronized (this) {
      if (--holds > 0) {
        return;
      }
      due = List.copyOf(held);
      held.clear();
    }
    due.forEach(Runnable::run);
  }
}

package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All that a coordinator has under way on one shard, and the times at which it wants to be looked
 * at. On the shard's loop only.
 */
public final class InFlightRequests {
  /** Something that is under way and may be waiting for a peer, or for a time. */
  abstract static class Running extends TimerWheel.Timed {
    /** Its place among all that is under way. */
    private int place;

    /** A peer can be reached again. */
    protected abstract void onReachable(NodeName peer);

    /** The time has come that was set for it. */
    protected abstract void onTimer();
  }

  private final EventLoop loop;
  private final RequestTime time;
  private final List<Running> running = new ArrayList<>();
  private final TimerWheel timers;
  private final Runnable look = this::look;

  /** The loop's timer for the wheel, and the time of {@link #time} for which it is set. */
  private EventLoop.@Nullable Timer nextLook;

  private long nextLookNanos = Long.MAX_VALUE;
  private Runnable onWatch = () -> {};

  InFlightRequests(EventLoop loop, RequestTime time) {
    this.loop = loop;
    this.time = time;
    this.timers = new TimerWheel(time.nanos());
  }

  /** Sets what to do every few milliseconds while something is under way. */
  public void whileRunning(Runnable task) {
    onWatch = task;
  }

  /** How many operations are under way. */
  public int count() {
    return running.size();
  }

  /** Returns what tells whether all operations of a kind that are under way now have ended. */
  public <T> BooleanSupplier watchAll(Class<T> kind, Predicate<T> counts) {
    List<Running> left = new ArrayList<>(running);
    left.removeIf(one -> !(kind.isInstance(one) && counts.test(kind.cast(one))));
    return () -> {
      left.removeIf(one -> !isUnderWay(one));
      return left.isEmpty();
    };
  }

  private boolean isUnderWay(Running one) {
    return one.place < running.size() && running.get(one.place) == one;
  }

  void onBegun(Running begun) {
    begun.place = running.size();
    running.add(begun);
  }

  private void watch() {
    onWatch.run();
    if (running.isEmpty()) {
      time.watch(false);
    } else {
      loop.schedule(PauseAwareClock.WATCH_MILLIS, this::watch);
    }
  }

  void onEnded(Running ended) {
    timers.cancel(ended);
    Running last = running.remove(running.size() - 1);
    if (last != ended) {
      running.set(ended.place, last);
      last.place = ended.place;
    }
  }

  void onReachable(NodeName peer) {
    for (Running waiting : List.copyOf(running)) {
      if (isUnderWay(waiting)) {
        waiting.onReachable(peer);
      }
    }
  }

  /**
   * Has something looked at when {@link RequestTime#nanos} has reached this time, unless it will be
   * sooner. Only while it is under way.
   */
  void setTimer(Running waiting, long dueNanos) {
    if (!time.isWatched()) {
      time.watch(true);
      loop.schedule(PauseAwareClock.WATCH_MILLIS, this::watch);
    }
    timers.set(waiting, dueNanos);
    if (dueNanos < nextLookNanos) {
      lookAt(dueNanos);
    }
  }

  /** One timer of the loop serves all that is under way. */
  private void lookAt(long dueNanos) {
    if (nextLook != null) {
      nextLook.cancel();
    }
    nextLookNanos = dueNanos;
    long delayNanos = dueNanos - time.nanos() + CoordinatorSettings.NANOS_PER_MILLI - 1;
    nextLook = loop.schedule(Math.max(1, delayNanos / CoordinatorSettings.NANOS_PER_MILLI), look);
  }

  private void look() {
    nextLook = null;
    // What is set meanwhile is seen at the end.
    nextLookNanos = Long.MIN_VALUE;
    for (TimerWheel.Timed due = timers.poll(time.nanos());
        due != null;
        due = timers.poll(time.nanos())) {
      ((Running) due).onTimer();
    }
    nextLookNanos = Long.MAX_VALUE;
    long quietUntilNanos = timers.quietUntilNanos();
    if (quietUntilNanos < Long.MAX_VALUE) {
      lookAt(quietUntilNanos);
    }
  }
}

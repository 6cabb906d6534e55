package io.cartwheel.resp.push;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Caller;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The channels whose subscribers scripts have counted at this node. A script's messages leave only
 * after its commit, so subscriptions to such a channel neither begin nor end until they have
 * arrived. While a change waits, new holds on its channels are refused, so that it cannot starve.
 * Safe for use by all threads.
 */
@NullMarked
public final class ChannelHolds {
  /** A script renews its holds this often. */
  static final int RENEWAL_MILLIS = 500;

  /** The hold of a script whose node has failed ends after so many missed renewals. */
  private static final int MAX_SWEEPS = 4;

  private static final class Hold {
    private final Set<String> channels = new HashSet<>();
    private boolean isOfAll;
    private int sweeps;

    boolean stops(Predicate<String> changed) {
      return isOfAll || channels.stream().anyMatch(changed);
    }
  }

  private final EventLoop loop;
  private final Clock clock;
  private final Map<String, Hold> holds = new LinkedHashMap<>();
  private final Set<Change<?>> waiting = new LinkedHashSet<>();
  private boolean isSweepDue;

  ChannelHolds(EventLoop loop, Clock clock) {
    this.clock = clock;
    this.loop = loop;
  }

  /**
   * Changes subscriptions, at once or when no script holds their channels any more.
   *
   * @param channels accepts those whose subscribers may change
   * @param connection the loop on which the caller runs
   * @param done gets the result of the change, on that loop
   */
  public <T> void change(
      Predicate<String> channels,
      Caller caller,
      Executor connection,
      Supplier<T> change,
      Consumer<T> done) {
    new Change<>(channels, caller, connection, change, done).attempt();
  }

  /**
   * Adds channels to a script's hold; returns false if a change of them waits.
   *
   * @param channels null for all
   */
  synchronized boolean tryHold(String id, @Nullable List<String> channels) {
    Hold held = holds.get(id);
    if (held != null
        && (held.isOfAll || (channels != null && held.channels.containsAll(channels)))) {
      return true;
    }
    if (waiting.stream()
        .anyMatch(change -> channels == null || channels.stream().anyMatch(change.channels))) {
      return false;
    }
    Hold hold = holds.computeIfAbsent(id, _ -> new Hold());
    hold.isOfAll = channels == null;
    hold.channels.addAll(channels == null ? List.of() : channels);
    sweepLater();
    return true;
  }

  synchronized void renew(String id) {
    Hold hold = holds.get(id);
    if (hold != null) {
      hold.sweeps = 0;
    }
  }

  synchronized void release(String id) {
    holds.remove(id);
    resumeChanges();
  }

  private void sweepLater() {
    if (!isSweepDue && !holds.isEmpty()) {
      isSweepDue = true;
      loop.execute(() -> loop.schedule(RENEWAL_MILLIS, this::sweep));
    }
  }

  private synchronized void sweep() {
    isSweepDue = false;
    holds.values().removeIf(hold -> ++hold.sweeps > MAX_SWEEPS);
    resumeChanges();
    sweepLater();
  }

  private void resumeChanges() {
    for (Change<?> change : waiting) {
      if (!change.isResumed && !change.isHeld()) {
        change.isResumed = true;
        change.connection.execute(change::attempt);
      }
    }
  }

  /** It counts as waiting until it is made, so no hold can come between its resumption and that. */
  private final class Change<T> {
    private final Predicate<String> channels;
    private final Caller caller;
    private final long sinceNanos = clock.monotonicNanos();
    private final Executor connection;
    private final Supplier<T> action;
    private final Consumer<T> done;
    private boolean isResumed;

    Change(
        Predicate<String> channels,
        Caller caller,
        Executor connection,
        Supplier<T> action,
        Consumer<T> done) {
      this.channels = channels;
      this.caller = caller;
      this.connection = connection;
      this.action = action;
      this.done = done;
    }

    boolean isHeld() {
      return holds.values().stream().anyMatch(hold -> hold.stops(channels));
    }

    void attempt() {
      T result;
      synchronized (ChannelHolds.this) {
        if (isHeld()) {
          waiting.add(this);
          return;
        }
        waiting.remove(this);
        result = action.get();
      }
      if (isResumed) {
        caller.onHeldUp(clock.monotonicNanos() - sinceNanos);
      }
      done.accept(result);
    }
  }
}

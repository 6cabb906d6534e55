package io.cartwheel.resp.command.session;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.protocol.Reply;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The command in which a connection waits, if any, and what ends that. On the connection's loop,
 * except where noted.
 */
public final class Blocking {
  private static final Reply UNBLOCKED =
      new Reply.Error("UNBLOCKED client unblocked via CLIENT UNBLOCK");

  /** A longer timeout is as good as none, and timers count in nanoseconds. */
  private static final long LONGEST_MILLIS = TimeUnit.DAYS.toMillis(36_500);

  /** One command's wait. */
  public final class Wait {
    private final Supplier<Reply> reply;
    private final Consumer<Reply> to;
    private EventLoop.@Nullable Timer timeout;
    private EventLoop.@Nullable Timer pause;

    private Wait(Supplier<Reply> reply, Consumer<Reply> to) {
      this.reply = reply;
      this.to = to;
    }

    public boolean isOver() {
      return current.get() != this;
    }

    /** Answers the command, unless the wait is over. */
    public void end() {
      if (current.compareAndSet(this, null)) {
        answer(null);
      }
    }

    /** Runs a task after a pause, unless the wait is over by then. */
    public void after(long millis, Runnable task) {
      pause =
          loop.schedule(
              millis,
              () -> {
                if (!isOver()) {
                  task.run();
                }
              });
    }

    private void answer(@Nullable Reply error) {
      if (timeout != null) {
        timeout.cancel();
      }
      if (pause != null) {
        pause.cancel();
      }
      to.accept(error != null ? error : reply.get());
    }
  }

  private final EventLoop loop;
  private final AtomicReference<@Nullable Wait> current = new AtomicReference<>();

  private final Runnable onBegun;
  private final Clock clock;

  /** When the latest wait began, until {@link #takeBlockedMicros}. */
  private @Nullable Long begunNanos;

  private boolean isClosed;
  private @Nullable Key backlog;

  /**
   * @param onBegun run when a wait has begun
   */
  public Blocking(EventLoop loop, Clock clock, Runnable onBegun) {
    this.clock = clock;
    this.onBegun = onBegun;
    this.loop = loop;
  }

  /**
   * A command begins to wait; no other does.
   *
   * @param timeoutMillis 0 for none
   * @param reply asked when the wait ends, in time or not
   */
  public Wait begin(long timeoutMillis, Supplier<Reply> reply, Consumer<Reply> to) {
    Wait wait = new Wait(reply, to);
    current.set(wait);
    begunNanos = clock.monotonicNanos();
    if (timeoutMillis > 0 && timeoutMillis < LONGEST_MILLIS) {
      wait.timeout = loop.schedule(timeoutMillis, wait::end);
    }
    onBegun.run();
    return wait;
  }

  /** How long the command that is being answered has been blocked; once for each wait. */
  public long takeBlockedMicros() {
    long nanos = begunNanos == null ? 0 : clock.monotonicNanos() - begunNanos;
    begunNanos = null;
    return TimeUnit.NANOSECONDS.toMicros(nanos);
  }

  /** Runs a task on the connection's loop, never within this call. From any thread. */
  public void execute(Runnable task) {
    loop.execute(task);
  }

  /** The client is gone: the wait ends, if there is one. */
  public void close() {
    isClosed = true;
    unblock(false);
  }

  /** Whether the client is gone, so that nothing is to be awaited or taken for it. */
  public boolean isClosed() {
    return isClosed;
  }

  /**
   * The key in which the connection's pops have lately found plenty of elements, if any. The next
   * pop that prefers it goes there without peeking at its other keys.
   */
  public @Nullable Key backlog() {
    return backlog;
  }

  public void setBacklog(@Nullable Key key) {
    backlog = key;
  }

  /** Whether a command waits. From any thread. */
  public boolean isOn() {
    return current.get() != null;
  }

  /**
   * Ends the wait as its timeout would, or with an error. From any thread.
   *
   * @return whether there was one
   */
  public boolean unblock(boolean withError) {
    return unblockWith(withError ? UNBLOCKED : null);
  }

  /** The same, with this error or none. */
  public boolean unblockWith(@Nullable Reply error) {
    Wait wait = current.getAndSet(null);
    if (wait != null) {
      loop.execute(() -> wait.answer(error));
    }
    return wait != null;
  }
}

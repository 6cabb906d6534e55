package io.cartwheel.server.monitoring;

import io.cartwheel.server.http.Access;
import io.cartwheel.server.http.Handler;
import io.cartwheel.server.http.Response;
import io.cartwheel.server.http.Router;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Liveness and readiness. A node is live unless a restart would help, so only a stuck event loop
 * counts against that. It is ready if it can serve the quorums of all keyspaces as well.
 */
public final class Health {
  /** Far longer than a garbage collection or a busy machine holds a loop up. */
  static final int STUCK_SECONDS = 30;

  private final List<Watchdog> watchdogs;
  private final Supplier<@Nullable String> unavailableReason;
  private final LongSupplier nanos;
  private volatile boolean started;
  private volatile boolean stopping;

  /**
   * @param unavailableReason why the node cannot serve, or null
   * @param nanos a monotonic clock
   */
  public Health(
      List<Executor> loops, Supplier<@Nullable String> unavailableReason, LongSupplier nanos) {
    this.watchdogs = loops.stream().map(Watchdog::new).toList();
    this.unavailableReason = unavailableReason;
    this.nanos = nanos;
  }

  public void addTo(Router router) {
    router.get("/health/live", Access.PUBLIC, Handler.immediate(request -> answer(notLive())));
    router.get("/health/ready", Access.PUBLIC, Handler.immediate(request -> answer(notReady())));
  }

  /** The ports for clients are open. */
  public void onStarted() {
    started = true;
  }

  /** The node has begun to stop: it is no longer ready, and its loops may end. */
  public void onStopping() {
    stopping = true;
  }

  private static Response answer(@Nullable String reason) {
    return reason == null ? Response.text(200, "ok") : Response.text(503, reason);
  }

  @Nullable String notLive() {
    if (stopping) {
      return null;
    }
    long now = nanos.getAsLong();
    long seconds = watchdogs.stream().mapToLong(loop -> loop.silentSeconds(now)).max().orElse(0);
    return seconds < STUCK_SECONDS ? null : "an event loop has not responded for " + seconds + " s";
  }

  @Nullable String notReady() {
    if (stopping || !started) {
      return stopping ? "the node is stopping" : "the node is starting";
    }
    String stuck = notLive();
    return stuck != null ? stuck : unavailableReason.get();
  }

  /** Gives a loop one task at a time, and tells later probes for how long it has been waiting. */
  private static final class Watchdog {
    private final Executor loop;
    private volatile boolean waiting;
    private long sentNanos;

    Watchdog(Executor loop) {
      this.loop = loop;
    }

    long silentSeconds(long nowNanos) {
      if (!waiting) {
        waiting = true;
        sentNanos = nowNanos;
        loop.execute(() -> waiting = false);
      }
      return TimeUnit.NANOSECONDS.toSeconds(nowNanos - sentNanos);
    }
  }
}
